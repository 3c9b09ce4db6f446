import type { Message } from '../../../protocol/messages/message.ts';
import type { AccessLogChunk, PathBatch, ProxyState, ProxyStats, UnitActivity } from './core/proxy-state.ts';

/** What a proxy cannot serve of a state. It serves everything else, and a repeated call tries these again. */
export interface Applied {
  /** The ports that another program is using, or whose address the host does not have. */
  readonly takenPorts: readonly number[];
  /** What this host's proxy lacks for some routes. */
  readonly problem?: Message;
}

/**
 * The HTTP proxy of this host. It runs in its own process and keeps the last state that it was given, also when it restarts.
 *
 * Every method throws ShoalError not-ready when the proxy does not respond.
 */
export interface HttpProxy {
  /** Resolves once every worker uses the state. Routes that are the same objects as in the last call are not sent again. */
  apply(state: ProxyState, signal: AbortSignal): Promise<Applied>;
  stats(signal: AbortSignal): Promise<ProxyStats>;
  /** Removes the oldest lines from the access log's queue, and returns them. The queue holds 32 MiB, and a line arrives within 0.3 s. */
  takeAccessLog(signal: AbortSignal): Promise<AccessLogChunk>;
  /** Removes and returns the counts by path of the routes that have an access log. They arrive within 5 s. */
  takePaths(signal: AbortSignal): Promise<readonly PathBatch[]>;
  activityOf(unit: string, signal: AbortSignal): Promise<UnitActivity>;
  /** Waits until requests are held, and returns their units, each at most once a second. It may return none after a few seconds. */
  takeWanted(signal: AbortSignal): Promise<readonly string[]>;
  /** Counts the requests in flight to these addresses, without WebSockets. */
  countRequests(addresses: readonly string[], signal: AbortSignal): Promise<number>;
}
