import { ShoalError } from '../../../protocol/errors.ts';
import { isAlive } from '../../../protocol/foundation/host-status.ts';
import { msg, optionalMessage, toDetail } from '../../../protocol/messages/message.ts';
import type { StandbyStatus } from '../../../protocol/schemas/storage/volume.ts';
import { commandCheck } from '../../foundation/catalog/extension-points.ts';
import type { Finding } from '../../foundation/hosts/extension-points.ts';
import { timedProblemCheck } from '../../foundation/hosts/extension-points.ts';
import { causeAmong } from '../../foundation/hosts/problems.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { gauge, type MetricDefinition } from '../../foundation/lib/module.ts';
import { operationKind } from '../../foundation/operations/extension-points.ts';
import { readVolume } from '../volumes/core/copies.ts';
import { canStartOnCopy, volumeDetails } from '../volumes/extension-points.ts';
import { AutoFailover } from './auto-failover.ts';
import { standbyCommands } from './commands.ts';
import { createContext, type StandbysContext, type StandbysModuleDeps } from './context.ts';
import { planFailover } from './core/failover.ts';
import { keyOf, type Standby, type StandbySet, standbyOf } from './core/sets.ts';
import { statusOf } from './core/status.ts';
import { failOverVolumes } from './fail-over.ts';
import { Leases } from './leases.ts';
import { StandbyReceiver } from './standby-receiver.ts';
import { StandbySender } from './standby-sender.ts';
import { serveTransfers } from './transfer-instant.ts';
import { Witness } from './witness.ts';

export const standbysModule = {
  commands: standbyCommands,
  adds: {
    timedProblemCheck,
    failoverIsPossible: commandCheck('volume.failover'),
    failOver: operationKind('volume-failover'),
    hasLease: canStartOnCopy,
    standbyStatus: volumeDetails,
  },
};

/** Creates the services that keep standby copies of volumes on other hosts, and fail over to them. */
export function createStandbysModule(deps: StandbysModuleDeps) {
  const context = createContext(deps);
  const { records, stateOf, view, clock, setOf, allSets, name: host } = context;
  const receiver = new StandbyReceiver(context);
  const leases = new Leases(context);
  new StandbySender(context, receiver);
  serveTransfers(context, deps.forStandbys.stepServer);
  const witness = context.abilities.hasCatalog ? new Witness(context) : undefined;
  if (witness !== undefined) new AutoFailover(context, receiver, witness);

  const describe = (set: StandbySet, name: string): StandbyStatus => {
    const ageMsOf = (takenAt: string) => elapsedMs(clock, takenAt);
    // With automatic failover, the standby's host records it if a host without an agent goes on serving.
    const lostMs = set.isAutomatic && stateOf(set.hostId) === 'down' ? witness?.lostMs(set.hostId) : 0;
    const isStale = (standby: Standby) => context.isStale(set, standby, lostMs);
    const isHostAlive = isAlive(view.host(set.hostId)?.status);
    const hasMajority = view.conditions().majority;
    const status = statusOf(records, set, name, { stateOf, ageMsOf, isStale, isHostAlive, hasMajority });
    if (set.isAutomatic || !leases.isUnconfirmed(set)) return status;
    return { ...status, ...toDetail(msg('standbys.unconfirmed', { volume: keyOf(set), host }), 1_024) };
  };
  /** One volume stands for each set. */
  const problemsOf = (set: StandbySet): Finding[] => {
    const status = describe(set, set.names[0]);
    const message = optionalMessage(status);
    const isCurrent = status.state === 'current';
    if (message === undefined) return [];
    const standbyHost = view.hosts().find(({ name }) => name === status.hostName);
    const { hostId, isPlanned } = causeAmong(view, [set.hostId, standbyHost?.hostId]);
    // A failed update is tried again before the standby is stale.
    const isRetried = isCurrent && set.sources[0].standbyProblem !== undefined;
    const kind = isCurrent ? 'standby.degraded' : 'standby.stale';
    return [{ kind, subject: keyOf(set), stack: set.stack, message, hostId, isPlanned: isPlanned || isRetried }];
  };
  const adds: Implementations<typeof standbysModule.adds> = {
    timedProblemCheck: () => allSets().flatMap(problemsOf),
    failoverIsPossible: (command) => {
      if (readVolume(records, command.stack, command.volume) === undefined) return;
      const plan = planFailover(records, command, stateOf);
      if ('reason' in plan) throw new ShoalError('conflict', plan.reason);
    },
    failOver: failOverVolumes(context, deps.volumeTasks, receiver),
    hasLease: (copy) => leases.mayStart(copy),
    standbyStatus: (stack, name) => {
      const set = setOf(stack, name);
      return set === undefined ? {} : { standby: describe(set, name) };
    },
  };
  return { metrics: [ageMetric(context)], init: () => leases.init(), adds };
}

/** Both hosts of a set report its age, so that the series outlives the loss of either. */
function ageMetric({ nearbySets, records, clock, performsFor }: StandbysContext): MetricDefinition {
  const read = () =>
    nearbySets().flatMap((set) =>
      set.names.flatMap((volume) => {
        const standby = standbyOf(records, set, volume);
        if (!performsFor(set.hostId) && !performsFor(standby?.hostId)) return [];
        const ageMs = standby === undefined ? Number.POSITIVE_INFINITY : Math.max(0, elapsedMs(clock, standby.takenAt));
        return [[{ stack: set.stack, volume }, ageMs / 1_000] as const];
      }),
    );
  const help =
    'Age of the standby of each volume that this host holds or is the standby for. +Inf before the first update';
  return gauge('shoal_volume_standby_age_seconds', help, read, ['stack', 'volume']);
}
