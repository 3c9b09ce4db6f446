import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { type BinTimes, outageWrites, SEEN_EVERY_MS, unrecordedOutage, unseenMs } from './core/outages.ts';
import type { StacksDeps } from './deps.ts';

const STEWARD_KEY = 'bin';
const PAUSE_MIN_MS = 10_000;

/** Records for how long the whole mesh was off. Returns a function that checks whether the record covers the time before this agent's start. */
export function recordOutages({ catalog, records, clock, controllers, steward }: StacksDeps): () => boolean {
  const startedMs = clock.monotonicMs();
  const removals = new RecordIndex(catalog, stackRecords.prefix(), ({ stop }) =>
    stop?.bin ? [stop.bin.removedAt] : [],
  );

  /** Returns undefined while the bin is empty. */
  function readTimes(): BinTimes | undefined {
    const [oldestRemovedAt] = [...removals.terms()].sort();
    if (oldestRemovedAt === undefined) return undefined;
    const uptimeMs = clock.monotonicMs() - startedMs;
    return { nowMs: clock.nowMs(), oldestRemovedAt, uptimeMs, ageMs: (at) => elapsedMs(clock, at) };
  }

  controllers.define({
    name: 'bin-outages',
    stewardKey: () => STEWARD_KEY,
    requires: ['synced'],
    watches: [watchRecords(catalog, [stackRecords])],
    async reconcile() {
      if (readTimes() === undefined) return;
      await steward.change(STEWARD_KEY, () => {
        const times = readTimes();
        return times ? outageWrites(records, times) : [];
      });
      const times = readTimes();
      return { requeueAfterMs: times && Math.max(PAUSE_MIN_MS, SEEN_EVERY_MS - unseenMs(records, times)) };
    },
  });

  return () => {
    const times = readTimes();
    return times === undefined || unrecordedOutage(records, times) === undefined;
  };
}
