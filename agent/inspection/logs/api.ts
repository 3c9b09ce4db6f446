import type { AccessLogEntry } from '../../../protocol/schemas/inspection/access-log.ts';
import type { LogForward, LogForwardSummary } from '../../../protocol/schemas/inspection/log-forward.ts';
import type { LogEntry } from '../../../protocol/schemas/inspection/logs.ts';
import type { HostsPlatform } from '../../foundation/hosts/api.ts';
import type { AppsApi } from '../../workloads/apps/api.ts';
import type { AccessLogOptions } from './access/access-reader.ts';
import type { LogOptions } from './log-reader.ts';

/** Selects one container by id or name, or the containers of an app. */
export type LogTarget =
  | { readonly container: string }
  | { readonly stack: string; readonly app: string; readonly replica?: number; readonly containerName?: string };

/** Selects the containers of several apps of one stack. */
export type StackLogTarget = { readonly stack: string; readonly apps: readonly string[] };

/** What routes use of the logs module. */
export interface LogsApi {
  /** Streams logs, merged by time, no faster than the caller reads. A container that cannot be reached is reported in the stream. */
  logs(
    target: LogTarget | StackLogTarget,
    options: LogOptions,
    signal: AbortSignal,
  ): AsyncIterable<readonly LogEntry[]>;
  /**
   * Like `logs`, but starts with the history of all hosts, which includes removed containers and deleted apps. A host that cannot be
   * reached is reported in the stream.
   */
  searchLogs(
    target: LogTarget | StackLogTarget,
    options: LogOptions,
    signal: AbortSignal,
  ): AsyncIterable<readonly LogEntry[]>;
  /** Streams the output of a removed container, or of those that an app lost within the past hour. @throws ShoalError not-found, host-unreachable */
  previousLogs(
    target: LogTarget,
    options: LogOptions,
    signal: AbortSignal,
  ): Promise<AsyncIterable<readonly LogEntry[]>>;
  /** Streams the requests to an app's HTTP routes on all hosts. A host that cannot be reached is reported in the stream. */
  accessLog(options: AccessLogOptions, signal: AbortSignal): AsyncIterable<readonly AccessLogEntry[]>;
  /** Adds the progress of every host that responds. */
  withForwardProgress(forwards: readonly LogForwardSummary[]): Promise<readonly LogForward[]>;
}

/** What the routes of this module need. */
export type LogsPlatform = LogsApi & HostsPlatform & Pick<AppsApi, 'app'>;
