/** The parts of a fork's confinement. Users lift each one separately. */
export const FORK_LIMITS = ['cron', 'network', 'url'] as const;
export type ForkLimit = (typeof FORK_LIMITS)[number];

/** The most secrets or volumes that a fork's record or request names. */
export const FORK_NAMES_MAX = 128;
