import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import { healthLimits, type ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import type { Engine, EngineContainer } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { Limiter } from '../../foundation/lib/limiter.ts';
import { pause } from '../../foundation/lib/pause.ts';
import {
  type ContainerIdentity,
  FAILURES_MAX,
  type ManagedContainer,
  type Reason,
  type Running,
} from './core/container.ts';
import { describeListening } from './core/describe-listening.ts';
import { describeExit } from './core/exits.ts';
import { ELSEWHERE_MS, healthyDeadlineMs } from './core/startup.ts';
import { seconds } from './core/transitions.ts';
import { probeAddressOf } from './health-checker.ts';
import type { Prober } from './prober.ts';

/** The ports are tried often at first, so that a fast app is not held up. */
const EARLY = { untilMs: 5_000, everyMs: 100 } as const;
const LATER_EVERY_MS = 500;
/** The list of a container's ports is read again after this time. */
const LISTING_TTL_MS = 1_000;
const LISTINGS_AT_ONCE = 8;

/** Returns the pause before closed ports are tried again. */
export const pollDelayMs = (waitedMs: number): number => (waitedMs < EARLY.untilMs ? EARLY.everyMs : LATER_EVERY_MS);

export interface PortWaiterDeps {
  readonly engine: Pick<Engine, 'inspect'>;
  readonly prober: Prober;
  readonly clock: Clock;
  /** Returns the ports that a deploy waits for, or undefined if the container's version is not the deployed one. */
  readonly awaitedPorts: (container: ContainerIdentity) => readonly number[] | undefined;
  readonly isDownForPortChange?:
    | ((container: ContainerIdentity, closed: number, open: number[]) => boolean)
    | undefined;
  /** Checks whether requests are waiting for a container. Without a health check, it is then ready as soon as its ports are open. */
  readonly isWaking?: ((container: ContainerIdentity) => boolean) | undefined;
  readonly fail: (containerId: ContainerId, reason: Reason) => void;
  readonly changed: () => void;
}

interface Wait {
  /** When the container first ran, on the monotonic clock. */
  readonly sinceMs: number;
  readonly open: Set<number>;
  ports: readonly number[];
  isPolling: boolean;
  /** Since when it has listened on other ports, on the monotonic clock. */
  elsewhereSinceMs?: number | undefined;
  wrongPort?: ContainerState['wrongPort'] | undefined;
  /** When the container has crashed during the wait. */
  readonly crashesMs: Set<number>;
  detail?: Message;
  isOverdue?: boolean;
  isReadyEarly?: boolean;
}

const runOf = ({ lifecycle }: ManagedContainer): Running | undefined =>
  lifecycle.phase === 'running' && lifecycle.isPaused !== true ? lifecycle : undefined;

/**
 * Keeps a container of a running deploy from being reported as ready until the ports of its routes accept connections, and fails it
 * at its health deadline or its third crash. A container that was once reported as ready is never held again.
 */
export class PortWaiter {
  readonly #deps: PortWaiterDeps;
  readonly #stopped = new AbortController();
  readonly #limiter = new Limiter(LISTINGS_AT_ONCE);
  readonly #waits = new Map<ContainerId, Wait>();
  readonly #passed = new Set<ContainerId>();
  readonly #listings = new Map<ContainerId, { atMs: number; ports: Promise<ListeningPorts | undefined> }>();

  constructor(deps: PortWaiterDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Exempts a container that an earlier agent process reported as ready. */
  pass(containerId: ContainerId): void {
    this.#passed.add(containerId);
    this.#waits.delete(containerId);
  }

  /** Must be called after each change of a container, before it is reported. */
  follow(container: ManagedContainer): void {
    const { identity, lifecycle, wanted } = container;
    const id = identity.containerId;
    if (lifecycle.phase === 'removed' || lifecycle.phase === 'failed') {
      for (const each of [this.#waits, this.#passed, this.#listings]) each.delete(id);
      return;
    }
    // The time during which a user holds the container does not count toward its deadline.
    if (wanted === 'stopped' || (lifecycle.phase === 'running' && lifecycle.isPaused === true)) this.#waits.delete(id);
    if (runOf(container) === undefined && this.#waits.get(id)?.isReadyEarly) this.#waits.delete(id);
    if (lifecycle.phase === 'backoff') this.#countCrash(container);
    if (this.#passed.has(id) || runOf(container) === undefined) return;
    const wait = this.#waits.get(id) ?? {
      sinceMs: this.#deps.clock.monotonicMs(),
      open: new Set(),
      crashesMs: new Set(),
      ports: [],
      isPolling: false,
    };
    this.#waits.set(id, wait);
    if (this.#closedPort(container, wait) === undefined) this.#passIfReady(container);
    else if (!wait.isPolling) void this.#poll(container, wait);
  }

  /** Checks whether a container waits for the ports of its routes. */
  isHolding(containerId: ContainerId): boolean {
    return (this.#waits.get(containerId)?.ports.length ?? 0) > 0;
  }

  /** Changes the report of a container that is ready apart from its ports. */
  report(state: ContainerState): ContainerState {
    const wait = this.#waits.get(state.id);
    if (wait?.isReadyEarly && state.extras === undefined) return { ...state, ready: true };
    if (wait === undefined) return state;
    const wrongPort = wait.wrongPort && state.phase === 'running' && { wrongPort: wait.wrongPort };
    if (!state.ready) return { ...state, ...wrongPort };
    const reason = wait.detail && { code: 'port-closed', ...toDetail(wait.detail, 512) };
    return {
      ...state,
      ...wrongPort,
      ready: false,
      ...(reason && { health: 'starting', reason }),
      ...(wait.isOverdue && { isOverdue: true }),
    };
  }

  /** Returns the ports on which a container listens, or undefined if it is not running or they cannot be read. */
  async listeningPorts(container: ManagedContainer): Promise<ListeningPorts | undefined> {
    const run = runOf(container);
    const found = run && (await this.#list(container.identity.containerId, run));
    if (run === undefined || found === undefined || found.ports.length + found.loopbackPorts.length > 0) return found;
    const isStarting = this.#deps.clock.nowMs() - run.startedAtMs < healthyDeadlineMs(container);
    return isStarting ? { ...found, isStarting } : found;
  }

  #list(id: ContainerId, run: Running): Promise<ListeningPorts | undefined> {
    const { clock, prober } = this.#deps;
    const known = this.#listings.get(id);
    if (known !== undefined && clock.monotonicMs() - known.atMs < LISTING_TTL_MS) return known.ports;
    const ports = this.#limiter.run(async () => {
      const { pid } = (await this.inspect(run)) ?? {};
      return pid === undefined ? undefined : prober.listeningPorts(pid);
    });
    this.#listings.set(id, { atMs: clock.monotonicMs(), ports });
    return ports;
  }

  /** A version that is being rolled back keeps its ports, so that its containers get no traffic on their way out. */
  #closedPort({ identity }: ManagedContainer, wait: Wait): number | undefined {
    wait.ports = this.#deps.awaitedPorts(identity) ?? wait.ports;
    return wait.ports.find((port) => !wait.open.has(port));
  }

  /** The state machine allows more crashes, because it counts a container as ready that only waits for its ports. */
  #countCrash(container: ManagedContainer): void {
    const { identity, lastCrash, hasBeenReady } = container;
    const wait = this.#waits.get(identity.containerId);
    if (wait === undefined || lastCrash === undefined || wait.ports.length === 0) return;
    if (this.#deps.isWaking?.(identity)) return;
    wait.crashesMs.add(lastCrash.atMs);
    const hasOwnLimit = identity.spec.restartRules?.maxAttempts !== undefined;
    if (wait.crashesMs.size < FAILURES_MAX || !hasBeenReady || hasOwnLimit) return;
    const detail = msg('health.exited-before-port', { exit: describeExit(container), count: wait.crashesMs.size });
    // The state machine is in the middle of a step.
    queueMicrotask(() => this.#deps.fail(identity.containerId, { code: 'container-exited', detail }));
  }

  #passIfReady(container: ManagedContainer): void {
    if (runOf(container)?.isReady === true) this.pass(container.identity.containerId);
  }

  async #poll(container: ManagedContainer, wait: Wait): Promise<void> {
    const { clock, prober, changed } = this.#deps;
    const { signal } = this.#stopped;
    const isCurrent = () => !signal.aborted && this.#waits.get(container.identity.containerId) === wait;
    let inspected: { runMs: number; container: EngineContainer | undefined } | undefined;
    wait.isPolling = true;
    for (let run = runOf(container); run !== undefined && isCurrent(); run = runOf(container)) {
      const port = this.#closedPort(container, wait);
      if (port === undefined) {
        this.#setWrongPort(wait, undefined);
        this.#passIfReady(container);
        wait.isReadyEarly = run.health === 'none' && this.#deps.isWaking?.(container.identity) === true;
        if (run.isReady || wait.isReadyEarly) changed();
        break;
      }
      if (inspected?.container === undefined || inspected.runMs !== run.issuedAtMs)
        inspected = { runMs: run.issuedAtMs, container: await this.inspect(run) };
      const address = inspected.container && probeAddressOf(container.identity.spec, inspected.container);
      if (address !== undefined && (await prober.accepts(address, port, signal))) {
        wait.open.add(port);
        wait.elsewhereSinceMs = undefined;
        this.#setWrongPort(wait, undefined);
        continue;
      }
      const isEarly = clock.monotonicMs() - wait.sinceMs < EARLY.untilMs;
      if ((run.isReady || !isEarly) && inspected.container) {
        const listening = await this.listeningPorts(container);
        if (isCurrent()) this.#onClosed(container, wait, port, listening);
      }
      await pause(clock, pollDelayMs(clock.monotonicMs() - wait.sinceMs), signal);
    }
    wait.isPolling = false;
  }

  #onClosed(container: ManagedContainer, wait: Wait, port: number, listening: ListeningPorts | undefined): void {
    const { clock, fail, changed, isDownForPortChange } = this.#deps;
    const { spec } = container.identity;
    const params = { port: String(port), listening: describeListening(port, listening) };
    const nowMs = clock.monotonicMs();
    const open = listening?.ports ?? [];
    // Loopback ports do not count, because databases run a temporary server there while they migrate.
    wait.elsewhereSinceMs = open.length > 0 && !open.includes(port) ? (wait.elsewhereSinceMs ?? nowMs) : undefined;
    const elsewhereMs = nowMs - (wait.elsewhereSinceMs ?? nowMs);
    if (elsewhereMs >= ELSEWHERE_MS && isDownForPortChange?.(container.identity, port, open)) {
      const detail = msg('health.port-changed', { ...params, seconds: seconds(ELSEWHERE_MS) });
      fail(container.identity.containerId, { code: 'container-unhealthy', detail });
      return;
    }
    const startPeriodMs = (spec.health ?? spec.imageHealth)?.startPeriodMs ?? 0;
    const hasRightPort = wait.open.size > 0 || listening?.loopbackPorts.includes(port) === true;
    const isWrong = elsewhereMs >= ELSEWHERE_MS && nowMs - wait.sinceMs >= startPeriodMs && !hasRightPort;
    this.#setWrongPort(wait, isWrong ? { port, open: open.slice(0, healthLimits.shownPorts) } : undefined);
    // Until the container is otherwise ready, its health check explains the wait and enforces the deadline.
    if (runOf(container)?.isReady !== true) return;
    const deadlineMs = healthyDeadlineMs(container);
    const detail = msg('health.waiting-for-port', params);
    if (JSON.stringify(detail) !== JSON.stringify(wait.detail)) {
      wait.detail = detail;
      changed();
    }
    if (nowMs - wait.sinceMs < deadlineMs || wait.isOverdue) return;
    if (spec.compose === true) {
      wait.isOverdue = true;
      changed();
      return;
    }
    fail(container.identity.containerId, {
      code: 'container-unhealthy',
      detail: msg('health.port-never-opened', { ...params, seconds: seconds(deadlineMs) }),
    });
  }

  #setWrongPort(wait: Wait, wrongPort: Wait['wrongPort']): void {
    if (JSON.stringify(wrongPort) === JSON.stringify(wait.wrongPort)) return;
    wait.wrongPort = wrongPort;
    this.#deps.changed();
  }

  /** Returns a run's container as Docker has it, or undefined if Docker does not answer. */
  inspect({ engineId }: Running): Promise<EngineContainer | undefined> {
    const { signal } = this.#stopped;
    return this.#deps.engine.inspect(engineId, signal).catch((error: unknown) => {
      if (error instanceof ShoalError || signal.aborted) return undefined;
      throw error;
    });
  }
}
