import { type Message, toDetail } from '../../../protocol/messages/message.ts';
import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { RecordIndex } from '../../foundation/catalog/record-index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { evictionRecords, memberRecords } from '../../foundation/hosts/records.ts';
import type { Watch } from '../../foundation/lib/controllers/controller.ts';
import { appRecords, runRecords, versionRecords } from '../../workloads/apps/records.ts';
import { copyKey } from '../volumes/core/copies.ts';
import type { VolumesServices } from '../volumes/index.ts';
import { copyRecords, volumeRecords } from '../volumes/records.ts';
import { followUp } from './core/copy-writes.ts';
import { keyOf, type StandbySet, standbySetsOf } from './core/sets.ts';

/** What a witness needs of the container network, to tell a dead host from a dead agent. */
interface TunnelProbe {
  readonly dataplane: {
    probe(subnet: string, depth: 'quick', signal: AbortSignal): Promise<{ readonly isReachable: boolean }>;
  };
  /** Undefined if this host has no tunnel. */
  readonly tunnelPort: number | undefined;
}

export type StandbysModuleDeps = TunnelProbe & VolumesServices;

/** The sets of a group follow from its records of these kinds. */
const groupKinds = [volumeRecords, copyRecords, appRecords, versionRecords, runRecords];
const groupIn = (recordKey: string): string => recordKey.split('/')[1] ?? '';
const NO_SETS: ReadonlyMap<string, StandbySet> = new Map();

/** Adds the sets of volumes, and the helpers that all services of this module use, to the context of the volumes module. */
export function createContext({ forStandbys, dataHosts, pointInTime, dataplane, tunnelPort }: StandbysModuleDeps) {
  const { context, copies } = forStandbys;
  const { catalog, records, write, hostId, hasWorkers, performsFor } = context;
  const withPolicy = new RecordIndex(catalog, volumeRecords.prefix(), (v) => (v.standbyIntervalMs ? [v.group] : []));
  const local = new RecordIndex(catalog, copyRecords.prefix(), (copy) => (copy.hostId === hostId ? [copy.group] : []));
  const cache = new Map<string, ReadonlyMap<string, StandbySet>>();
  catalog.onChange((keys) => {
    if (cache.size === 0) return;
    for (const key of keys) {
      if (memberRecords.owns(key) || evictionRecords.owns(key)) cache.clear();
      else if (groupKinds.some((kind) => kind.owns(key))) cache.delete(groupIn(key));
    }
  });

  function setsIn(group: string): ReadonlyMap<string, StandbySet> {
    if (withPolicy.get(group).length === 0) return NO_SETS;
    const sets = cache.get(group) ?? standbySetsOf(records, group);
    cache.set(group, sets);
    return sets;
  }
  const setOf = (group: string, name: string) => setsIn(group).get(name);
  const ownCopies = (group?: string) =>
    (group === undefined ? local.terms() : [group]).flatMap((each) => local.get(each));
  const allCopies = (group?: string) =>
    records.list(group === undefined ? copyRecords.prefix() : copyRecords.prefix(group));
  const distinctSets = (group: string) => [...new Set(setsIn(group).values())];

  return {
    ...context,
    copies,
    hostOf: dataHosts.of,
    pointInTime,
    dataplane,
    tunnelPort,
    setOf,
    /** Returns the set for which a controller's key stands. */
    setAt(key: string): StandbySet | undefined {
      const [group = '', name = ''] = key.split('/');
      const set = setOf(group, name);
      return set && keyOf(set) === key ? set : undefined;
    },
    allSets: () => withPolicy.terms().flatMap(distinctSets),
    /** Lists the sets of the groups that may have a copy on this host or a worker, or those of one such group. */
    nearbySets: (group?: string) =>
      (group === undefined ? withPolicy.terms() : [group]).flatMap((each) =>
        withPolicy.get(each).length > 0 && (local.get(each).length > 0 || hasWorkers()) ? distinctSets(each) : [],
      ),
    /** Lists the copies of this host and of the workers that it acts for, in one group or in all. */
    localCopies: (group?: string) =>
      (hasWorkers() ? allCopies : ownCopies)(group).flatMap(({ value }) => (performsFor(value.hostId) ? value : [])),
    /** Watches the records from which the sets of a group follow. */
    watchSets: (keysOf: (group: string) => readonly string[]): Watch =>
      watchRecords(catalog, groupKinds, (key) => keysOf(groupIn(key))),
    /** Stores or clears the problem on one of this host's copies, if it has changed. */
    async setProblem(copy: VolumeCopy, problem: Message | undefined): Promise<void> {
      const latest = records.get(copyKey(copy));
      if (latest === undefined) return;
      const { standbyProblem: before, ...rest } = latest;
      const after = problem && toDetail(problem, 1_024);
      if (before?.detail !== after?.detail)
        await write([followUp({ ...rest, ...(after && { standbyProblem: after }) })]);
    },
  };
}

export type StandbysContext = ReturnType<typeof createContext>;
