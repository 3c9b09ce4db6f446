import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import { extraName, extrasOf, MAIN, PAUSE } from '../../../protocol/workloads/extra-containers.ts';
import { type Engine, isLost } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { labelled } from './call-errors.ts';
import { type ContainerIdentity, engineIdOf, type ManagedContainer } from './core/container.ts';
import { type Extras, type ExtrasStep, newExtras, nextStep, reportExtras, type Seen } from './core/extras.ts';
import type { ContainerEvent, ObservedState, TimelineKind } from './core/messages.ts';
import type { ExtraRemover } from './extra-remover.ts';
import { observedStateOf } from './observed-state.ts';

export interface ExtraSupervisorDeps {
  readonly engine: Pick<Engine, 'inspect'>;
  readonly clock: Clock;
  readonly log: Log;
  readonly start: (replica: ContainerIdentity, name: string) => Promise<void>;
  readonly remover: Pick<ExtraRemover, 'stopExtras' | 'sweep'>;
  readonly apply: (containerId: ContainerId, event: ContainerEvent) => void;
  readonly timelineEvent: (identity: ContainerIdentity, kind: TimelineKind, message: Message) => void;
  readonly changed: () => void;
  /** Requests a container list, which finds what is left of a replica that has ended. */
  readonly resyncSoon: () => void;
}

interface Replica {
  readonly main: ManagedContainer;
  readonly extras: Extras;
  /** The parts of the main container's state that the last decision depended on. */
  mainState: string;
  /** Set while a start of the main container waits for the extra containers. */
  gate: PromiseWithResolvers<void> | undefined;
  /** The container that caused the last failure. */
  culprit: string;
  /** Why the last start of each extra container was refused, by name. */
  readonly refusals: Map<string, ShoalError>;
  isDirty: boolean;
  running: Promise<void> | undefined;
  cancelTimer: () => void;
}

/**
 * Runs the extra containers of each replica that has some. After every change it inspects them and performs what `nextStep`
 * decides, one step at a time. The main container has its own state machine, and the others follow its phase.
 */
export class ExtraSupervisor {
  readonly #deps: ExtraSupervisorDeps;
  readonly #replicas = new Map<ContainerId, Replica>();
  readonly #stopped = new AbortController();
  #listed: ReadonlyMap<ContainerId, Seen> | undefined;

  constructor(deps: ExtraSupervisorDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#stopped.abort();
    for (const replica of this.#replicas.values()) replica.cancelTimer();
  }

  /** Applies a container list: replicas that `recover` finds start from it, and containers without a replica are removed. */
  reconcile(listed: ReadonlyMap<ContainerId, Seen>, recover: () => void): void {
    this.#listed = listed;
    recover();
    this.#listed = undefined;
    for (const [containerId, { main }] of this.#replicas) {
      const isAnyUp = [...(listed.get(containerId)?.values() ?? [])].some(({ state }) => state === 'up');
      // A host keeps many completed jobs, which need nothing more.
      if (isAnyUp || main.lifecycle.phase !== 'completed') this.wake(containerId);
    }
    for (const [containerId, seen] of listed)
      if (!this.#replicas.has(containerId) && !seen.has(MAIN)) void this.#deps.remover.sweep(containerId, seen);
  }

  /** Tracks a main container after each of its changes. */
  follow(main: ManagedContainer): void {
    const { identity, lifecycle, wanted, hasBeenReady } = main;
    if (extrasOf(identity.spec).length === 0) return;
    const replica = this.#replicas.get(identity.containerId) ?? {
      main,
      extras: newExtras(main, this.#listed?.get(identity.containerId)),
      mainState: '',
      gate: undefined,
      culprit: MAIN,
      refusals: new Map(),
      isDirty: false,
      running: undefined,
      cancelTimer: () => {},
    };
    this.#replicas.set(identity.containerId, replica);
    if (lifecycle.phase !== 'starting') this.#settleGate(replica, new ShoalError('interrupted', CANCELLED));
    if (lifecycle.phase === 'failed' || lifecycle.phase === 'removed') {
      replica.cancelTimer();
      if (this.#replicas.delete(identity.containerId)) this.#deps.resyncSoon();
      return;
    }
    const mainState = `${lifecycle.phase} ${wanted} ${hasBeenReady}`;
    if (mainState !== replica.mainState) this.wake(identity.containerId);
    replica.mainState = mainState;
  }

  /** Signals that one of a replica's containers may have changed. Returns false if the replica is unknown. */
  wake(containerId: ContainerId): boolean {
    const replica = this.#replicas.get(containerId);
    if (replica === undefined) return false;
    replica.isDirty = true;
    replica.running ??= this.#run(replica);
    return true;
  }

  /**
   * Resolves once the replica's network is up, its init containers have completed and its sidecars have started.
   *
   * @throws ShoalError container-exited, or an error of the engine
   */
  async beforeMainStart({ containerId }: ContainerIdentity): Promise<void> {
    const replica = this.#replicas.get(containerId);
    if (replica?.main.lifecycle.phase !== 'starting') throw new ShoalError('interrupted', CANCELLED);
    replica.gate ??= Promise.withResolvers();
    replica.culprit = MAIN;
    this.wake(containerId);
    return replica.gate.promise;
  }

  /** Resolves once no step is in progress, so that a removal cannot be overtaken by a start. */
  async whenIdle({ containerId }: ContainerIdentity): Promise<void> {
    await this.#replicas.get(containerId)?.running;
  }

  /** Returns the Docker name of the extra container that made the replica fail, if one did. */
  culpritOf({ containerId, name }: ContainerIdentity): string | undefined {
    const culprit = this.#replicas.get(containerId)?.culprit ?? MAIN;
    return culprit === MAIN ? undefined : extraName(name, culprit);
  }

  /** Adds the extra containers to a replica's entry in the host record. */
  report(state: ContainerState): ContainerState {
    const replica = this.#replicas.get(state.id);
    if (replica === undefined) return state;
    const { extras } = replica;
    return { ...refusalOf(replica), ...state, ready: state.ready && extras.hasSettled, extras: reportExtras(extras) };
  }

  async #run(replica: Replica): Promise<void> {
    // Lets the main container's state machine finish its step first.
    await undefined;
    while (replica.isDirty && !this.#stopped.signal.aborted) {
      replica.isDirty = false;
      try {
        await this.#step(replica);
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
        // Without a start to fail, the next event or container list tries again.
        this.#settleGate(replica, error);
        const fields = { container: replica.main.identity.containerId, code: error.code };
        this.#deps.log.debug(fields, 'Docker rejected a call for an extra container');
      }
    }
    replica.running = undefined;
  }

  async #step(replica: Replica): Promise<void> {
    const { clock, changed } = this.#deps;
    const { main, extras } = replica;
    const engineId = engineIdOf(main.lifecycle);
    if (engineId === undefined) return;
    const seen = await this.#inspect(main.identity, engineId);
    if (replica.isDirty) return;
    extras.seen = seen;
    const step = nextStep(extras, main, replica.gate !== undefined, {
      nowMs: clock.nowMs(),
      rng: () => clock.random(),
    });
    changed();
    replica.cancelTimer();
    await this.#perform(replica, step);
  }

  async #inspect({ name: mainName, spec }: ContainerIdentity, mainId: string): Promise<Seen> {
    const seen = new Map<string, ObservedState>();
    for (const name of [MAIN, PAUSE, ...extrasOf(spec).map((extra) => extra.name)]) {
      const dockerName = name === MAIN ? mainId : extraName(mainName, name);
      const container = await this.#deps.engine.inspect(dockerName, this.#stopped.signal);
      if (container !== undefined) seen.set(name, observedStateOf(container));
    }
    return seen;
  }

  async #perform(replica: Replica, step: ExtrasStep): Promise<void> {
    const { start, remover, apply, timelineEvent, clock } = this.#deps;
    const { identity } = replica.main;
    switch (step.type) {
      case 'start':
        // A refused restart of a sidecar counts as an exit in the next step.
        replica.isDirty = replica.gate === undefined;
        await start(identity, step.name).catch((error: unknown) => {
          if (error instanceof ShoalError && !isLost(error)) replica.refusals.set(step.name, error);
          labelled(step.name, error);
        });
        replica.refusals.delete(step.name);
        replica.isDirty = true;
        return;
      case 'stop':
        await remover.stopExtras(identity, step.names);
        replica.isDirty = true;
        return;
      case 'timeline':
        replica.isDirty = true;
        return timelineEvent(identity, step.kind, step.message);
      case 'wait':
        if (step.delayMs !== undefined)
          replica.cancelTimer = clock.after(step.delayMs, () => this.wake(identity.containerId));
        return;
      case 'proceed':
        return this.#settleGate(replica);
      case 'cancel':
        // Like a lost response, this makes the main container's state machine look at the engine again.
        return this.#settleGate(replica, new ShoalError('timeout', CANCELLED));
      case 'restart':
        return apply(identity.containerId, { type: 'power', action: 'restart' });
      case 'fail':
        replica.culprit = step.name;
        if (replica.gate === undefined) return apply(identity.containerId, { type: 'fail', reason: step.reason });
        return this.#settleGate(replica, new ShoalError(step.reason.code, step.reason.detail));
    }
  }

  #settleGate(replica: Replica, error?: ShoalError): void {
    if (error === undefined) replica.gate?.resolve();
    else replica.gate?.reject(error);
    replica.gate = undefined;
  }
}

/** Explains why a sidecar of a running replica cannot restart. */
function refusalOf({ main, extras, refusals }: Replica): Pick<ContainerState, 'reason'> {
  const refusal = [...refusals].find(([name]) => extras.seen.get(name)?.state !== 'up');
  if (refusal === undefined || main.lifecycle.phase !== 'running') return {};
  const [label, { code, codedMessage: text }] = refusal;
  return { reason: { code, ...toDetail(msg('common.labelled', { label, text }), 1_024) } };
}

const CANCELLED = msg('docker.call-cancelled');
