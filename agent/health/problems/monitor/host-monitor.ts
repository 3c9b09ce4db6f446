import { Check } from 'typebox/value';
import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import { type AlertReport, alertLimits, HostAlerts } from '../../../../protocol/schemas/health/alert.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { ifReadable, isUnreadableError } from '../../../foundation/catalog/core/reading.ts';
import { describeFailure } from '../../../foundation/hosts/controller-health.ts';
import { fairShare } from '../../../foundation/lib/core/fair-share.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { Store } from '../../../foundation/mesh/store.ts';
import type { ImagesApi } from '../../../images/registry/api.ts';
import type { IngressApi } from '../../../traffic/ingress/api.ts';
import type { IngressServices } from '../../../traffic/ingress/index.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { diskUnits } from '../../../workloads/runtime/core/disk-pressure.ts';
import type { RuntimeAdapters, RuntimeServices } from '../../../workloads/runtime/index.ts';
import { STEWARD_KEY } from '../records.ts';
import { addToHistory, type DiskHistory, diskReadings } from './core/disks.ts';
import { isElevated } from './core/error-rates.ts';
import { type Latches, type Level, latchesOf, nextLatches, type Reading, raisedIn } from './core/latch.ts';
import {
  addCrash,
  type Crashes,
  crashBetween,
  crashReading,
  isForgotten,
  memoryLevelOf,
  memoryReadings,
} from './core/replicas.ts';
import { type ErrorRatesDeps, watchErrorRates } from './watch-error-rates.ts';

const CHECK_MS = 15_000;
const BUCKET_CHECK_MS = 60_000;
const HOST_MEMORY_PERCENT = 90;
const STORE_KEY = 'raised-alerts';

export interface HostMonitorDeps
  extends ErrorRatesDeps,
    Pick<RuntimeAdapters, 'name' | 'machine'>,
    Pick<RuntimeServices, 'localContainers' | 'hostRecordChanged' | 'localDisks'>,
    Pick<IngressServices, 'localErrorRates'> {
  readonly platform: IngressApi & ImagesApi;
  readonly hostId: HostId;
  readonly store: Store;
  readonly log: Log;
  readonly localUsage: () => ReadonlyMap<string, { readonly memoryBytes: number }>;
  readonly hostMemoryUsedBytes: () => number | undefined;
}

/** Raises and ends the alerts of this host and its replicas, and keeps them for the host record. */
export class HostMonitor {
  report: AlertReport | undefined;
  readonly #deps: HostMonitorDeps;
  readonly #routeReadings: () => readonly Reading[];
  readonly #diskHistories = new Map<string, DiskHistory>();
  /** By replica. `#crashed` has those with a crash since the last check. */
  readonly #crashes = new Map<string, Crashes>();
  readonly #crashed = new Set<string>();
  /** Cached until they change, so that an idle host reads nothing from the catalog. */
  readonly #apps = new Map<string, App>();
  #containers = new Map<string, ContainerState>();
  #latches: Latches = new Map();
  #memoryCapacityBytes: number | undefined;
  #bucketDueMs = 0;
  #loadedMs: number | undefined;
  #saved = '[]';

  constructor(deps: HostMonitorDeps) {
    this.#deps = deps;
    const controller = deps.controllers.define({ name: 'alerts', reconcile: () => this.#check() });
    this.#routeReadings = watchErrorRates(deps, () => controller.wake());
    deps.hostChanges.record.on(({ hostId, containers }) => hostId === deps.hostId && this.#countCrashes(containers));
    deps.catalog.onChange((keys) => {
      for (const key of keys) this.#apps.delete(key);
    });
  }

  /** Takes over the alerts of the previous process, so that a restart of the agent does not end them. */
  async load(): Promise<void> {
    const { store, clock } = this.#deps;
    const stored = await store.get(STORE_KEY);
    if (stored === undefined) return;
    this.#saved = new TextDecoder().decode(stored);
    const raised: unknown = JSON.parse(this.#saved);
    if (!Check(HostAlerts, raised) || raised.length === 0) return;
    this.#loadedMs = clock.monotonicMs();
    this.#latches = latchesOf(raised, this.#loadedMs);
    this.report = { raised, routes: [] };
  }

  async #check() {
    const { clock, catalog, name, localErrorRates, hostRecordChanged } = this.#deps;
    // A disk that cannot be read fails this controller, but must not hide the other alerts.
    const [disks] = await Promise.allSettled([this.#readDisks()]);
    const readings = [
      ...(disks.status === 'fulfilled' ? disks.value : []),
      ...(await this.#readHostMemory()),
      ...(await this.#readBucket().catch((error: unknown) => (isUnreadableError(error) ? [] : Promise.reject(error)))),
      ...this.#readControllers(),
      ...this.#readReplicas(name),
      ...this.#routeReadings(),
    ];
    this.#latches = nextLatches(this.#withoutMoved(), readings, clock.monotonicMs());
    // The host's own alerts take their turn apart from those of the mesh admins' apps.
    const teamOf = (stack?: string) =>
      stack && (ifReadable(() => ownerOf(catalogViewOf(catalog), 'stack', stack), undefined) ?? '');
    const raised = fairShare(raisedIn(this.#latches), ({ app }) => teamOf(app?.stack), alertLimits.perHost);
    const failing = localErrorRates().filter((each) => isElevated(each, this.#appOf(each.route)));
    const routes = fairShare(failing, ({ route }) => teamOf(route.stack), alertLimits.routesPerHost);
    const report =
      raised.length + routes.length === 0 ? undefined : { raised, routes: routes.map(({ route }) => route.id) };
    if (JSON.stringify(report) !== JSON.stringify(this.report)) {
      this.report = report;
      hostRecordChanged();
    }
    await this.#save(JSON.stringify(raised));
    if (disks.status === 'rejected') throw disks.reason;
    return { requeueAfterMs: CHECK_MS };
  }

  /** Drops the loaded alerts of replicas that were replaced while this host was away. The first check may not know the containers yet. */
  #withoutMoved(): Latches {
    const { clock, localContainers } = this.#deps;
    if (this.#loadedMs === undefined || clock.monotonicMs() - this.#loadedMs < CHECK_MS) return this.#latches;
    const isHere = (uid: string) => localContainers().some(({ appUid }) => appUid === uid);
    return new Map(
      [...this.#latches].filter(
        ([
          ,
          {
            alert: { app },
            lastSeenMs,
          },
        ]) => lastSeenMs !== this.#loadedMs || !app?.version || isHere(app.uid),
      ),
    );
  }

  async #save(json: string): Promise<void> {
    if (json === this.#saved) return;
    try {
      await this.#deps.store.write([{ type: 'put', key: STORE_KEY, value: new TextEncoder().encode(json) }]);
      this.#saved = json;
    } catch (error) {
      // This is expected while the disk is full. The next check tries again.
      this.#deps.log.debug({ error }, 'cannot store the raised alerts');
    }
  }

  #appOf({ stack, app }: { readonly stack: string; readonly app: string }) {
    const key = appRecords.key(stack, app);
    const known = this.#apps.get(key) ?? ifReadable(() => this.#deps.catalog.get(key)?.value, undefined);
    if (known !== undefined) this.#apps.set(key, known);
    return known;
  }

  async #readDisks(): Promise<Reading[]> {
    const { localDisks, clock, name } = this.#deps;
    return (await localDisks()).flatMap(({ path, total, free }) =>
      diskUnits.flatMap((unit) => {
        if (total[unit] === 0) return [];
        const history = addToHistory(this.#diskHistories.get(unit + path), free[unit], clock.monotonicMs());
        this.#diskHistories.set(unit + path, history);
        return diskReadings({ path, unit, total: total[unit], free: free[unit] }, history, name);
      }),
    );
  }

  async #readHostMemory(): Promise<Reading[]> {
    const { machine, hostMemoryUsedBytes, name: host } = this.#deps;
    // The capacity in the host record may be configured to be lower.
    this.#memoryCapacityBytes ??= (await machine.facts()).memoryCapacityBytes;
    const percent = Math.floor((100 * (hostMemoryUsedBytes() ?? 0)) / this.#memoryCapacityBytes);
    const level = memoryLevelOf(percent, HOST_MEMORY_PERCENT);
    return level ? [hostReading('host.memory', '', level, msg('alerts.host-memory', { host, percent }))] : [];
  }

  /** Only the steward asks the image bucket, because providers charge for requests. */
  async #readBucket(): Promise<Reading[]> {
    const { view, hostId, clock, platform } = this.#deps;
    if (clock.monotonicMs() < this.#bucketDueMs || !view.isSteward(hostId, STEWARD_KEY)) return [];
    this.#bucketDueMs = clock.monotonicMs() + BUCKET_CHECK_MS;
    const { problems } = await platform.imageBucket.status();
    return problems.map(fromDetail).map((message) => hostReading('image.bucket', message.code, 'high', message));
  }

  /** A controller is one alert, however many of its keys fail. */
  #readControllers(): Reading[] {
    const { controllers, name: host } = this.#deps;
    return controllers.queues().flatMap(({ failures }) => {
      const failure = failures.list().find(({ isLasting }) => isLasting);
      if (failure === undefined) return [];
      const { controller, reason } = failure;
      if (reason.code === 'hosts.clock-skewed')
        return hostReading('host.clock', '', 'high', msg('alerts.clock', { host, reason }));
      return hostReading(
        'controller.failing',
        controller,
        'high',
        msg('hosts.controller-failed', describeFailure(failure, host)),
      );
    });
  }

  #readReplicas(host: string): Reading[] {
    const { localContainers, localUsage, clock } = this.#deps;
    const usage = localUsage();
    const readings = localContainers().flatMap((container) =>
      memoryReadings(container, usage.get(container.id)?.memoryBytes ?? 0, this.#appOf(container), host),
    );
    for (const [key, crashes] of this.#crashes) {
      if (this.#crashed.delete(key)) readings.push(crashReading(crashes, this.#appOf(crashes.container), host));
      if (isForgotten(crashes, clock.monotonicMs())) this.#crashes.delete(key);
    }
    return readings;
  }

  #countCrashes(containers: readonly ContainerState[]): void {
    for (const container of containers) {
      const before = this.#containers.get(container.id);
      const reason = before && crashBetween(before, container);
      if (reason === undefined) continue;
      const key = [container.appUid, container.version, container.cluster, container.replica].join(' ');
      this.#crashes.set(key, addCrash(this.#crashes.get(key), container, reason, this.#deps.clock.monotonicMs()));
      this.#crashed.add(key);
    }
    this.#containers = new Map(containers.map((container) => [container.id, container]));
  }
}

const hostReading = (kind: Reading['alert']['kind'], subject: string, level: Level, message: Message): Reading => ({
  level,
  alert: { kind, subject, ...toDetail(message, alertLimits.detailLength) },
});
