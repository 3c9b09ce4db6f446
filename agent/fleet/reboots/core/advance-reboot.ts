import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { problemOf } from '../../../../protocol/problem.ts';
import { type RebootStep, rebootDefaults } from '../../../../protocol/schemas/fleet/reboot.ts';
import type { RebootOperationRecord as Reboot } from '../../../../protocol/schemas/foundation/operation.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import { timestamp } from '../../../foundation/catalog/core/verdict.ts';
import { endOperation } from '../../../foundation/operations/core/lifecycle.ts';

const UPGRADE_MS = 3_600_000;
/** A host's record needs a moment to show its state after a boot or an uncordon. Global apps get `toMs` to start. */
const SETTLE = { fromMs: 5_000, toMs: 120_000 };

/** What a host says about its machine. */
export interface MachineStatus {
  readonly bootId: string;
  readonly isSupported: boolean;
  readonly needsReboot: boolean;
  /** The outcome of the order in the same call, once it has one. */
  readonly result?: { readonly failure?: string };
}

export type DrainProgress =
  | { readonly state: 'done' }
  | { readonly state: 'waiting' | 'failed'; readonly reason: Message };

/** The state of the current host, and of the mesh around it. */
export interface Observed {
  readonly nowMs: number;
  /** The time since the step began. */
  readonly stepMs: number;
  readonly isRemoved: boolean;
  readonly isWorker: boolean;
  readonly isDown: boolean;
  /** Undefined if the host did not respond. */
  readonly machine: MachineStatus | undefined;
  /** Why no host may go down now. */
  readonly meshBlocker: Message | undefined;
  readonly drain: DrainProgress;
  readonly isHealthy: boolean;
  readonly isHeld: boolean;
  readonly containers: readonly {
    readonly id: string;
    readonly name: string;
    readonly isReady: boolean;
    readonly isStarting: boolean;
  }[];
}

export const isFinished = ({ step }: RebootStep): boolean => ['done', 'skipped', 'failed'].includes(step);

export const currentStep = ({ state, steps }: Reboot): RebootStep | undefined =>
  state === 'running' ? steps.find((step) => !isFinished(step)) : undefined;

/** Returns why a host is left out, if it is. With a package upgrade, the need for a reboot is known only afterwards. */
export function whySkipped(
  { onlyIfNeeded, upgradePackages }: Pick<Reboot, 'onlyIfNeeded' | 'upgradePackages'>,
  machine: MachineStatus | undefined,
): RebootStep['notRebooted'] {
  if (machine === undefined) return 'offline';
  if (!machine.isSupported) return 'unsupported';
  return onlyIfNeeded && !upgradePackages && !machine.needsReboot ? 'not-needed' : undefined;
}

type Outcome =
  | { readonly next: Pick<RebootStep, 'step' | 'notRebooted'>; readonly fields?: Pick<Reboot, 'bootId' | 'awaited'> }
  | { readonly wait: Message; readonly limitMs: number }
  | { readonly fail: Message }
  | 'cancel';

const skip = (notRebooted: NonNullable<RebootStep['notRebooted']>): Outcome => ({
  next: { step: 'skipped', notRebooted },
});

function decide(run: Reboot, { step }: RebootStep, seen: Observed): Outcome {
  const { drainTimeoutMs, bootTimeoutMs } = { ...rebootDefaults, ...run };
  const { machine, meshBlocker, drain, containers } = seen;
  const isCancelled = run.cancelRequested === true;
  const failure = machine?.result?.failure;
  const silent = msg('reboots.wait-response');
  if (isCancelled && (seen.isDown || ['waiting', 'draining', 'recovering'].includes(step))) return 'cancel';
  if (seen.isRemoved) return skip('removed');
  switch (step) {
    case 'waiting': {
      if (run.window && seen.nowMs >= Date.parse(run.window.closesAt)) return skip('window-closed');
      if (machine === undefined && !seen.isWorker) return { wait: silent, limitMs: bootTimeoutMs };
      const why = whySkipped(run, machine);
      if (why !== undefined) return skip(why);
      return meshBlocker ? { wait: meshBlocker, limitMs: bootTimeoutMs } : { next: { step: 'draining' } };
    }
    case 'draining': {
      if (seen.isWorker && seen.isDown) return skip('offline');
      if (drain.state === 'failed') return { fail: drain.reason };
      const blocker = drain.state === 'waiting' ? drain.reason : meshBlocker;
      if (blocker !== undefined || machine === undefined) return { wait: blocker ?? silent, limitMs: drainTimeoutMs };
      const awaited = containers.flatMap(({ id, isReady }) => (isReady ? id : []));
      return {
        next: { step: run.upgradePackages ? 'upgrading' : 'rebooting' },
        fields: { awaited, bootId: machine.bootId },
      };
    }
    case 'upgrading':
      if (failure !== undefined) return { fail: msg('reboots.upgrade-failed', { failure }) };
      if (machine?.result === undefined) return { wait: msg('reboots.wait-upgrade'), limitMs: UPGRADE_MS };
      if (isCancelled) return 'cancel';
      if (run.onlyIfNeeded && !machine.needsReboot) return { next: { step: 'recovering', notRebooted: 'not-needed' } };
      // An operator may have uncordoned the host during the upgrade, or another member may have failed.
      if (drain.state === 'failed') return { fail: drain.reason };
      if (meshBlocker !== undefined) return { wait: meshBlocker, limitMs: UPGRADE_MS };
      return { next: { step: 'rebooting' }, fields: { bootId: machine.bootId } };
    case 'rebooting':
      if (machine !== undefined && machine.bootId !== run.bootId) return { next: { step: 'recovering' } };
      if (failure !== undefined) return { fail: msg('reboots.reboot-failed', { failure }) };
      return { wait: msg('reboots.wait-boot'), limitMs: bootTimeoutMs };
    case 'recovering': {
      if (!seen.isHealthy || seen.stepMs < SETTLE.fromMs)
        return { wait: msg('reboots.wait-healthy'), limitMs: bootTimeoutMs };
      const names = containers.flatMap(({ id, name, isReady }) => (!isReady && run.awaited?.includes(id) ? name : []));
      if (names.length === 0) return { next: { step: 'uncordoning' }, fields: { awaited: [] } };
      return { wait: msg('reboots.wait-containers', { names: names.slice(0, 5) }), limitMs: bootTimeoutMs };
    }
    default: {
      const settleMs = containers.some(({ isStarting }) => isStarting) ? SETTLE.toMs : SETTLE.fromMs;
      if (!seen.isHeld && seen.stepMs >= settleMs) return { next: { step: 'done' } };
      return { wait: msg('reboots.wait-uncordon'), limitMs: bootTimeoutMs + SETTLE.toMs };
    }
  }
}

/** Returns the next record of a rolling reboot, or the same object if nothing has changed. */
export function advanceReboot(run: Reboot, current: RebootStep, seen: Observed): Reboot {
  const { nowMs } = seen;
  const { waitingFor, ...kept } = run;
  const outcome = decide(run, current, seen);
  const withStep = (change: Partial<RebootStep>) =>
    run.steps.map((each) => (each === current ? { ...each, ...change } : each));
  const stopped = (steps: RebootStep[]) =>
    steps.map((each): RebootStep => (isFinished(each) ? each : { ...each, step: 'skipped', notRebooted: 'stopped' }));
  const fail = (reason: Message) => {
    const problem = problemOf('conflict', msg('reboots.stopped', { host: current.hostName, reason }), run.id);
    return endOperation({ ...kept, steps: stopped(withStep({ step: 'failed' })) }, problem, nowMs);
  };
  if (outcome === 'cancel')
    return endOperation(
      { ...kept, steps: stopped(run.steps) },
      problemOf('cancelled', msg('reboots.cancelled'), run.id),
      nowMs,
    );
  if ('fail' in outcome) return fail(outcome.fail);
  if ('wait' in outcome) {
    if (seen.stepMs >= outcome.limitMs)
      return fail(msg('reboots.timed-out', { time: formatDuration(outcome.limitMs), what: outcome.wait }));
    const detail = toDetail(outcome.wait, 1_024);
    return detail.detail === waitingFor?.detail ? run : { ...run, waitingFor: detail };
  }
  const next = { ...kept, ...outcome.fields, steps: withStep(outcome.next), stepStartedAt: timestamp({ nowMs }) };
  return next.steps.every(isFinished) ? endOperation(next, undefined, nowMs) : next;
}
