/*
 * The bases of a busy database share little data, so a week of them may not fit in the disk budget. The log leads from the oldest base
 * to every later time. So the backups between the oldest and the newest go first, and no day is lost with them.
 */

import { valuesUnder } from '../../../../foundation/catalog/core/values-under.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { finishedBackups } from '../../core/backups.ts';
import { walArchiveRecords } from '../records.ts';
import { basedChainsOf } from './chains.ts';
import { logWindowMsOf } from './log-retention.ts';

/** A base, and the time at which it was taken. */
interface Base {
  readonly id: string;
  readonly takenMs: number;
}

/**
 * Chooses the backup to give up, from `ids`, which are oldest first. That is the oldest, unless it is a base that a log needs. Then it is the one
 * that leaves the shortest replay, so the remaining bases are spread evenly.
 *
 * @param chains the bases of each chain, oldest first
 * @param windowMs how far the log is meant to reach back
 */
export function chooseSpare(ids: readonly string[], chains: readonly (readonly Base[])[], windowMs: number) {
  const [oldest] = ids;
  const bases = chains.find(([first]) => first?.id === oldest) ?? [];
  const ageMsOf = (index: number) => (bases.at(-1)?.takenMs ?? 0) - (bases[index]?.takenMs ?? 0);
  // With room for only two bases, the second never gets old. The log must not grow forever then.
  if (ageMsOf(1) >= windowMs || ageMsOf(0) >= 2 * windowMs) return oldest;
  const [spare] = bases
    .map(({ id }, index) => ({ id, gapMs: ageMsOf(index - 1) - ageMsOf(index + 1) }))
    .slice(1, -1)
    .filter(({ id }) => ids.includes(id))
    .sort((a, b) => a.gapMs - b.gapMs);
  return spare?.id ?? oldest;
}

/** Sorts backups of a stack, which are given oldest first, into the order in which they go when they do not all fit. */
export function inOrderOfGivingUp<T extends { readonly id: string }>(
  view: CatalogView,
  stack: string,
  spare: readonly T[],
): T[] {
  const backups = finishedBackups(view, stack);
  let chains = [...valuesUnder(view, walArchiveRecords.prefix(stack))]
    .flatMap((archive) => basedChainsOf(archive, backups, archive.chains.at(-1)?.source !== undefined))
    .map(({ bases }) => bases.map(({ backup, takenMs }) => ({ id: backup.id, takenMs })));
  const left = [...spare];
  const order: T[] = [];
  while (left.length > 0) {
    const ids = left.map(({ id }) => id);
    const chosen = chooseSpare(ids, chains, logWindowMsOf(view, stack)) ?? '';
    order.push(...left.splice(ids.indexOf(chosen), 1));
    chains = chains.map((bases) => bases.filter(({ id }) => id !== chosen));
  }
  return order;
}
