import type { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import type { Ask, Bid } from './types.ts';

/** A worker as members see it. */
export interface Worker {
  readonly labels: Readonly<Record<string, string>>;
  readonly record: Pick<HostRecord, 'capacity' | 'containers'> | undefined;
}

/** Returns how many replicas a worker can have room for, if it may stop all but those of the same app. */
export function mostSlotsOn({ record }: Worker, { requirement, replicas, stopped = [], leaving = [] }: Ask): number {
  const { allocatableBytes = 0 } = record?.capacity ?? {};
  const running = (record?.containers ?? []).filter(({ id, phase }) => phase === 'running' && !stopped.includes(id));
  if (running.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0) > allocatableBytes) return 0;
  const own = running.filter(({ id, appUid }) => appUid === requirement.appUid && !leaving.includes(id));
  const byMemory = Math.floor(allocatableBytes / Math.max(1, requirement.memoryReservationBytes));
  // The record can be older than the bid, so it must not rule out a single replica.
  const byOwn = Math.max(1, Math.min(byMemory, requirement.maxPerHost ?? byMemory) - own.length);
  return Math.min(replicas, byMemory, byOwn);
}

/** Replaces what a worker's bid says about its zone, labels and memory with what members know, and limits its slots. */
export function trustedBid(bid: Bid, worker: Worker, ask: Ask): Bid {
  const { labels, record } = worker;
  if (!bid.ok) return bid;
  const { offer } = bid;
  const { appUid, spread } = ask.requirement;
  const { allocatableBytes = 0 } = record?.capacity ?? {};
  const replicas = (record?.containers ?? []).filter(
    ({ id, phase, ...container }) => container.appUid === appUid && phase === 'running' && !ask.leaving?.includes(id),
  );
  return {
    ok: true,
    offer: {
      ...offer,
      zone: labels.zone ?? '',
      ...(spread && { spreadValues: spread.map(({ label }) => labels[label] ?? '') }),
      slots: Math.min(offer.slots, mostSlotsOn(worker, ask)),
      appReplicas: Math.max(offer.appReplicas, replicas.length),
      memoryAllocatableBytes: allocatableBytes,
      memoryFreeBytes: Math.min(offer.memoryFreeBytes, allocatableBytes),
    },
  };
}
