import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { Displaced, Offer } from './types.ts';

const NONE: Displaced = { normal: 0, batch: 0 };

/** Returns what a host would stop for a number of replicas. */
export const displacedBy = ({ displaced }: Offer, count: number): Displaced => displaced?.[count - 1] ?? NONE;

/**
 * Returns what each further replica on a host displaces, at the number of replicas for which that is least: one large victim may make
 * room for several. One `normal` victim costs more than any number of `batch` ones.
 */
export function displacementCost(offer: Offer, assigned: number, unassigned: number): number {
  if (offer.displaced === undefined) return 0;
  const costOf = ({ normal, batch }: Displaced) => normal * limits.containersPerHost * limits.replicas + batch;
  const before = costOf(displacedBy(offer, assigned));
  let least = Number.POSITIVE_INFINITY;
  for (let more = 1; more <= Math.min(unassigned, offer.slots - assigned); more++)
    least = Math.min(least, Math.max(0, costOf(displacedBy(offer, assigned + more)) - before) / more);
  return least;
}

/** Describes what a host would stop for a number of replicas. It names no app, because that may be another team's. */
export const describeDisplaced = (offer: Offer, count: number): Message =>
  msg('priorities.note-host', { host: offer.hostName, ...displacedBy(offer, count) });
