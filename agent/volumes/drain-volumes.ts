import { readMoveOperation } from '../apps/core/drains.ts';
import { firstFit, rankHosts } from './choose-host.ts';
import type { VolumesContext } from './context.ts';
import { planDrain } from './core/drains.ts';

/** The pause before a failed move is tried again, so that the app is back and a lost target has been noticed. */
const RETRY_MS = 10_000;

/** Starts the next move if this host is being drained. */
export async function drainVolumes(context: VolumesContext): Promise<void> {
  const { view, records, hostId, runner, clock, stopped: signal } = context;
  const drain = readMoveOperation(records, view.host(hostId)?.drainedBy ?? '');
  if (drain?.state !== 'running' || drain.cancelRequested === true) return;
  const { next } = planDrain(records, drain);
  if (next === undefined || clock.nowMs() < Date.parse(next.attempts.at(-1)?.finishedAt ?? '') + RETRY_MS) return;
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
