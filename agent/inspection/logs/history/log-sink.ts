import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';

/** A container of this host. With `extra`, it is that sidecar or init container, and `name` ends in a dot and `extra`. */
export type LoggingContainer = Pick<
  ContainerState,
  'id' | 'name' | 'stack' | 'app' | 'appUid' | 'replica' | 'version'
> & {
  readonly extra?: string;
};

/** One line without its line ending. A line over `limits.logLineBytes` is truncated. */
export interface SourceLine {
  readonly text: string;
  /** Default: stdout. */
  readonly stream?: 'stdout' | 'stderr';
  readonly isCut?: boolean;
}

/**
 * Takes the lines of a container that Docker does not have. `source` is the path of a log file, or `syslog`. The lines get the
 * current time, and reach searches, followers and log forwards with that `source`.
 */
export interface LogSink {
  /**
   * Queues lines for the disk. Without room, they are dropped and counted in the log.
   *
   * @param position where the source continues after these lines, in at most 256 characters. It is stored atomically with them.
   *   An empty one ends the source.
   */
  append(container: LoggingContainer, source: string, lines: readonly SourceLine[], position?: string): void;
  /** Returns false while the container is over its rate or the disk fails. A source that can wait should try again in a few seconds. */
  hasRoom(container: LoggingContainer): boolean;
  /** Returns the last position that was appended, also before a restart of the agent. @throws ShoalError not-stored */
  position(container: LoggingContainer, source: string): Promise<string | undefined>;
}
