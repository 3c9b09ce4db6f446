import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { problemOf } from '../../../../protocol/problem.ts';
import { releaseLimits, type UpgradeStep } from '../../../../protocol/schemas/fleet/release.ts';
import type { MeshUpgradeRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { endOperation } from '../../../foundation/operations/core/lifecycle.ts';

const OFFLINE_MS = 60_000;
const DOWNLOAD_MS = 30 * 60_000;
/** How long an upgrade waits for all its workers together. */
const WORKERS_MS = 5 * 60_000;

/** What the steward knows about the current host. `removed` means that it is no longer a member. */
export type HostProgress =
  | { readonly state: 'busy' | 'staged' | 'done' | 'unreachable' | 'removed' }
  | { readonly state: 'failed'; readonly reason: Message };

export const isFinished = ({ step }: UpgradeStep): boolean => step === 'done' || step === 'skipped';

/**
 * Returns the host to work on. The order is fixed, so the two sides of a partition never restart different hosts.
 * A restart that has begun is followed to its end, even after a pause or a cancellation.
 */
export function currentHost({ steps, paused, cancelRequested }: MeshUpgradeRecord): UpgradeStep | undefined {
  const host = steps.find((each) => !isFinished(each));
  return host?.step === 'restarting' || (paused === undefined && cancelRequested !== true) ? host : undefined;
}

/** Returns the next state of an upgrade, or the same object if nothing changes. `elapsedMs` is the age of its current step. */
export function advanceUpgrade(
  upgrade: MeshUpgradeRecord,
  progress: HostProgress | undefined,
  nowMs: number,
  elapsedMs: number,
): MeshUpgradeRecord {
  const current = currentHost(upgrade);
  if (current === undefined || progress === undefined) return endIfOver(upgrade, nowMs);
  const moveTo = (step: UpgradeStep['step']): MeshUpgradeRecord => ({
    ...upgrade,
    stepStartedAt: timestamp({ nowMs }),
    steps: upgrade.steps.map((each) => (each === current ? { ...each, step } : each)),
  });
  const fail = (reason: Message) => ({
    ...moveTo('failed'),
    paused: toDetail(msg('releases.host-failed', { host: current.hostName, reason }), 1_024),
  });
  if (progress.state === 'failed') return fail(progress.reason);
  if (progress.state === 'done') return moveTo('done');
  if (progress.state === 'removed') return moveTo('skipped');
  if (current.step === 'restarting')
    return elapsedMs < releaseLimits.restartMs ? upgrade : fail(msg('releases.timed-out'));
  if (progress.state === 'unreachable') return elapsedMs < OFFLINE_MS ? upgrade : fail(msg('releases.unreachable'));
  if (progress.state === 'staged') return moveTo('restarting');
  if (current.step === 'waiting') return moveTo('downloading');
  return elapsedMs < DOWNLOAD_MS ? upgrade : fail(msg('releases.timed-out'));
}

/** Like `advanceUpgrade`, for all workers at once. One that fails or is late is skipped, and never pauses the upgrade. */
export function advanceWorkers(
  upgrade: MeshUpgradeRecord,
  progress: ReadonlyMap<HostId, HostProgress>,
  elapsedMs: number,
): { next: MeshUpgradeRecord; skipped: { host: UpgradeStep; reason: Message }[] } {
  const late = elapsedMs >= WORKERS_MS && msg('releases.worker-late', { minutes: WORKERS_MS / 60_000 });
  const skipped: { host: UpgradeStep; reason: Message }[] = [];
  const steps = upgrade.steps.map((host): UpgradeStep => {
    const found = progress.get(host.hostId);
    if (found === undefined) return host;
    if (found.state === 'done') return { ...host, step: 'done' };
    const reason = found.state === 'failed' ? found.reason : late;
    if (reason) skipped.push({ host, reason });
    if (reason || found.state === 'removed') return { ...host, step: 'skipped' };
    return host.step === 'waiting' && found.state !== 'unreachable' ? { ...host, step: 'downloading' } : host;
  });
  const isSame = steps.every((host, index) => host === upgrade.steps[index]);
  return { next: isSame ? upgrade : { ...upgrade, steps }, skipped };
}

function endIfOver(upgrade: MeshUpgradeRecord, nowMs: number): MeshUpgradeRecord {
  const { paused: _paused, ...resumed } = upgrade;
  if (upgrade.steps.every(isFinished)) return endOperation(resumed, undefined, nowMs);
  if (upgrade.cancelRequested !== true) return upgrade;
  const steps = upgrade.steps.map((host) =>
    isFinished(host) || host.step === 'failed' ? host : { ...host, step: 'skipped' as const },
  );
  return endOperation({ ...resumed, steps }, problemOf('cancelled', msg('releases.cancelled'), upgrade.id), nowMs);
}
