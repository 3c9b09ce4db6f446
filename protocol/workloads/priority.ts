/** The priorities of apps, lowest first. */
export const priorities = ['batch', 'normal', 'critical'] as const;
export type Priority = (typeof priorities)[number];

/** What decides whether one replica may displace another. */
export interface Rank {
  /** Default: `normal`. */
  readonly priority?: Priority | undefined;
  /** Undefined for a stack of the mesh admins. */
  readonly team?: string | undefined;
}

const levelOf = ({ priority = 'normal' }: Rank): number => priorities.indexOf(priority);

/** Checks whether a replica may displace another. The priority falls with each displacement, so there can be no cycle. */
export const outranks = (one: Rank, other: Rank): boolean =>
  levelOf(one) > levelOf(other) && (one.priority === 'critical' || one.team === other.team);
