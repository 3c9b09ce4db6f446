import type { LogEntry } from '../../../protocol/schemas/inspection/logs.ts';
import type { Run } from '../../../protocol/schemas/workloads/run.ts';
import type { AppsPlatform } from '../../workloads/apps/api.ts';
import type { LogOptions } from '../logs/log-reader.ts';

/** What routes use of the jobs module. */
export interface JobsApi {
  /** Lists the kept runs of all jobs, of a stack's jobs or of one job. */
  runs(filter: { readonly stack?: string; readonly app?: string }): readonly Run[];
  /** Streams the output of a run's attempts. With `follow`, the stream ends when the run has finished. */
  runLogs(run: Run, options: LogOptions, signal: AbortSignal): AsyncIterable<readonly LogEntry[]>;
}

/** What the routes of this module need. */
export type JobsPlatform = JobsApi & AppsPlatform;
