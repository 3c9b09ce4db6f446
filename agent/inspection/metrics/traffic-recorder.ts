import { ShoalError } from '../../../protocol/errors.ts';
import type { RouteRecord } from '../../../protocol/schemas/traffic/route.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controller, Controllers } from '../../foundation/lib/controllers/controller.ts';
import type { ProxyStats } from '../../traffic/ingress/core/proxy-state.ts';
import type { HttpProxy } from '../../traffic/ingress/proxy.ts';
import { measuredFormat, pathsFormat, requestsFormat } from './core/formats.ts';
import { requestsBetween } from './core/traffic-history.ts';
import type { HistoryStore } from './history-store.ts';

/** Twice the time for which nginx/path-counters.lua holds back counts. */
const TAKE_PATHS_MS = 10_000;
/** Requests between two readings that are further apart are not recorded, because their time is unknown. */
const GAP_MS = 60_000;

export interface TrafficRecorderDeps {
  readonly store: Pick<HistoryStore, 'add'>;
  readonly proxy: Pick<HttpProxy, 'takePaths'>;
  readonly servedRoutes: () => readonly RouteRecord[];
  readonly controllers: Controllers;
  readonly clock: Clock;
}

/** Records the requests of this host's proxy, and their paths. It has a timer only while there are requests. */
export class TrafficRecorder {
  readonly #deps: TrafficRecorderDeps;
  readonly #controller: Controller;
  #last: { readonly stats: ProxyStats; readonly atMs: number } | undefined;
  /** The time of day of the last reading, or of the agent's start. */
  #observedAtMs: number;
  #requestAtMs = Number.NEGATIVE_INFINITY;
  /** The routes whose paths the proxy counts, and since when on the monotonic clock. */
  #logged = new Map<string, { readonly appUid: string; readonly sinceMs: number }>();

  constructor(deps: TrafficRecorderDeps) {
    this.#deps = deps;
    this.#observedAtMs = deps.clock.nowMs();
    this.#controller = deps.controllers.define({
      name: 'metrics-paths',
      debounceMs: TAKE_PATHS_MS,
      reconcile: async () => {
        const isBusy = deps.clock.monotonicMs() - this.#requestAtMs < TAKE_PATHS_MS;
        await this.takePaths();
        return { requeueAfterMs: isBusy ? TAKE_PATHS_MS : undefined };
      },
    });
  }

  /** Records what the proxy has counted since the previous call. */
  observe(stats: ProxyStats): void {
    const { store, servedRoutes, clock } = this.#deps;
    const before = this.#last;
    const atMs = clock.monotonicMs();
    const nowMs = clock.nowMs();
    const newSinceMs = Math.max(this.#observedAtMs, nowMs - GAP_MS);
    [this.#last, this.#observedAtMs] = [{ stats, atMs }, nowMs];
    const isContinued = before !== undefined && atMs - before.atMs <= GAP_MS;
    if (isContinued) store.add(measuredFormat, {}, [atMs - before.atMs], nowMs);
    const changes = new Map(requestsBetween(isContinued ? before.stats : { ...stats, routes: [] }, stats));
    if (changes.size === 0) return;
    for (const { id, appUid, createdAt } of servedRoutes()) {
      const counts = changes.get(id);
      // A host's first route gets requests before the first reading, and its counters began at zero.
      if (counts !== undefined && (isContinued || Date.parse(createdAt) >= newSinceMs))
        store.add(requestsFormat, { appUid, routeId: id }, counts, nowMs);
    }
    this.#requestAtMs = atMs;
    this.#controller.wake();
  }

  /** Sets the routes whose requests the proxy logs. It must be called before the proxy gets them. */
  setLoggedRoutes(routes: readonly RouteRecord[]): void {
    const sinceMs = this.#deps.clock.monotonicMs();
    this.#logged = new Map(
      routes.map(({ id, appUid }) => {
        const known = this.#logged.get(id);
        return [id, known?.appUid === appUid ? known : { appUid, sinceMs }];
      }),
    );
  }

  async takePaths(): Promise<void> {
    const { proxy, store, clock } = this.#deps;
    if (this.#requestAtMs === Number.NEGATIVE_INFINITY) return;
    try {
      for (const { routeId, atMs, paths } of await proxy.takePaths(new AbortController().signal)) {
        const route = this.#logged.get(routeId);
        // Earlier requests may have gone to a deleted app with the same name, whose route had the same id.
        if (route !== undefined && clock.nowMs() - atMs <= clock.monotonicMs() - route.sinceMs)
          store.add(pathsFormat, { appUid: route.appUid, routeId }, paths, atMs);
      }
    } catch (error) {
      // The ingress module reports a proxy that is down.
      if (!(error instanceof ShoalError)) throw error;
    }
  }
}
