import { type Message, toDetail } from '../../../protocol/messages/message.ts';
import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { isStaleStandby } from '../../../protocol/storage/standby-age.ts';
import { mapReadable } from '../../foundation/catalog/core/reading.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { evictionRecords, memberRecords } from '../../foundation/hosts/records.ts';
import type { Watch } from '../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { appRecords, runRecords, versionRecords } from '../../workloads/apps/records.ts';
import { copyKey } from '../volumes/core/copies.ts';
import { changeCopies } from '../volumes/core/copy-writes.ts';
import type { VolumesServices } from '../volumes/index.ts';
import { copyRecords, volumeRecords } from '../volumes/records.ts';
import { keyOf, type Standby, type StandbySet, standbySetsOf } from './core/sets.ts';

/** What a witness needs of the container network, to tell a dead host from a dead agent. */
interface TunnelProbe {
  readonly dataplane: {
    probe(subnet: string, depth: 'quick', signal: AbortSignal): Promise<{ readonly isReachable: boolean }>;
  };
  /** Undefined if this host has no tunnel. */
  readonly tunnelPort: number | undefined;
}

export type StandbysModuleDeps = TunnelProbe & VolumesServices;

/** The sets of a stack follow from its records of these kinds. */
const stackKinds = [volumeRecords, copyRecords, appRecords, versionRecords, runRecords];
const stackIn = (recordKey: string): string => recordKey.split('/')[1] ?? '';
const NO_SETS: ReadonlyMap<string, StandbySet> = new Map();

/** Adds the sets of volumes, and the helpers that all services of this module use, to the context of the volumes module. */
export function createContext({ forStandbys, dataHosts, pointInTime, dataplane, tunnelPort }: StandbysModuleDeps) {
  const { context, copies } = forStandbys;
  const { catalog, clock, records, write, hostId, hasWorkers, performsFor } = context;
  const withPolicy = new RecordIndex(catalog, volumeRecords.prefix(), (v) => (v.standbyIntervalMs ? [v.stack] : []));
  const local = new RecordIndex(catalog, copyRecords.prefix(), (copy) => (copy.hostId === hostId ? [copy.stack] : []));
  const cache = new Map<string, ReadonlyMap<string, StandbySet>>();
  catalog.onChange((keys) => {
    if (cache.size === 0) return;
    for (const key of keys) {
      if (memberRecords.owns(key) || evictionRecords.owns(key)) cache.clear();
      else if (stackKinds.some((kind) => kind.owns(key))) cache.delete(stackIn(key));
    }
  });

  function setsIn(stack: string): ReadonlyMap<string, StandbySet> {
    withPolicy.requireAll(volumeRecords.prefix(stack));
    if (withPolicy.get(stack).length === 0) return NO_SETS;
    const sets = cache.get(stack) ?? standbySetsOf(records, stack);
    cache.set(stack, sets);
    return sets;
  }
  const setOf = (stack: string, name: string) => setsIn(stack).get(name);
  const ownCopies = (stack?: string) =>
    (stack === undefined ? local.terms() : [stack]).flatMap((each) => local.get(each));
  const allCopies = (stack?: string) =>
    records.listReadable(stack === undefined ? copyRecords.prefix() : copyRecords.prefix(stack));
  const distinctSets = (stack: string) => [...new Set(setsIn(stack).values())];

  const startedMs = clock.monotonicMs();
  const uptimeMs = () => clock.monotonicMs() - startedMs;

  return {
    ...context,
    uptimeMs,
    /**
     * Checks whether a volume was in use for three intervals after its standby was taken. The time before this agent started
     * counts only if a host has recorded that, because all hosts may have been off.
     *
     * @param lostMs how long the volume's host has been lost
     */
    isStale: (set: StandbySet, { takenAt, copies }: Standby, lostMs = 0): boolean =>
      [...set.sources, ...copies].some(({ staleStandbyAt }) => staleStandbyAt === takenAt) ||
      isStaleStandby(Math.min(elapsedMs(clock, takenAt), uptimeMs()) - lostMs, set.intervalMs),
    copies,
    hostOf: dataHosts.of,
    pointInTime,
    dataplane,
    tunnelPort,
    setOf,
    /** Returns the set for which a controller's key stands. */
    setAt(key: string): StandbySet | undefined {
      const [stack = '', name = ''] = key.split('/');
      const set = setOf(stack, name);
      return set && keyOf(set) === key ? set : undefined;
    },
    allSets: () => mapReadable(withPolicy.terms(), distinctSets),
    /** Lists the sets of the stacks that may have a copy on this host or a worker, or those of one such stack. */
    nearbySets: (stack?: string) =>
      mapReadable(stack === undefined ? withPolicy.terms() : [stack], (each) =>
        withPolicy.get(each).length > 0 && (local.get(each).length > 0 || hasWorkers()) ? distinctSets(each) : [],
      ),
    /** Lists the copies of this host and of the workers that it acts for, in one stack or in all. */
    localCopies: (stack?: string) =>
      (hasWorkers() ? allCopies : ownCopies)(stack).flatMap(({ value }) => (performsFor(value.hostId) ? value : [])),
    /** Watches the records from which the sets of a stack follow. */
    watchSets: (keysOf: (stack: string) => readonly string[]): Watch =>
      watchRecords(catalog, stackKinds, (key) => keysOf(stackIn(key))),
    /** Stores or clears the problem on one of this host's copies, if it has changed. It also records a standby that is `stale`. */
    async setProblem(copy: VolumeCopy, problem: Message | undefined, stale?: Standby): Promise<void> {
      const latest = records.get(copyKey(copy));
      if (latest?.state !== 'active' && latest?.state !== 'standby') return;
      const standbyProblem = problem && toDetail(problem, 1_024);
      const mark = stale && stale.takenAt !== latest.staleStandbyAt && { staleStandbyAt: stale.takenAt };
      if (latest.standbyProblem?.detail !== standbyProblem?.detail || mark)
        await write(changeCopies(records, { do: 'observe', copy, observed: { ...mark, standbyProblem } }));
    },
  };
}

export type StandbysContext = ReturnType<typeof createContext>;
