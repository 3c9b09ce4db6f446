import { toDetail } from '../../../protocol/messages/message.ts';
import type { RouteRecord } from '../../../protocol/schemas/traffic/route.ts';
import { healthLimits, type ListeningPorts, type ProxyReport } from '../../../protocol/schemas/traffic/route-health.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { fairShare } from '../../foundation/lib/core/fair-share.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import type { NetworkHandle } from '../network/network-extension.ts';
import { countFailed, describeFailure, type ErrorHistory, intervalOf, nextHistory } from './core/failing-routes.ts';
import { describeSkipped } from './core/proxy-reports.ts';
import type { ProxyStats } from './core/proxy-state.ts';
import { appKeyOf, type RouteTable } from './core/route-table.ts';
import type { PortQueries } from './port-queries.ts';
import type { ProxyStatus } from './proxy-controller.ts';

/** How often the ports of an app that refuses connections are looked up. */
const LOOKUP_EVERY_MS = 30_000;

export interface ProxyHealthDeps {
  /** The name of this host. */
  readonly name: string;
  readonly catalog: CatalogView;
  readonly view: Pick<MeshView, 'containersOf'>;
  readonly table: () => RouteTable;
  readonly status: () => ProxyStatus;
  readonly network: Pick<NetworkHandle, 'apps'>;
  readonly ports: Pick<PortQueries, 'ofApps'>;
  readonly clock: Clock;
  readonly hostRecordChanged: () => void;
}

interface Tracked {
  readonly route: RouteRecord;
  /** The port and the versions that had the errors. They say nothing about others. */
  readonly backend: string;
  history: ErrorHistory;
  lookedUpMs?: number;
  listening?: ListeningPorts | undefined;
}

/** Keeps the report on this host's proxy for the host record. It holds nothing for a route without errors. */
export class ProxyHealth {
  readonly #deps: ProxyHealthDeps;
  #tracked = new Map<string, Tracked>();
  #last: ProxyStats | undefined;
  #report: ProxyReport | undefined;

  constructor(deps: ProxyHealthDeps) {
    this.#deps = deps;
  }

  get report(): ProxyReport | undefined {
    return this.#report;
  }

  /** Takes the result of a poll. It is undefined if the proxy is down or has no routes. */
  observe(stats: ProxyStats | undefined): void {
    const before = this.#last;
    this.#last = stats;
    // The first counters cover an unknown time.
    if (stats === undefined || before?.bootId !== stats.bootId) this.#tracked.clear();
    else if (this.#tracked.size > 0 || stats.routes.some(({ errors }) => errors > 0)) this.#track(before, stats);
    this.refresh();
  }

  /** Builds the report again, and publishes it if it has changed. */
  refresh(): void {
    const { status, name, table, hostRecordChanged } = this.#deps;
    const { detailLength, failingRoutes, skippedItems } = healthLimits;
    const own = status();
    const failing = [...this.#tracked.values()].flatMap(({ route, history: { reason }, listening }) =>
      reason === undefined ? [] : { route, message: describeFailure(reason, route.targetPort, listening) },
    );
    const skipped = (this.#last?.skipped ?? []).flatMap((item) => {
      const route = table().served.find(({ id }) => id === item.id);
      const message = describeSkipped(item, route, name);
      return message === undefined ? [] : { ...item, route, message };
    });
    const teamOf = ({ route }: { route: RouteRecord | undefined }) =>
      route && ownerOf(this.#deps.catalog, 'stack', route.stack);
    const report: ProxyReport = {
      ...(own.state === 'failed' && { problem: toDetail(own.problem, detailLength) }),
      ...(failing.length > 0 && {
        failing: fairShare(failing, teamOf, failingRoutes).map(({ route, message }) => ({
          id: route.id,
          ...toDetail(message, detailLength),
        })),
      }),
      ...(skipped.length > 0 && {
        skipped: fairShare(skipped, teamOf, skippedItems).map(({ kind, id, message }) => ({
          kind,
          id,
          ...toDetail(message, detailLength),
        })),
      }),
    };
    if (JSON.stringify(report) === JSON.stringify(this.#report ?? {})) return;
    this.#report = Object.keys(report).length === 0 ? undefined : report;
    hostRecordChanged();
  }

  #track(before: ProxyStats, stats: ProxyStats): void {
    const { table, network, clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    const byId = ({ routes }: ProxyStats) => new Map(routes.map((counters) => [counters.id, counters]));
    const earlier = byId(before);
    const current = byId(stats);
    const known = this.#tracked;
    this.#tracked = new Map();
    for (const route of table().served) {
      const then = earlier.get(route.id);
      const now = current.get(route.id);
      const old = known.get(route.id);
      if (old === undefined && countFailed(now) <= countFailed(then)) continue;
      const versions = new Set(
        network
          .apps()
          .get(appKeyOf(route))
          ?.endpoints.map(({ version }) => version),
      );
      if (versions.size === 0 && this.#isStopped(route)) continue;
      const backend = `${route.targetPort} ${[...versions].sort()}`;
      const kept = old?.backend === backend ? old : undefined;
      const history = nextHistory(kept?.history, now && intervalOf(then, now, nowMs), nowMs);
      if (history !== undefined) this.#tracked.set(route.id, Object.assign(kept ?? { backend }, { route, history }));
    }
    void this.#lookUpPorts(nowMs);
  }

  /** Checks whether users have stopped an app or scaled it to zero, so that its errors are no surprise. */
  #isStopped({ stack, app }: RouteRecord): boolean {
    const containers = this.#deps.view.containersOf(stack, app);
    if (containers.length > 0) return containers.every(({ wanted }) => wanted === 'stopped');
    return readApp(this.#deps.catalog, stack, app)?.deployments.every(({ replicas }) => replicas === 0) ?? true;
  }

  /** The result is published after the next poll. */
  async #lookUpPorts(nowMs: number): Promise<void> {
    const due = [...this.#tracked.values()].filter(
      ({ history, lookedUpMs = Number.NEGATIVE_INFINITY }) =>
        history.intervals.at(-1)?.failures.refused && nowMs - lookedUpMs >= LOOKUP_EVERY_MS,
    );
    if (due.length === 0) return;
    for (const each of due) each.lookedUpMs = nowMs;
    const found = await this.#deps.ports.ofApps(due.map(({ route }) => appKeyOf(route)));
    for (const each of due) each.listening = found.get(appKeyOf(each.route));
  }
}
