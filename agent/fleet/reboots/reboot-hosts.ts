import { ShoalError } from '../../../protocol/errors.ts';
import { isUp } from '../../../protocol/foundation/host-status.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Message } from '../../../protocol/messages/template.ts';
import type { RebootTurn } from '../../../protocol/schemas/fleet/reboot.ts';
import { type RebootInput, rebootDefaults, rebootSkipCodes } from '../../../protocol/schemas/fleet/reboot.ts';
import { isSettled } from '../../foundation/hosts/core/placed-container.ts';
import { findStep } from '../../foundation/operations/core/steps.ts';
import type { Op } from '../../foundation/operations/op.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import { defineOperation } from '../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import { mustHandOver, whyMustKeepRunning } from '../../workloads/apps/core/planned-stops.ts';
import { drainProgress } from './core/drain-progress.ts';
import { missedHosts, reboot, STEWARD_KEY, type Stage, stepOf, whySkipped } from './core/reboot-run.ts';
import type { RebootsDeps } from './deps.ts';
import { isHealthy } from './hold-hosts.ts';
import type { MachineStatus, Order } from './maintainer.ts';
import { planRetry, whyMeshIsBusy } from './plan-reboot.ts';
import { machineCall } from './serve-machine.ts';

const UPGRADE_MS = 3_600_000;
/** A host's record needs a moment to show its state after a boot or an uncordon. Global apps get `toMs` to start. */
const SETTLE = { fromMs: 5_000, toMs: 120_000 };
const POLL_MS = 1_000;

/** Reboots one host after another. The hold of each host follows its steps, and restores it however the run ends, so nothing is undone here. */
export const rebootHosts = (deps: RebootsDeps): OperationKind =>
  defineOperation(reboot, {
    stewardKey: () => STEWARD_KEY,
    plan: ({ input }) => input.hosts.map(stepOf),
    retry: (record) => planRetry(deps, record),
    async run(op) {
      op.atEnd(({ problem }) => {
        if (problem?.code === 'cancelled') op.note(msg('reboots.cancelled'));
        return [];
      });
      for (const host of op.input.hosts) {
        const failure = await failureOf(op.step(stepOf(host), (step) => new HostTurn(deps, op, host).run(step)));
        if (failure === undefined) continue;
        if (failure.code === 'cancelled') throw failure;
        throw new ShoalError('conflict', msg('reboots.stopped', { host: host.name, reason: failure.codedMessage }));
      }
    },
  });

/** Ends a host's turn at any of its steps, and lets the run go on. */
const SKIPPED = 'not-found';
const skipped = (why: keyof typeof rebootSkipCodes) => new ShoalError(SKIPPED, msg(rebootSkipCodes[why]));

/** Returns what a step still waits for, or else its result. */
type Poll<T> = (elapsedMs: number) => Promise<{ readonly waitsFor: Message } | { readonly result: T }>;

const DONE = { result: null };
/** A host that is upgrading or rebooting finishes first. */
const uninterruptibleStages: readonly Stage[] = ['upgrade-packages', 'restart-machine', 'uncordon'];

/** The steps of one host. */
class HostTurn {
  readonly #deps: RebootsDeps;
  readonly #op: Op<RebootInput>;
  readonly #host: RebootTurn;

  constructor(deps: RebootsDeps, op: Op<RebootInput>, host: RebootTurn) {
    this.#deps = deps;
    this.#op = op;
    this.#host = host;
  }

  async run(turn: StepScope): Promise<void> {
    const { skip } = this.#host;
    const failure = skip ? skipped(skip) : await failureOf(this.#maintain(turn));
    if (failure?.code === SKIPPED) turn.summary = { message: failure.codedMessage, isSkipped: true };
    else if (failure !== undefined) throw failure;
  }

  async #maintain(turn: StepScope): Promise<void> {
    const { drainTimeoutMs, bootTimeoutMs, upgradePackages, outages } = { ...rebootDefaults, ...this.#op.input };
    const hostName = this.#deps.view.nameOf(this.#host.id);
    const apps = outages.flatMap((outage) => (outage.hostName === hostName ? outage.app : []));
    await this.#step(turn, 'check', bootTimeoutMs, () => this.#check());
    if (apps.length > 0) turn.progress({ status: msg('reboots.outages', { apps: apps.slice(0, 20) }) });
    const drained = await this.#step(turn, 'drain', drainTimeoutMs, (ms) => this.#drain(ms));
    const bootId = upgradePackages
      ? await this.#step(turn, 'upgrade-packages', UPGRADE_MS, (ms) => this.#upgrade(drained.bootId, ms))
      : drained.bootId;
    if (bootId === null) turn.summary = { message: msg('reboots.skip-not-needed') };
    else await this.#step(turn, 'restart-machine', bootTimeoutMs, () => this.#restart(bootId));
    await this.#step(turn, 'recover', bootTimeoutMs, (ms) => this.#recover(drained.readyIds, ms));
    await this.#step(turn, 'uncordon', bootTimeoutMs + SETTLE.toMs, async (ms) => this.#uncordon(ms));
  }

  async #check(): ReturnType<Poll<null>> {
    const { view, clock } = this.#deps;
    const { input } = this.#op;
    if (input.window && clock.nowMs() >= Date.parse(input.window.closesAt)) {
      // The next window begins with the hosts that this one has missed.
      this.#op.setFacts({ missedHostIds: [...new Set([...missedHosts(this.#op.record), this.#host.id])] });
      throw skipped('window-closed');
    }
    const machine = await this.#ask();
    if (machine === undefined && view.abilitiesOf(this.#host.id).isExpectedOnline)
      return { waitsFor: msg('reboots.wait-response') };
    const why = whySkipped(input, machine);
    if (why !== undefined) throw skipped(why);
    const waitsFor = this.#meshBlocker();
    return waitsFor ? { waitsFor } : DONE;
  }

  /** The result has the containers that stay on the host, and must be ready again afterwards. */
  async #drain(elapsedMs: number): ReturnType<Poll<{ bootId: string; readyIds: string[] }>> {
    const { view } = this.#deps;
    const machine = await this.#ask();
    if (this.#isDown && !view.abilitiesOf(this.#host.id).isExpectedOnline) throw skipped('offline');
    const waitsFor = this.#drainBlocker(elapsedMs) ?? this.#meshBlocker() ?? this.#replicaBlocker();
    // Until a new steward has the host's record, the host looks empty.
    if (waitsFor !== undefined || machine === undefined || view.recordOf(this.#host.id) === undefined)
      return { waitsFor: waitsFor ?? msg('reboots.wait-response') };
    const readyIds = this.#containers.flatMap(({ id, ready }) => (ready ? id : []));
    return { result: { bootId: machine.bootId, readyIds } };
  }

  /** The result is the boot ID that the reboot must end, or null if none follows. */
  async #upgrade(bootId: string, elapsedMs: number): ReturnType<Poll<string | null>> {
    const machine = await this.#ask({ action: 'upgrade', bootId });
    if (machine?.result === undefined) return { waitsFor: msg('reboots.wait-upgrade') };
    const { failure } = machine.result;
    if (failure !== undefined) throw new ShoalError('conflict', msg('reboots.upgrade-failed', { failure }));
    if (this.#op.record.cancelRequested || (this.#op.input.onlyIfNeeded && !machine.needsReboot)) return DONE;
    // An operator may have uncordoned the host during the upgrade, or another member may have failed.
    this.#drainBlocker(elapsedMs);
    const waitsFor = this.#meshBlocker() ?? this.#replicaBlocker();
    return waitsFor ? { waitsFor } : { result: machine.bootId };
  }

  async #restart(bootId: string): ReturnType<Poll<null>> {
    const machine = await this.#ask({ action: 'reboot', bootId });
    if (machine !== undefined && machine.bootId !== bootId) return DONE;
    const failure = machine?.result?.failure;
    if (failure !== undefined) throw new ShoalError('conflict', msg('reboots.reboot-failed', { failure }));
    return { waitsFor: msg('reboots.wait-boot') };
  }

  async #recover(readyIds: readonly string[], elapsedMs: number): ReturnType<Poll<null>> {
    if (elapsedMs < SETTLE.fromMs || (await this.#ask()) === undefined || !isHealthy(this.#deps, this.#host.id))
      return { waitsFor: msg('reboots.wait-healthy') };
    const names = this.#containers.flatMap(({ id, name, ready }) => (!ready && readyIds.includes(id) ? name : []));
    return names.length === 0 ? DONE : { waitsFor: msg('reboots.wait-containers', { names: names.slice(0, 5) }) };
  }

  #uncordon(elapsedMs: number) {
    const isStarting = this.#containers.some((container) => !isSettled(container) && container.phase !== 'failed');
    const isHeld = this.#deps.view.intentOf(this.#host.id)?.reboot !== undefined;
    const hasSettled = elapsedMs >= (isStarting ? SETTLE.toMs : SETTLE.fromMs);
    return hasSettled && !isHeld ? DONE : { waitsFor: msg('reboots.wait-uncordon') };
  }

  /** Runs a step that polls until it has a result. */
  #step<T>(turn: StepScope, stage: Stage, timeoutMs: number, poll: Poll<T>): Promise<T> {
    const { view, clock } = this.#deps;
    const work = async (step: StepScope) => {
      const startMs = clock.monotonicMs();
      let what: Message = msg('operations.waiting-for-host', { host: this.#host.name });
      const find = async () => {
        // A cancellation does not wait for a host that may never return.
        if (this.#isDown) this.#op.signal.throwIfAborted();
        if (view.host(this.#host.id) === undefined) throw skipped('removed');
        const outcome = await poll(clock.monotonicMs() - startMs);
        if ('result' in outcome) return outcome;
        what = msg('reboots.waiting', { what: outcome.waitsFor });
        return undefined;
      };
      return (await step.wait(() => what, find, { timeoutMs, intervalMs: POLL_MS })).result;
    };
    return turn.step(`${stage} ${this.#host.name}`, work, { isUninterruptible: uninterruptibleStages.includes(stage) });
  }

  /** Asks the host about its machine. It gets an order only after the hold that prevents a failover has been stored. */
  async #ask(order?: Omit<Order, 'id'>): Promise<MachineStatus | undefined> {
    const { view, calls } = this.#deps;
    const { id } = this.#host;
    if (this.#isDown) return undefined;
    const mayGoDown = view.intentOf(id)?.reboot?.mayGoDown;
    const request = order && mayGoDown ? { order: { ...order, id: `${this.#op.record.id}.${order.action}` } } : {};
    return calls.tryCall(id, machineCall, request);
  }

  /** Returns what the drain waits for. @throws ShoalError conflict if it has failed or was undone */
  #drainBlocker(stepMs: number): Message | undefined {
    const { view, records, volumePlacement } = this.#deps;
    const drain = drainProgress(
      records,
      { id: this.#op.record.id, input: this.#op.input },
      {
        hostId: this.#host.id,
        containers: view.containers(),
        volumesOf: (each) => volumePlacement().ofDrain(each),
        stepMs,
      },
    );
    if (drain.state === 'failed') throw new ShoalError('conflict', drain.reason);
    return drain.state === 'waiting' ? drain.reason : undefined;
  }

  /** Returns why the host must not go down: another member of the run has failed meanwhile, or the mesh cannot spare it. */
  #meshBlocker(): Message | undefined {
    const { view } = this.#deps;
    const { steps } = this.#op.record;
    const failed = this.#op.input.hosts
      .filter(({ id, skip }) => id !== this.#host.id && !skip && view.isMember(id) && !isHealthy(this.#deps, id))
      .filter((host) => findStep(steps, stepOf(host))?.state !== 'skipped');
    if (failed.length === 0) return whyMeshIsBusy(this.#deps, view.isMember(this.#host.id));
    return msg('reboots.wait-members', { hosts: failed.slice(0, 5).map(({ name }) => name) });
  }

  /** Returns why an app with a primary cannot spare its replica on the host yet. */
  #replicaBlocker(): Message | undefined {
    const { view, records } = this.#deps;
    const all = view.containers();
    for (const each of all.filter(({ hostId }) => hostId === this.#host.id)) {
      const isHandingOver = each.phase === 'stopping' || mustHandOver(records, each, all);
      const why = whyMustKeepRunning(records, each, all);
      if (why || isHandingOver) return why ?? msg('roles.wait-handover', { name: each.name });
    }
    return undefined;
  }

  get #isDown(): boolean {
    return !isUp(this.#deps.view.host(this.#host.id)?.status);
  }

  get #containers() {
    return (this.#deps.view.recordOf(this.#host.id)?.containers ?? []).filter(
      ({ wanted, phase }) => wanted !== 'stopped' && phase !== 'completed' && phase !== 'removing',
    );
  }
}
