// A container without a health check that publishes TCP ports is ready when one of them accepts connections. This holds for each of
// its runs, whatever has started it. It never fails the container: if no port opens, it counts as ready with a warning, at its health
// deadline or after it has listened only on other ports for a minute.

import type { ContainerId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import { tcpPortsOf } from '../../../protocol/traffic/route-ports.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { type ContainerIdentity, type ManagedContainer, type Running, SETTLE_MS } from './core/container.ts';
import { describeListening } from './core/describe-listening.ts';
import type { ContainerEvent } from './core/messages.ts';
import { ELSEWHERE_MS, healthyDeadlineMs } from './core/startup.ts';
import { probeAddressOf } from './health-checker.ts';
import { type PortWaiter, pollDelayMs } from './port-waiter.ts';
import type { Prober } from './prober.ts';

/** How often the ports are tried after the wait, so that the warning ends when one opens. */
const WARNED_EVERY_MS = 30_000;
/** Of a large range of ports, only the first are tried and named. */
const PORTS_MAX = 32;
const PORTS_NAMED_MAX = 8;

export interface PublishedPortWaiterDeps {
  readonly prober: Prober;
  readonly clock: Clock;
  readonly ports: Pick<PortWaiter, 'isHolding' | 'listeningPorts' | 'inspect'>;
  /** Returns the ports of a container to which routes send TCP connections. */
  readonly routedPorts: (container: ContainerIdentity) => readonly number[];
  readonly apply: (containerId: ContainerId, event: ContainerEvent) => void;
}

/** Keeps a container without a health check from being ready until one of its published TCP ports accepts connections. */
export class PublishedPortWaiter {
  readonly #deps: PublishedPortWaiterDeps;
  readonly #stopped = new AbortController();
  /** The runs that have had no ports so far. A route can still arrive until they are ready. */
  readonly #settling = new Set<ContainerId>();

  constructor(deps: PublishedPortWaiterDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Must be called after each change of a container, and after `PortWaiter`, whose wait for all ports replaces this one. */
  follow(container: ManagedContainer): void {
    const { identity, lifecycle: run } = container;
    const id = identity.containerId;
    const wasSettling = this.#settling.delete(id);
    if (run.phase !== 'running' || run.health !== 'none' || run.portWait !== undefined) return;
    if ((run.isReady && !wasSettling) || this.#deps.ports.isHolding(id)) return;
    const ports = [...new Set([...tcpPortsOf(identity.spec), ...this.#deps.routedPorts(identity)])];
    // The state machine is in the middle of a step.
    if (ports.length > 0) queueMicrotask(() => void this.#wait(container, run, ports));
    else if (!run.isReady) this.#settling.add(id);
  }

  async #wait(container: ManagedContainer, run: Running, ports: readonly number[]): Promise<void> {
    const { clock, apply } = this.#deps;
    const { signal } = this.#stopped;
    const current = () => {
      const { lifecycle } = container;
      const isSameRun = lifecycle.phase === 'running' && lifecycle.issuedAtMs === run.issuedAtMs;
      return isSameRun && !signal.aborted ? lifecycle : undefined;
    };
    const report = (isOver: boolean, detail?: Message) => {
      const wait = { isOver, ...(detail && { detail }) };
      const now = current();
      if (now !== undefined && JSON.stringify(wait) !== JSON.stringify(now.portWait))
        apply(container.identity.containerId, { type: 'port-wait', wait });
    };
    if (current()?.portWait !== undefined) return;
    report(false);
    const startedMs = clock.monotonicMs() - Math.max(0, clock.nowMs() - run.startedAtMs);
    const accepts = this.#probeOf(container, run, ports);
    let elsewhereSinceMs: number | undefined;
    let isOver = false;
    while (current() !== undefined && !(await accepts())) {
      const nowMs = clock.monotonicMs();
      if (nowMs - startedMs >= SETTLE_MS) {
        const listening = await this.#deps.ports.listeningPorts(container);
        // Loopback ports do not count, because databases run a temporary server there while they import data.
        elsewhereSinceMs = listening?.ports.length ? (elsewhereSinceMs ?? nowMs) : undefined;
        isOver ||= nowMs - startedMs >= healthyDeadlineMs(container);
        isOver ||= nowMs - (elsewhereSinceMs ?? nowMs) >= ELSEWHERE_MS;
        report(isOver, describeClosed(ports, listening, isOver));
      }
      await pause(clock, isOver ? WARNED_EVERY_MS : pollDelayMs(nowMs - startedMs), signal);
    }
    report(true);
  }

  /** Returns a function that tries the ports. A container without an address cannot be tried, and passes. */
  #probeOf({ identity }: ManagedContainer, run: Running, ports: readonly number[]): () => Promise<boolean> {
    const { prober } = this.#deps;
    let address: string | undefined;
    return async () => {
      if (address === undefined) {
        const inspected = await this.#deps.ports.inspect(run);
        if (inspected?.pid === undefined) return false;
        address = probeAddressOf(identity.spec, inspected);
      }
      for (const port of ports.slice(0, PORTS_MAX))
        if (address === undefined || (await prober.accepts(address, port, this.#stopped.signal))) return true;
      return false;
    };
  }
}

function describeClosed(ports: readonly number[], found: ListeningPorts | undefined, isOver: boolean): Message {
  const port = ports.find((each) => found?.loopbackPorts.includes(each)) ?? ports[0] ?? 0;
  const params = { ports: ports.slice(0, PORTS_NAMED_MAX).map(String), listening: describeListening(port, found) };
  return isOver ? msg('health.published-closed', params) : msg('health.waiting-for-published', params);
}
