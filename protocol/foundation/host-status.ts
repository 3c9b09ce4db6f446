import type { Liveness } from '../schemas/foundation/host.ts';

/*
 * These functions say what a host's status means. Only membership, which decides the status, compares it with a literal.
 *
 * A host is *down* if it is dead or has shut down. That is the one definition of a host that is away: its replicas
 * wait or are replaced, and nothing is asked of it. Every other known host is *up*, also a suspect, which has only missed a probe.
 */

/** The status of a host, or undefined if the host is not known. */
type Status = Liveness | undefined;

/** Checks whether a host is alive or only suspected. */
export const isUp = (status: Status): status is 'alive' | 'suspect' => status === 'alive' || status === 'suspect';

/** Checks whether a host is away. */
export const isDown = (status: Liveness): status is 'dead' | 'left' => status === 'dead' || status === 'left';

/** Checks whether a host is up and not suspected. Use it to choose a host or to trust its reports, never to give up on one. */
export const isAlive = (status: Status): status is 'alive' => status === 'alive';

/** Checks whether a host is up, but has missed a probe. */
export const isSuspect = (status: Status): status is 'suspect' => status === 'suspect';

/** Checks whether a host is down without notice. It may still be running, behind a partition. */
export const isDead = (status: Status): status is 'dead' => status === 'dead';

/** Checks whether a host is down because it has shut down. */
export const hasLeft = (status: Status): status is 'left' => status === 'left';
