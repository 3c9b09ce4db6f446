/** How long a new cluster may refuse writes without progress before its conversion goes back. */
export const STALL_MS = 180_000;

/** What a conversion has seen of its standbys. */
export interface CopyProgress {
  /** When the cluster was last writable, or a copy last grew, on the monotonic clock. */
  readonly advancedMs: number;
  /** The most that each replica has ever had. A copy that keeps failing and starting again therefore makes no progress. */
  readonly mostBytes: ReadonlyMap<number, number>;
}

/** Adds a measurement of a standby's data. */
export function withSize(progress: CopyProgress, replica: number, sizeBytes: number, nowMs: number): CopyProgress {
  if (sizeBytes <= (progress.mostBytes.get(replica) ?? 0)) return progress;
  return { advancedMs: nowMs, mostBytes: new Map(progress.mostBytes).set(replica, sizeBytes) };
}

/** What is known about a replica of a cluster that has no primary. */
export interface ReplicaPosition {
  readonly replica: number;
  /** The output of the supervisor's `position`, or an empty text if that has failed. */
  readonly text: string;
  /** Whether its host reports the roles of its containers. */
  readonly isReporting: boolean;
}

const timelineOf = ({ text }: ReplicaPosition): number => Number(/^(\d+) \d+$/.exec(text)?.[1] ?? 0);

/**
 * Checks whether the first replica of a new cluster has every commit, so that the volumes of the others can go. It can lack one only if
 * both standbys had the data, one as the primary and one to confirm its commits.
 *
 * @param hasFailedOver whether another replica has ever been seen as the primary
 */
export function hasFirstEveryCommit(positions: readonly ReplicaPosition[], hasFailedOver: boolean): boolean {
  const first = positions.find(({ replica }) => replica === 0);
  const standbys = positions.filter(({ replica }) => replica !== 0);
  // A later timeline shows a promotion. If the first replica does not respond, a standby with data may be all that is left.
  const isAhead = (standby: ReplicaPosition) => timelineOf(standby) > (first ? timelineOf(first) : 0);
  if (hasFailedOver || standbys.some(isAhead)) return false;
  return standbys.some(({ text }) => text === 'empty') || standbys.every(({ isReporting }) => isReporting);
}
