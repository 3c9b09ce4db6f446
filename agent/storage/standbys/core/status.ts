import { fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { StandbyStatus } from '../../../../protocol/schemas/storage/volume.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { HostStates } from '../../volumes/core/locations.ts';
import { keyOf, type Standby, type StandbySet, standbyOf } from './sets.ts';

interface Observed {
  readonly stateOf: HostStates;
  readonly ageMsOf: (takenAt: string) => number;
  readonly isStale: (standby: Standby) => boolean;
  readonly isHostAlive: boolean;
  readonly hasMajority: boolean;
}

/** Describes the standby of one volume of a set, with its most urgent problem. */
export function statusOf(view: CatalogView, set: StandbySet, name: string, observed: Observed): StandbyStatus {
  const { stateOf, ageMsOf, hasMajority } = observed;
  const {
    intervalMs,
    sources: [source],
  } = set;
  const newest = standbyOf(view, set, name, (hostId) => hostId !== set.hostId && stateOf(hostId) !== 'gone');
  const standby = newest?.hasReplacedData ? undefined : newest;
  const ageMs = standby === undefined ? 0 : ageMsOf(standby.takenAt);
  const isStale = standby !== undefined && observed.isStale(standby);
  const volume = keyOf(set);
  const problemOf = (): Message | undefined => {
    const isUp = stateOf(set.hostId) === 'up' || stateOf(set.hostId) === 'drained';
    if (set.isAutomatic && isUp && !hasMajority)
      return msg('standbys.needs-majority', { volume, host: source.hostName });
    if (!isUp && newest?.hasReplacedData) return msg('standbys.replaced-data', { volume, stack: set.stack });
    // The reason for not failing over stays on the standby until its next update.
    const delayed = set.isAutomatic && !observed.isHostAlive ? standby?.copies[0]?.standbyProblem : undefined;
    const stored = delayed ?? (isUp ? source.standbyProblem : undefined);
    if (stored !== undefined) return fromDetail(stored);
    if (standby && isStale)
      return msg('standbys.stale', { volume, host: standby.hostName, age: formatDuration(ageMs) });
    return set.wantsAutoFailover && !set.isAutomatic ? msg('standbys.too-few-members', { volume }) : undefined;
  };
  const problem = problemOf();
  const pausedMs = standby?.copies[0]?.standby.finished.pausedMs;
  return {
    state: standbyStateOf(standby, isStale),
    intervalMs,
    autoFailover: set.wantsAutoFailover,
    failoverDelayMs: set.failoverDelayMs,
    volumes: [...set.names],
    ...(standby && { hostName: standby.hostName, takenAt: standby.takenAt }),
    ...(pausedMs !== undefined && { pausedMs }),
    ...(problem && toDetail(problem, 1_024)),
  };
}

function standbyStateOf(standby: Standby | undefined, isStale: boolean): StandbyStatus['state'] {
  if (standby === undefined) return 'pending';
  return isStale ? 'stale' : 'current';
}
