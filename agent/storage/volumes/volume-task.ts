import type { VolumeOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { DataHost } from './data-host.ts';

export type TaskProgress = Partial<Pick<VolumeOperationRecord, 'phase' | 'bytes' | 'totalBytes' | 'pausedMs'>>;

/** What a task can do with the first volume of its operation. */
export interface TaskContext {
  readonly operation: VolumeOperationRecord;
  /** The operation's host. It is a worker if this member performs the operation for one. */
  readonly host: DataHost;
  /** Aborts when the operation is cancelled or the agent stops. */
  readonly signal: AbortSignal;
  /** Reports progress. Call it as often as you like: bytes are published once per second. */
  report(progress: TaskProgress): void;
  /** Returns the Docker name of the current copy. @throws ShoalError conflict if it is not on that host or is missing */
  currentCopy(): Promise<string>;
  /** Stops the containers that mount the volume, runs `work`, and starts them again whatever happens. On success, waits until they are ready. */
  whileStopped<T>(work: () => Promise<T>): Promise<T>;
  /** Like `whileStopped`, but readers and jobs keep running, and it does not wait for the writers to be ready again. */
  whileWritersStopped<T>(work: () => Promise<T>): Promise<T>;
  /**
   * Creates an empty copy on that host and lets `fill` write to it. If that succeeds, the copy becomes current, and the volume's
   * containers are replaced. Otherwise nothing changes.
   *
   * @param dataSince see `dataSinceOf`. Default: unchanged
   */
  replaceCopy(fill: (dockerName: string) => Promise<void>, dataSince?: string): Promise<void>;
}

/** Performs one kind of volume operation on the operation's host. It fails the operation by throwing a ShoalError. */
export type VolumeTask = (context: TaskContext) => Promise<void>;
