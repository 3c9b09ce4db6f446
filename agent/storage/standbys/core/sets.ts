import type { HostId } from '../../../../protocol/ids.ts';
import type { ActiveCopy, StandbyCopy } from '../../../../protocol/schemas/storage/volume.ts';
import { failoverDelaysMs } from '../../../../protocol/storage/standby-age.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { copiesOf, currentCopy, readVolume } from '../../volumes/core/copies.ts';
import { linkedVolumes, usesOfAll } from '../../volumes/core/mounts.ts';
import {
  canFailOverAutomatically,
  type FinishedStandby,
  finishedStandbys,
  isStandby,
  isSuperseded,
  standbyPolicyOf,
} from '../../volumes/core/standby-copies.ts';
import { volumeRecords } from '../../volumes/records.ts';

/** Volumes on one host that replicas mount together, of which at least one has a standby. They are copied and fail over as one. */
export interface StandbySet {
  readonly stack: string;
  /** Sorted. The first one stands for the set. */
  readonly names: readonly [string, ...string[]];
  readonly hostId: HostId;
  /** The current copies, in the order of `names`. */
  readonly sources: readonly [ActiveCopy, ...ActiveCopy[]];
  /** The shortest interval of its volumes. */
  readonly intervalMs: number;
  /** The longest delay that is set on one of its volumes. */
  readonly failoverDelayMs: number;
  readonly wantsAutoFailover: boolean;
  /** False if the mesh has become too small. */
  readonly isAutomatic: boolean;
}

/** Returns the set of each volume of a stack that is in one. */
export function standbySetsOf(view: CatalogView, stack: string): ReadonlyMap<string, StandbySet> {
  const sets = new Map<string, StandbySet>();
  for (const { value: volume } of view.list(volumeRecords.prefix(stack))) {
    if (sets.has(volume.name) || standbyPolicyOf(view, volume).standbyIntervalMs === 0) continue;
    const linked = linkedVolumes(view, stack, volume.name).sort();
    if (usesOfAll(view, stack, linked).some(({ app }) => app.mode === 'global')) continue;
    const all = linked
      .flatMap((name) => readVolume(view, stack, name) ?? [])
      .map((each) => standbyPolicyOf(view, each));
    const delaysMs = all.flatMap(({ failoverDelayMs }) => failoverDelayMs ?? []);
    const policies = all.filter(({ standbyIntervalMs }) => standbyIntervalMs > 0);
    const wantsAutoFailover = policies.some(({ autoFailover }) => autoFailover);
    const policy = {
      intervalMs: Math.min(...policies.map(({ standbyIntervalMs }) => standbyIntervalMs)),
      failoverDelayMs: delaysMs.length > 0 ? Math.max(...delaysMs) : failoverDelaysMs.default,
      wantsAutoFailover,
      isAutomatic: wantsAutoFailover && canFailOverAutomatically(view),
    };
    const copies = linked.flatMap((name) => currentCopy(view, stack, name) ?? []);
    for (const [hostId, [first, ...rest]] of Map.groupBy(copies, (copy) => copy.hostId)) {
      if (first === undefined || [first, ...rest].every(({ isDisposable }) => isDisposable)) continue;
      const names = [first.volume, ...rest.map((copy) => copy.volume)] as const;
      const set = { stack, names, hostId, sources: [first, ...rest] as const, ...policy };
      for (const name of names) sets.set(name, set);
    }
  }
  return sets;
}

/** Returns `STACK/NAME` of the volume that stands for a set. */
export const keyOf = ({ stack, names }: Pick<StandbySet, 'stack' | 'names'>): string => `${stack}/${names[0]}`;

/** Lists the standby copies of a set on all hosts, finished or not. */
export const standbyCopiesOf = (view: CatalogView, { stack, names }: StandbySet): StandbyCopy[] =>
  names.flatMap((name) => copiesOf(view, stack, name).filter(isStandby));

/** The finished copies of one update. */
export interface Standby {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly takenAt: string;
  readonly copies: readonly FinishedStandby[];
  /** True if it has every volume of the set, was taken from their current copies, and under the current settings. */
  readonly isComplete: boolean;
  /** True if a failover would undo a restore, an import or a reset. */
  readonly hasReplacedData: boolean;
}

/** Returns the newest standby of a set that has the given volume, on a host that `isUsable` accepts. */
export function standbyOf(
  view: CatalogView,
  set: StandbySet,
  name = set.names[0],
  isUsable = (hostId: HostId) => hostId !== set.hostId,
): Standby | undefined {
  const newest = finishedStandbys(view, set.stack, name).find(({ hostId }) => isUsable(hostId));
  if (newest === undefined) return undefined;
  const { hostId, hostName, standby } = newest;
  const copies = set.names
    .flatMap((each) => finishedStandbys(view, set.stack, each))
    .filter(
      (copy) =>
        copy.hostId === hostId &&
        copy.standby.sequence === standby.sequence &&
        copy.standby.finished.takenAt === standby.finished.takenAt,
    );
  const isComplete =
    (standby.finished.isFenced || !set.isAutomatic) &&
    set.sources.every(({ id }) => copies.some((copy) => copy.standby.finished.sourceId === id));
  const hasReplacedData = copies.some((copy) => isSuperseded(view, copy));
  return { hostId, hostName, takenAt: standby.finished.takenAt, copies, isComplete, hasReplacedData };
}
