import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { RebootStep } from '../../../protocol/schemas/fleet/reboot.ts';
import type {
  Move,
  MoveOperationRecord,
  RebootOperationRecord,
} from '../../../protocol/schemas/foundation/operation.ts';
import { operationRecords } from '../../foundation/catalog/records.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { isDown, isSettled } from '../../foundation/hosts/core/placed-container.ts';
import { hostItem } from '../../foundation/hosts/host-item.ts';
import { hostIntentRecords } from '../../foundation/hosts/records.ts';
import { watch } from '../../foundation/lib/controllers/controller.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { changeOperation } from '../../foundation/operations/change-operation.ts';
import { operationWrite } from '../../foundation/operations/core/lifecycle.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { advanceReboot, currentStep, type MachineStatus, type Observed } from './core/advance-reboot.ts';
import { readReboot } from './core/decisions.ts';
import { drainProgress } from './core/drain-progress.ts';
import { holdWrites } from './core/hold-writes.ts';
import { isReboot, type RebootsDeps } from './deps.ts';
import type { Order } from './maintainer.ts';
import { whyMeshIsBusy } from './plan-reboot.ts';
import { latestRebootRecord } from './records.ts';
import { machineCall } from './serve-machine.ts';

const POLL = { requeueAfterMs: 1_000 };
const actions: Partial<Record<RebootStep['step'], Order['action']>> = { upgrading: 'upgrade', rebooting: 'reboot' };

/** Checks that a host is alive, and has reported working Docker and networking since it last was down. */
function isHealthy({ view, hostId: self }: RebootsDeps, hostId: HostId): boolean {
  const host = view.host(hostId);
  if (host?.record?.engine.state !== 'ready' || host.record.isShuttingDown) return false;
  return view.effectiveStatusOf(hostId).hostStatus === 'alive' && hostItem(host, self).networkProblem === undefined;
}

/** Returns why a host must not go down: another member of the run has failed meanwhile, or the mesh cannot spare it. */
function meshBlocker(deps: RebootsDeps, { steps }: RebootOperationRecord, current: HostId): Message | undefined {
  const { view } = deps;
  const hosts = steps.filter(
    ({ hostId, step }) => hostId !== current && step !== 'skipped' && view.isMember(hostId) && !isHealthy(deps, hostId),
  );
  if (hosts.length === 0) return whyMeshIsBusy(deps, view.isMember(current));
  return msg('reboots.wait-members', { hosts: hosts.slice(0, 5).map(({ hostName }) => hostName) });
}

function observe(
  deps: RebootsDeps,
  run: RebootOperationRecord,
  { hostId }: RebootStep,
  machine: MachineStatus | undefined,
): Observed {
  const { view, clock, records } = deps;
  const host = view.host(hostId);
  const stepMs = elapsedMs(clock, run.stepStartedAt);
  const volumesOf = (drain: MoveOperationRecord) => deps.volumePlacement().ofDrain(drain);
  const containers = (host?.record?.containers ?? []).filter(
    (c) => c.wanted !== 'stopped' && c.phase !== 'completed' && c.phase !== 'removing',
  );
  return {
    nowMs: clock.nowMs(),
    stepMs,
    isRemoved: host === undefined,
    isWorker: view.isWorker(hostId),
    isDown: host === undefined || isDown(host.status),
    machine,
    meshBlocker: meshBlocker(deps, run, hostId),
    drain: drainProgress(records, run, { hostId, containers: view.containers(), volumesOf, stepMs }),
    isHealthy: isHealthy(deps, hostId) && machine !== undefined,
    isHeld: view.intentOf(hostId)?.reboot !== undefined,
    containers: containers.map((c) => ({
      id: c.id,
      name: c.name,
      isReady: c.ready,
      isStarting: !isSettled(c) && c.phase !== 'failed',
    })),
  };
}

/** Sends the order of the current step, but only after the hold that prevents a failover has been stored. */
function askMachine(
  { view, calls }: RebootsDeps,
  run: RebootOperationRecord,
  { hostId, step }: RebootStep,
  signal: AbortSignal,
) {
  const host = view.host(hostId);
  if (host === undefined || isDown(host.status)) return undefined;
  const action = actions[step];
  const order = action &&
    view.intentOf(hostId)?.reboot?.mayGoDown && { id: `${run.id}.${action}`, action, bootId: run.bootId ?? '' };
  return calls.tryCall(hostId, machineCall, order ? { order } : {}, { signal });
}

/** Runs rolling reboots on their steward. All progress is in the catalog, so the next steward continues when this one reboots. */
export function driveReboots(deps: RebootsDeps): void {
  const { controllers, runningOperations, records, view } = deps;
  const stewardKey = latestRebootRecord.key();
  controllers.define({
    name: 'reboots',
    watches: [runningOperations.watch(isReboot)],
    keys: () => runningOperations.list(isReboot).map(({ id }) => id),
    stewardKey: () => stewardKey,
    requires: ['synced', 'host-records', 'connected'],
    debounceMs: 200,
    async reconcile(id, signal) {
      const stored = readReboot(records, id as OperationId);
      const step = stored && currentStep(stored);
      if (stored === undefined || step === undefined) return;
      if (!view.conditions().majority && view.memberIds().length > 2) return POLL;
      const revision = () => deps.catalog.get(operationRecords.key(stored.id))?.revision;
      const before = revision();
      // Ids sort by time. An older id only means that the record has not arrived yet.
      const run = (records.get(stewardKey)?.operationId ?? '') > id ? { ...stored, cancelRequested: true } : stored;
      const machine = await askMachine(deps, run, step, signal);
      await changeOperation(deps, stewardKey, () => {
        const next =
          signal.aborted || revision() !== before ? run : advanceReboot(run, step, observe(deps, run, step, machine));
        return next === run ? [] : [operationWrite(next)];
      });
      return POLL;
    },
  });
}

/** Drains and restores each host on that host's own steward, which also orders the cordons of operators. */
export function holdHosts(deps: RebootsDeps): void {
  const { controllers, runningOperations, catalog, records, hostChanges, view, clock } = deps;
  const ifHeld = (hostId: HostId) => (view.intentOf(hostId)?.reboot ? [hostId] : []);
  const keys = () => [
    ...view.hostIds().flatMap(ifHeld),
    ...runningOperations.list(isReboot).flatMap((run) => currentStep(run)?.hostId ?? []),
  ];
  const movesOn = (hostId: HostId): Move[] =>
    (view.recordOf(hostId)?.containers ?? [])
      .filter(({ phase, stack, app }) => phase !== 'failed' && readApp(records, stack, app)?.mode !== 'global')
      .map(({ id: containerId, stack, app, cluster, replica }) => ({
        containerId,
        stack,
        app,
        cluster,
        replica,
        hostId,
      }));
  controllers.define({
    name: 'reboot-holds',
    watches: [
      runningOperations.watch(isReboot, keys),
      watchRecords(catalog, [hostIntentRecords], (key) =>
        ifHeld(key.slice(hostIntentRecords.prefix().length) as HostId),
      ),
      watch(hostChanges.record, ({ hostId }) => ifHeld(hostId)),
      watch(hostChanges.status, ifHeld),
    ],
    keys,
    stewardKey: (hostId) => hostIntentRecords.key(hostId as HostId),
    requires: ['synced', 'host-records', 'connected'],
    debounceMs: 200,
    async reconcile(key) {
      const hostId = key as HostId;
      const host = { hostId, rng: () => clock.random(), moves: () => movesOn(hostId) };
      await deps.steward.change(hostIntentRecords.key(hostId), () =>
        holdWrites(records, { ...host, nowMs: clock.nowMs(), isHealthy: isHealthy(deps, hostId) }),
      );
      // A hold that an earlier run has left may just have ended.
      const isDue = runningOperations.list(isReboot).some((run) => currentStep(run)?.hostId === hostId);
      return isDue ? POLL : undefined;
    },
  });
}
