import { isDown } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { isCopyName, RELEASE_COMMAND_SUFFIX } from '../../../protocol/stacks/internal-names.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { ownerRecords } from '../../foundation/access/records.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { ifReadable, mapReadable } from '../../foundation/catalog/core/reading.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { type Controller, type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { namesByTeam } from './core/admission.ts';
import { hostCosts } from './core/host-costs.ts';
import { storageAndBuildSpans } from './core/resource-usage.ts';
import { addUsage, expiredUsage, type Span } from './core/usage-days.ts';
import type { ImageStorage } from './image-storage.ts';
import { usageRecords } from './records.ts';

const STEWARD_KEY = 'usage';
const MiB = 1024 ** 2;
const WRITE_MS = 5 * 60_000;
/** Applies after a container has started or ended, because a successor cannot see a container that is gone. */
const WRITE_AFTER_CHANGE_MS = 60_000;
/** A running container counts back to its start, by at most this much. That covers what a lost steward had not written. */
const BACKFILL_MS = 15 * 60_000;

/** A worker can report new start times at will. */
const SPANS_PER_HOST_MAX = 8 * limits.containersPerHost;

export interface UsageRecorderDeps extends Pick<HostsServices, 'view' | 'hostChanges' | 'controllers'> {
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'changeRows'>;
  readonly imageStorage: ImageStorage;
  readonly clock: Clock;
  readonly log: Log;
}

/** A release command counts for its app. A drill counts for the team, without a row of its own. */
function withShownApp(span: Span): Span {
  const { app = '', ...ofTeam } = span;
  if (isCopyName(app.split('/')[0] ?? '')) return ofTeam;
  return app.endsWith(RELEASE_COMMAND_SUFFIX) ? { ...span, app: app.slice(0, -RELEASE_COMMAND_SUFFIX.length) } : span;
}

/** Records the usage of all teams from the host records. Only one member, the steward of `usage`, does so at a time. */
export class UsageRecorder {
  readonly #deps: UsageRecorderDeps;
  readonly #writer: Controller;
  /** By host, and then by container and start time, oldest first. The span of a running container has no end. */
  readonly #spans = new Map<string, Map<string, Span>>();
  /** On the monotonic clock. Undefined while another member is the steward. */
  #writtenAtMs: number | undefined;
  #hasChanged = false;

  constructor(deps: UsageRecorderDeps) {
    this.#deps = deps;
    const { catalog, view, hostChanges, controllers } = deps;
    const onSteward = { stewardKey: () => STEWARD_KEY, requires: ['synced'] } as const;
    controllers.define({
      ...onSteward,
      name: 'team-usage-spans',
      watches: [
        watch(hostChanges.record, ({ hostId }) => [hostId]),
        watch(hostChanges.status, (hostId) => [hostId]),
        watchRecords(catalog, [ownerRecords]),
      ],
      keys: () => [...view.hostIds(), ...this.#spans.keys()],
      debounceMs: 250,
      reconcile: (hostId) => this.#updateSpans(hostId as HostId),
      forget: (hostId) => this.#spans.delete(hostId),
    });
    this.#writer = controllers.define({
      ...onSteward,
      name: 'team-usage',
      reconcile: () => this.#write(),
      forget: () => {
        this.#writtenAtMs = undefined;
      },
    });
  }

  async #write(): Promise<Result> {
    const { clock, catalog, steward, log } = this.#deps;
    const nowMs = clock.nowMs();
    const monotonicMs = clock.monotonicMs();
    this.#writtenAtMs ??= monotonicMs;
    const elapsedMs = monotonicMs - this.#writtenAtMs;
    const requeueAfterMs = (this.#hasChanged ? WRITE_AFTER_CHANGE_MS : WRITE_MS) - elapsedMs;
    if (requeueAfterMs > 0) return { requeueAfterMs };
    const spans = await this.#storageSpans(nowMs - elapsedMs, nowMs);
    for (const span of this.#allSpans()) spans.push({ ...span, fromMs: Math.max(span.fromMs, nowMs - BACKFILL_MS) });
    await steward.changeRows(STEWARD_KEY, () => {
      const { writes, refused } = addUsage(catalogViewOf(catalog), spans.map(withShownApp), nowMs);
      for (const { team, app, rates } of refused)
        log.warn({ team, app, rates }, 'cannot record an impossible amount of usage');
      return [...writes, ...expiredUsage(catalog.keys(usageRecords.prefix()))];
    });
    this.#writtenAtMs = monotonicMs;
    // A span may have ended during the write.
    this.#hasChanged = this.#allSpans().some(({ toMs }) => toMs > nowMs && toMs < Infinity);
    return { requeueAfterMs: WRITE_MS };
  }

  #allSpans(): Span[] {
    return [...this.#spans.values()].flatMap((ofHost) => [...ofHost.values()]);
  }

  #updateSpans(hostId: HostId): void {
    const { catalog, view, clock } = this.#deps;
    const host = view.host(hostId);
    const nowMs = clock.nowMs();
    const before = this.#spans.get(hostId);
    const spans = new Map<string, Span>();
    for (const [key, span] of before ?? [])
      if (span.toMs >= nowMs - BACKFILL_MS) spans.set(key, { ...span, toMs: Math.min(span.toMs, nowMs) });
    const record = host && !isDown(host.status) ? host.record : undefined;
    const running = record?.containers.filter(({ phase }) => phase === 'running' || phase === 'paused') ?? [];
    const costOf = record && host?.pricePerHour !== undefined && hostCosts(host.pricePerHour, record.capacity, running);
    const lastRuns = new Map([...spans].map(([key, span]) => [key.split(' ')[0], { ...span, key }]));
    for (const container of running) {
      const { id, stack, app, startedAt = '' } = container;
      const team = ifReadable(() => ownerOf(catalogViewOf(catalog), 'stack', stack), undefined);
      if (team === undefined) continue;
      const rates: Span['rates'] = [
        (container.memoryLimitBytes ?? container.memoryBytes) / MiB,
        container.cpuLimitMilli || container.cpuMilli,
        costOf ? costOf(container) : 0,
      ];
      const key = `${id} ${startedAt}`;
      const last = lastRuns.get(id);
      // Two runs of a container never overlap, whatever start times a worker reports.
      const fromMs = last?.key === key ? last.fromMs : Math.max(Date.parse(startedAt) || nowMs, last?.toMs ?? 0);
      spans.delete(key);
      spans.set(key, {
        team,
        app: `${stack}/${app}`,
        rates,
        isPriced: Boolean(costOf),
        fromMs,
        toMs: Infinity,
      });
    }
    dropOldest(spans, SPANS_PER_HOST_MAX);
    if (spans.size === 0) this.#spans.delete(hostId);
    else this.#spans.set(hostId, spans);
    if (spans.entries().every(([key, { toMs }]) => toMs === before?.get(key)?.toMs)) return;
    this.#hasChanged = true;
    this.#writer.wake();
  }

  async #storageSpans(fromMs: number, toMs: number): Promise<Span[]> {
    const records = catalogViewOf(this.#deps.catalog);
    const spans = mapReadable(namesByTeam(records, 'stack'), ([team, stacks]) =>
      storageAndBuildSpans(records, stacks, { team, fromMs, toMs }),
    );
    for (const [team, namespaces] of namesByTeam(records, 'namespace')) {
      const sizeBytes = await this.#deps.imageStorage(namespaces);
      if (sizeBytes > 0) spans.push({ team, rates: [0, 0, sizeBytes / MiB], fromMs, toMs });
    }
    return spans;
  }
}
