import { isDeepStrictEqual } from 'node:util';
import { ShoalError } from '../../../protocol/errors.ts';
import { verbatim } from '../../../protocol/messages/message.ts';
import {
  type AccessLogChunk,
  accessLogFields,
  type BreakerState,
  type FailureReason,
  LATENCY_BUCKETS_MS,
  type PathBatch,
  type ProxyState,
  type ProxyStats,
  type SkippedItem,
  type UnitActivity,
} from './core/proxy-state.ts';
import type { HttpProxy } from './proxy.ts';

/** A proxy in memory. Like the real one, it outlives the agent. */
export class FakeProxy implements HttpProxy {
  state: ProxyState | undefined;
  /** How many times the state has changed. */
  reconfigurations = 0;
  /** How many times the counters were read. */
  polls = 0;
  isDown = false;
  /** The ports that other programs use. */
  readonly takenPorts = new Set<number>();
  /** Requests in flight, by container address. */
  readonly inFlight = new Map<string, number>();
  /** What it reports as not loaded. */
  skipped: readonly SkippedItem[] = [];
  /** The queued counts by path. */
  readonly paths: PathBatch[] = [];
  /** The time since the last request of a unit. By default, there has been none. */
  idleMsOf: (unit: string) => number = () => Number.MAX_SAFE_INTEGER;
  readonly #wanted = new Set<string>();
  #onWanted = () => {};
  #wasLogTaken = false;
  readonly #accessLog: AccessLogChunk['batches'][number][] = [];
  readonly #counters = new Map<string, ProxyStats['routes'][number]>();
  readonly #transitions: ProxyStats['transitions'][number][] = [];

  async apply(state: ProxyState): Promise<{ readonly takenPorts: readonly number[] }> {
    this.#checkUp();
    if (!isDeepStrictEqual(state, this.state)) this.reconfigurations += 1;
    this.state = state;
    if (this.takenPorts.size === 0) return { takenPorts: [] };
    const ports = [
      ...(state.servesNames ? [80, 443] : []),
      ...state.routes.flatMap(({ listen }) => listen?.port ?? []),
    ];
    return { takenPorts: ports.filter((port) => this.takenPorts.has(port)) };
  }

  async stats(): Promise<ProxyStats> {
    this.#checkUp();
    this.polls += 1;
    const latest = new Map(
      this.#transitions.map(({ sequence: _, ...change }) => [`${change.routeId} ${change.address}`, change]),
    );
    return {
      bootId: 'fake',
      routes: [...this.#counters.values()],
      breakers: [...latest.values()].filter(({ state }) => state !== 'closed'),
      transitions: [...this.#transitions],
      skipped: this.skipped,
    };
  }

  async takeAccessLog(): Promise<AccessLogChunk> {
    this.#checkUp();
    const isFirst = !this.#wasLogTaken;
    this.#wasLogTaken = true;
    return { batches: this.#accessLog.splice(0), dropped: [], hasMore: false, isFirst };
  }

  /** Loses the queue of the access log, as a restart of nginx does. */
  loseAccessLog(): void {
    this.#accessLog.length = 0;
    this.#wasLogTaken = false;
  }

  async takePaths(): Promise<readonly PathBatch[]> {
    this.#checkUp();
    return this.paths.splice(0);
  }

  /** Queues a line of the access log. */
  log(routeId: string, fields: Partial<Record<(typeof accessLogFields)[number], string | number>>): void {
    const line = accessLogFields.map((field) => fields[field] ?? '').join('\t');
    this.#accessLog.push({ routeId, lines: new TextEncoder().encode(`${line}\n`) });
  }

  async countRequests(addresses: readonly string[]): Promise<number> {
    this.#checkUp();
    return addresses.reduce((sum, address) => sum + (this.inFlight.get(address) ?? 0), 0);
  }

  async activityOf(unit: string): Promise<UnitActivity> {
    this.#checkUp();
    const own = this.state?.routes.filter(({ sleep }) => sleep?.unit === unit) ?? [];
    return own.length === 0 ? {} : { idleMs: this.idleMsOf(unit), isHeld: own.every(({ sleep }) => sleep?.isHeld) };
  }

  async takeWanted(signal: AbortSignal): Promise<readonly string[]> {
    this.#checkUp();
    if (this.#wanted.size === 0) {
      const { promise, resolve } = Promise.withResolvers<void>();
      const end = () => resolve();
      this.#onWanted = end;
      signal.addEventListener('abort', end);
      await promise.finally(() => signal.removeEventListener('abort', end));
    }
    if (signal.aborted) return [];
    const units = [...this.#wanted];
    this.#wanted.clear();
    return units;
  }

  /** Acts as if it held a request for a unit. */
  want(unit: string): void {
    this.#wanted.add(unit);
    this.#onWanted();
  }

  /** Counts requests as if they had been served. */
  serve(id: string, traffic: { requests: number; errors: number; latencyMs: number; reason?: FailureReason }): void {
    const { requests, errors, latencyMs, reason = 'status' } = traffic;
    const before = this.#counters.get(id);
    const limits = [...LATENCY_BUCKETS_MS, Number.POSITIVE_INFINITY];
    const bucket = limits.findIndex((limitMs) => latencyMs <= limitMs);
    this.#counters.set(id, {
      id,
      requests: (before?.requests ?? 0) + requests,
      errors: (before?.errors ?? 0) + errors,
      failures: { ...before?.failures, [reason]: (before?.failures?.[reason] ?? 0) + errors },
      fallbacks: 0,
      latencySumMs: (before?.latencySumMs ?? 0) + requests * latencyMs,
      latencyBuckets: limits.map(
        (_, index) => (before?.latencyBuckets[index] ?? 0) + (index === bucket ? requests : 0),
      ),
    });
  }

  setBreaker(routeId: string, address: string, state: BreakerState): void {
    this.#transitions.push({ sequence: this.#transitions.length + 1, routeId, address, state });
  }

  #checkUp(): void {
    if (this.isDown) throw new ShoalError('not-ready', verbatim('the fake proxy is down'));
  }
}
