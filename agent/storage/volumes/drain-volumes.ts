import { ShoalError } from '../../../protocol/errors.ts';
import { isAlive } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { isMoveOperation, type MoveOperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { VolumeCopy } from '../../../protocol/schemas/storage/volume.ts';
import { isPrimary } from '../../../protocol/workloads/held-roles.ts';
import type { RecordKey } from '../../foundation/catalog/core/record-kind.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { hostIntentRecords } from '../../foundation/hosts/records.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { OUTAGE_MS } from '../../foundation/operations/core/steps.ts';
import { readMoveOperation } from '../../workloads/apps/core/drains.ts';
import { firstFit, rankHosts } from './choose-host.ts';
import type { VolumesContext } from './context.ts';
import { POLL } from './context.ts';
import { planDrain } from './core/drains.ts';
import { isVolumeWork } from './core/operations.ts';
import { copyRecords } from './records.ts';

/** The pause before a failed move is tried again, so that the app is back and a lost target has been noticed. */
const RETRY_MS = 10_000;

/** Moves the volumes of a host away while it is being drained. The key is this host, or a worker that it acts for. */
export function drainVolumes(context: VolumesContext): void {
  const { controllers, runningOperations, catalog, view, records, performsFor } = context;
  const ifOwn = (owner?: { readonly hostId?: HostId }) =>
    owner?.hostId && performsFor(owner.hostId) ? [owner.hostId] : [];
  controllers.define({
    name: 'volume-drain',
    watches: [
      watchRecords(catalog, [hostIntentRecords, copyRecords], (key) => ifOwn(records.get(key as RecordKey<object>))),
      runningOperations.watch(isMoveOperation, (operation) => ifOwn(operation)),
      runningOperations.watch(isVolumeWork, (operation) => ifOwn(operation)),
      ...context.performerWatches,
    ],
    keys: () => view.hostIds().filter(performsFor),
    requires: ['synced'],
    debounceMs: 10,
    async reconcile(key, signal) {
      const hostId = key as HostId;
      if (!performsFor(hostId)) return;
      const drain = readMoveOperation(records, view.host(hostId)?.drainedBy ?? '');
      if (drain?.state !== 'running' || drain.cancelRequested === true) return;
      await startNextMove(context, drain, signal).catch((error: unknown) => {
        if (!(error instanceof ShoalError && error.code === 'in-progress')) throw error;
      });
      return POLL;
    },
  });
}

const targetsOf = (context: VolumesContext, { stack, volume, hostId }: VolumeCopy): HostId[] =>
  rankHosts(context, stack, volume).filter((other) => other !== hostId);

/** Returns the state of the volumes of a drained host, and the next one to move. */
export function drainPlanOf(context: VolumesContext, drain: MoveOperationRecord) {
  const primaries = drain.hostId && context.view.recordOf(drain.hostId)?.containers.filter(isPrimary);
  const hasTarget = (copy: VolumeCopy) => targetsOf(context, copy).length > 0;
  return planDrain(context.records, drain, context.movesOfDrain(drain.id), hasTarget, primaries);
}

/** Checks whether a host has been unreachable for so short a time that a drain waits for it. */
function isBrieflyAway({ view }: VolumesContext, hostId: HostId): boolean {
  const { hostStatus, hostLostMs } = view.effectiveStatusOf(hostId);
  return !isAlive(hostStatus) && hostLostMs < OUTAGE_MS;
}

async function startNextMove(context: VolumesContext, drain: MoveOperationRecord, signal: AbortSignal): Promise<void> {
  const { runner, clock } = context;
  const { next } = drainPlanOf(context, drain);
  if (next === undefined || elapsedMs(clock, next.attempts.at(-1)?.finishedAt ?? '') < RETRY_MS) return;
  const { stack, volume } = next.copy;
  const failuresOn = (target: string) => next.attempts.filter(({ input }) => input.toHostId === target).length;
  const others = targetsOf(context, next.copy);
  const candidates = others.toSorted((a, b) => failuresOn(a) - failuresOn(b));
  const fit = await firstFit(context, stack, volume, candidates, signal);
  if (fit === undefined && others.some((hostId) => isBrieflyAway(context, hostId))) return;
  // If no host fits, the move to the best one fails before it copies anything, and its problem says why.
  const toHostId = fit ?? others[0];
  if (toHostId === undefined) return;
  await runner.submit(
    { kind: 'volume.move', stack, volume, toHostId, drainId: drain.id },
    { actor: { id: drain.actor, role: 'admin' }, signal },
  );
}
