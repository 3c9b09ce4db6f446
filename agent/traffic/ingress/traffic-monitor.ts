import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { formatRoute } from '../../../protocol/traffic/route-syntax.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controller, Controllers } from '../../foundation/lib/controllers/controller.ts';
import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import type { NetworkHandle } from '../network/network-extension.ts';
import { describeSkipped } from './core/proxy-reports.ts';
import type { BreakerState, ProxyStats, SkippedItem } from './core/proxy-state.ts';
import { appKeyOf, type RouteTable } from './core/route-table.ts';
import { addSample, newTransitions, ratesOf, recentRatesOf, type Sample } from './core/traffic.ts';
import type { HttpProxy } from './proxy.ts';

const POLL_MS = 2_000;
/** Limit on the breaker events of one poll, so that a large outage does not flood the timeline. */
const EVENTS_MAX = 16;
/** How many skipped items are remembered, so that each gets one event. */
const SKIPPED_MAX = 4_096;

type BreakerParams = Readonly<Record<'host' | 'route' | 'app' | 'address', string>>;
const breakerEvents: Record<BreakerState, (params: BreakerParams) => { kind: string; message: Message }> = {
  open: (params) => ({ kind: 'route.breaker-opened', message: msg('ingress.breaker-opened', params) }),
  'half-open': (params) => ({ kind: 'route.breaker-half-open', message: msg('ingress.breaker-half-open', params) }),
  closed: (params) => ({ kind: 'route.breaker-closed', message: msg('ingress.breaker-closed', params) }),
};

const keyOf = ({ kind, id, address, reason }: SkippedItem): string => `${kind} ${id} ${address} ${reason}`;

export interface TrafficMonitorDeps {
  readonly hostId: HostId;
  /** The name of this host. */
  readonly name: string;
  readonly proxy: Pick<HttpProxy, 'stats'>;
  /** Whether this host has HTTP routes. The proxy is polled only then. */
  readonly hasRoutes: () => boolean;
  readonly table: () => RouteTable;
  readonly network: Pick<NetworkHandle, 'apps'>;
  readonly events: Pick<EventRecorder, 'record'>;
  /** Gets the result of each poll. It is undefined while there are no routes or the proxy is down. */
  readonly onPoll: (stats: ProxyStats | undefined) => void;
  readonly clock: Clock;
  readonly controllers: Controllers;
}

/** Polls the counters of this host's proxy, keeps the last minute of them, and records breaker transitions and skipped items as events. */
export class TrafficMonitor {
  readonly #deps: TrafficMonitorDeps;
  readonly #controller: Controller;
  readonly #skipped = new Set<string>();
  #window: readonly Sample[] = [];
  #last: ProxyStats | undefined;
  #polling: Promise<readonly Sample[]> | undefined;

  constructor(deps: TrafficMonitorDeps) {
    this.#deps = deps;
    this.#controller = deps.controllers.define({
      name: 'proxy-traffic',
      reconcile: async (_key, signal) => {
        await this.read(signal);
        return { requeueAfterMs: deps.hasRoutes() || this.#window.length > 0 ? POLL_MS : undefined };
      },
    });
  }

  /** Takes the first sample at once, so that the first requests of a route are counted. */
  routesChanged(): void {
    if (this.#window.length === 0 && this.#deps.hasRoutes()) this.#controller.wake();
  }

  /** Takes a sample, and returns the window that ends with it. It is empty while there are no routes or the proxy is down. */
  read(signal = new AbortController().signal): Promise<readonly Sample[]> {
    this.#polling ??= this.#poll(signal)
      .then((window) => {
        this.#deps.onPoll(window.at(-1)?.stats);
        return window;
      })
      .finally(() => {
        this.#polling = undefined;
      });
    return this.#polling;
  }

  /** Returns this host's recent requests per second for each `stack/app` with an HTTP route. It is empty if they are unknown. */
  requestRates(): ReadonlyMap<string, number> {
    const { hasRoutes, table, clock } = this.#deps;
    const isFresh = clock.monotonicMs() - (this.#window.at(-1)?.atMs ?? 0) <= 3 * POLL_MS;
    const rates = hasRoutes() ? isFresh && recentRatesOf(this.#window) : [];
    const byApp = new Map<string, number>();
    if (!rates) return byApp;
    const byRoute = new Map(rates.map(({ id, requests }) => [id, requests]));
    for (const route of table().served.filter(({ protocol }) => protocol === 'http'))
      byApp.set(appKeyOf(route), (byApp.get(appKeyOf(route)) ?? 0) + (byRoute.get(route.id) ?? 0));
    return byApp;
  }

  /** Returns this host's requests and errors per second in the last minute, for each route that had errors. */
  errorRates() {
    const isFresh = this.#deps.clock.monotonicMs() - (this.#window.at(-1)?.atMs ?? 0) <= 3 * POLL_MS;
    const failing = isFresh ? ratesOf(this.#window).filter(({ errors }) => errors > 0) : [];
    const routes = new Map(failing.length === 0 ? [] : this.#deps.table().served.map((route) => [route.id, route]));
    return failing.flatMap(({ id, requests, errors }) => {
      const route = routes.get(id);
      return route === undefined ? [] : { route, requests, errors };
    });
  }

  async #poll(signal: AbortSignal): Promise<readonly Sample[]> {
    const { proxy, hasRoutes, clock } = this.#deps;
    if (!hasRoutes()) {
      this.#window = [];
      return [];
    }
    try {
      const stats = await proxy.stats(signal);
      for (const transition of newTransitions(this.#last, stats).slice(-EVENTS_MAX)) this.#record(transition);
      this.#recordSkipped(stats);
      this.#last = stats;
      this.#window = addSample(this.#window, { atMs: clock.monotonicMs(), stats });
      return this.#window;
    } catch (error) {
      // The controller reports a proxy that is down.
      if (error instanceof ShoalError || signal.aborted) return [];
      throw error;
    }
  }

  #recordSkipped({ skipped = [] }: ProxyStats): void {
    const { hostId, name, table, events } = this.#deps;
    const fresh = skipped.slice(0, SKIPPED_MAX).filter((item) => !this.#skipped.has(keyOf(item)));
    for (const item of fresh.slice(0, EVENTS_MAX)) {
      this.#skipped.add(keyOf(item));
      const route = table().served.find(({ id }) => id === item.id);
      const message = describeSkipped(item, route, name);
      const app = route && { stack: route.stack, app: route.app };
      if (message !== undefined) events.record({ kind: `ingress.${item.kind}-skipped`, message, host: hostId, ...app });
    }
    dropOldest(this.#skipped, SKIPPED_MAX);
  }

  #record({ routeId, address, state }: ProxyStats['transitions'][number]): void {
    const { hostId, name, table, network, events } = this.#deps;
    const route = table().served.find(({ id }) => id === routeId);
    if (route === undefined) return;
    const appKey = appKeyOf(route);
    const endpoint = network
      .apps()
      .get(appKey)
      ?.endpoints.find((each) => each.address === address);
    events.record({
      ...breakerEvents[state]({ host: name, route: formatRoute(route), app: appKey, address }),
      host: hostId,
      stack: route.stack,
      app: route.app,
      ...(endpoint && { container: endpoint.containerId }),
    });
  }
}
