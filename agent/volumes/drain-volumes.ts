import { ShoalError } from '../../protocol/errors.ts';
import { isPrimary } from '../../protocol/held-roles.ts';
import { isMoveOperation, isVolumeOperation, type MoveOperationRecord } from '../../protocol/schemas/operation.ts';
import { readMoveOperation } from '../apps/core/drains.ts';
import type { RecordKey } from '../catalog/core/record-kind.ts';
import { watchRecords } from '../catalog/watch-records.ts';
import { hostIntentRecords } from '../hosts/records.ts';
import { elapsedMs } from '../lib/elapsed.ts';
import { firstFit, rankHosts } from './choose-host.ts';
import type { VolumesContext } from './context.ts';
import { POLL } from './context.ts';
import { planDrain } from './core/drains.ts';
import { copyRecords } from './records.ts';

/** The pause before a failed move is tried again, so that the app is back and a lost target has been noticed. */
const RETRY_MS = 10_000;

/** Moves this host's volumes away while it is being drained. */
export function drainVolumes(context: VolumesContext): void {
  const { controllers, runningOperations, catalog, view, records, hostId } = context;
  const ifOwn = (owner?: { readonly hostId?: string }) => (owner?.hostId === hostId ? 'all' : []);
  controllers.define({
    name: 'volume-drain',
    watches: [
      watchRecords(catalog, [hostIntentRecords, copyRecords], (key) => ifOwn(records.get(key as RecordKey<object>))),
      runningOperations.watch(isMoveOperation, (operation) => ifOwn(operation)),
      runningOperations.watch(isVolumeOperation, (operation) => ifOwn(operation)),
    ],
    requires: ['synced'],
    debounceMs: 10,
    async reconcile(_key, signal) {
      const drain = readMoveOperation(records, view.host(hostId)?.drainedBy ?? '');
      if (drain?.state !== 'running' || drain.cancelRequested === true) return;
      await startNextMove(context, drain, signal).catch((error: unknown) => {
        if (!(error instanceof ShoalError && error.code === 'in-progress')) throw error;
      });
      return POLL;
    },
  });
}

async function startNextMove(context: VolumesContext, drain: MoveOperationRecord, signal: AbortSignal): Promise<void> {
  const { records, hostId, runner, clock, movesOfDrain } = context;
  const primaries = context.view.recordOf(hostId)?.containers.filter(isPrimary);
  const { next } = planDrain(records, drain, movesOfDrain(drain.id), primaries);
  if (next === undefined || elapsedMs(clock, next.attempts.at(-1)?.finishedAt ?? '') < RETRY_MS) return;
  const { group, volume } = next.copy;
  const failuresOn = (target: string) => next.attempts.filter(({ toHostId }) => toHostId === target).length;
  const others = rankHosts(context, group, volume).filter((other) => other !== hostId);
  const candidates = others.toSorted((a, b) => failuresOn(a) - failuresOn(b));
  // If no host fits, the move to the best one fails before it copies anything, and its problem says why.
  const toHostId = (await firstFit(context, group, volume, candidates, signal)) ?? others[0];
  if (toHostId === undefined) return;
  await runner.submit(
    { kind: 'volume.move', group, volume, toHostId, drainId: drain.id },
    { actor: { id: drain.actor, role: 'admin' }, signal },
  );
}
