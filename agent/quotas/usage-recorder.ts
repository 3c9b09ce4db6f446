import type { HostId } from '../../protocol/ids.ts';
import { ownerOf } from '../access/core/access.ts';
import { type Catalog, catalogViewOf } from '../catalog/catalog.ts';
import type { Steward } from '../catalog/steward.ts';
import { isReachable } from '../hosts/core/placed-container.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Clock } from '../lib/clock.ts';
import { namesByTeam } from './core/admission.ts';
import { storageAndBuildSpans } from './core/resource-usage.ts';
import { expiredUsage, type Span, usageWrites } from './core/usage-days.ts';
import type { ImageStorage } from './image-storage.ts';
import { usageRecords } from './records.ts';

const STEWARD_KEY = 'usage';
const MiB = 1024 ** 2;
const WRITE_MS = 5 * 60_000;
/** Applies after a container has started or ended, because a successor cannot see a container that is gone. */
const WRITE_AFTER_CHANGE_MS = 60_000;
/** A running container counts back to its start, by at most this much. That covers what a lost steward had not written. */
const BACKFILL_MS = 15 * 60_000;

export interface UsageRecorderDeps {
  readonly hostId: HostId;
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change'>;
  readonly view: Pick<MeshView, 'stewardOf' | 'containers'>;
  readonly imageStorage: ImageStorage;
  readonly clock: Clock;
  readonly isReady: () => boolean;
}

/** Records the usage of all teams from the host records. Only one member, the steward of `usage`, does so at a time. */
export class UsageRecorder {
  readonly #deps: UsageRecorderDeps;
  /** By container and start time. */
  readonly #spans = new Map<string, Span>();
  /** On the monotonic clock. Undefined while another member is the steward. */
  #writtenAtMs: number | undefined;
  #hasChanged = false;

  constructor(deps: UsageRecorderDeps) {
    this.#deps = deps;
  }

  async step(): Promise<void> {
    const { hostId, view, clock, catalog, steward, isReady } = this.#deps;
    if (view.stewardOf(STEWARD_KEY) !== hostId || !isReady()) {
      this.#spans.clear();
      this.#writtenAtMs = undefined;
      return;
    }
    const [nowMs, monotonicMs] = [clock.nowMs(), clock.monotonicMs()];
    this.#sample(nowMs);
    this.#writtenAtMs ??= monotonicMs;
    const elapsedMs = monotonicMs - this.#writtenAtMs;
    if (elapsedMs < (this.#hasChanged ? WRITE_AFTER_CHANGE_MS : WRITE_MS)) return;
    const spans = [...this.#spans.values(), ...(await this.#storageSpans(nowMs - elapsedMs, nowMs))];
    await steward.change(STEWARD_KEY, () => [
      ...usageWrites(catalogViewOf(catalog), spans, nowMs),
      ...expiredUsage(catalog.keys(usageRecords.prefix())),
    ]);
    this.#writtenAtMs = monotonicMs;
    this.#hasChanged = false;
    for (const [key, { toMs }] of this.#spans) if (toMs !== nowMs) this.#spans.delete(key);
  }

  #sample(nowMs: number): void {
    const records = catalogViewOf(this.#deps.catalog);
    for (const container of this.#deps.view.containers()) {
      const {
        id,
        group,
        app,
        phase,
        startedAt = '',
        memoryBytes,
        memoryLimitBytes = memoryBytes,
        cpuMilli,
      } = container;
      const team = ownerOf(records, 'group', group);
      if (team === undefined || !isReachable(container) || (phase !== 'running' && phase !== 'paused')) continue;
      const key = `${id} ${startedAt}`;
      const fromMs = Math.max(Date.parse(startedAt) || nowMs, nowMs - BACKFILL_MS);
      this.#hasChanged ||= !this.#spans.has(key);
      this.#spans.set(key, {
        team,
        app: `${group}/${app}`,
        rates: [memoryLimitBytes / MiB, cpuMilli, 0],
        fromMs,
        toMs: nowMs,
      });
    }
    for (const [key, { toMs }] of this.#spans) {
      this.#hasChanged ||= toMs !== nowMs;
      // Limits the map while writes keep failing.
      if (toMs < nowMs - BACKFILL_MS) this.#spans.delete(key);
    }
  }

  async #storageSpans(fromMs: number, toMs: number): Promise<Span[]> {
    const records = catalogViewOf(this.#deps.catalog);
    const spans = [...namesByTeam(records, 'group')].flatMap(([team, groups]) =>
      storageAndBuildSpans(records, groups, { team, fromMs, toMs }),
    );
    for (const [team, namespaces] of namesByTeam(records, 'namespace')) {
      const sizeBytes = await this.#deps.imageStorage(namespaces);
      if (sizeBytes > 0) spans.push({ team, rates: [0, 0, sizeBytes / MiB], fromMs, toMs });
    }
    return spans;
  }
}
