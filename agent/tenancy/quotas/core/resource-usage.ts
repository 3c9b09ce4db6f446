import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { buildRecords } from '../../../stacks/builds/records.ts';
import { restoreTargetOf } from '../../../storage/snapshots/core/members.ts';
import { snapshotRecords } from '../../../storage/snapshots/records.ts';
import { currentCopy, runningOperationOf } from '../../../storage/volumes/core/copies.ts';
import { baseName, volumeNameOf, workloadsOf } from '../../../storage/volumes/core/mounts.ts';
import { volumeRestore } from '../../../storage/volumes/core/operations.ts';
import { standbyBytes } from '../../../storage/volumes/core/standby-copies.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { appRecords, runRecords } from '../../../workloads/apps/records.ts';
import type { Span } from './usage-days.ts';

const sum = (amounts: readonly number[]): number => amounts.reduce((total, amount) => total + amount, 0);

/** A host creates a volume when its first container starts, which is too late for a refusal. It counts from the deploy on. */
function volumeCount(view: CatalogView, stack: string): number {
  const existing = view.list(volumeRecords.prefix(stack)).map(({ value }) => value.name);
  const wanted = workloadsOf(view, stack).flatMap(({ app, mounts, cluster, replicas }) =>
    mounts.flatMap((mount) => {
      const count = mount.sharing === 'per-replica' ? Math.max(1, replicas) : 1;
      // The volumes of a global app are named after its hosts, so only their number is known.
      const known = app.mode === 'global' ? existing.filter((name) => baseName(name) === mount.name).length : 0;
      return Array.from({ length: count - known }, (_, replica) => volumeNameOf(mount, cluster, replica));
    }),
  );
  return new Set([...existing, ...wanted]).size;
}

/** A volume whose first data is being restored counts with the size of the snapshot. */
function sizeOfVolume(view: CatalogView, volume: VolumeRecord): number {
  const { stack, name, nfs } = volume;
  const operation = runningOperationOf(view, volume);
  const id = volumeRestore.is(operation) && nfs === undefined ? operation.input.snapshot?.id : undefined;
  const restored = id === undefined ? undefined : view.get(snapshotRecords.key(stack, id));
  const sizeBytes =
    currentCopy(view, stack, name)?.sizeBytes ?? (restored ?? restoreTargetOf(view, volume))?.sizeBytes ?? 0;
  return sizeBytes + standbyBytes(view, stack, name, sizeBytes);
}

const measures = {
  volumes: volumeCount,
  volumeBytes: (view, stack) =>
    sum(view.list(volumeRecords.prefix(stack)).map(({ value }) => sizeOfVolume(view, value))),
  snapshotBytes: (view, stack) => sum(view.list(snapshotRecords.prefix(stack)).map(({ value }) => value.storedBytes)),
  builds: (view, stack) =>
    view.list(buildRecords.prefix(stack)).filter(({ value }) => value.state === 'running').length,
} satisfies Record<string, (view: CatalogView, stack: string) => number>;

/** A storage or build resource that a quota can limit. */
export type QuotaResource = keyof typeof measures;
export const quotaResources = Object.keys(measures) as readonly QuotaResource[];

export const usedBy = (view: CatalogView, stacks: readonly string[], field: QuotaResource): number =>
  sum(stacks.map((stack) => measures[field](view, stack)));

export const resourceUsage = (view: CatalogView, stacks: readonly string[]) =>
  Object.fromEntries(quotaResources.map((field) => [field, usedBy(view, stacks, field)])) as Record<
    QuotaResource,
    number
  >;

/** Returns the stacks whose resource usage a batch of writes may increase. */
export function stacksWrittenBy(writes: readonly Write[]): ReadonlySet<string> {
  const kinds = [appRecords, runRecords, volumeRecords, snapshotRecords, buildRecords];
  return new Set(
    writes.flatMap(({ key, value }) =>
      value !== undefined && 'stack' in value && kinds.some((kind) => kind.owns(key)) ? String(value.stack) : [],
    ),
  );
}

/** Returns what a team's stacks have stored and built during a period. A build counts with its last attempt. */
export function storageAndBuildSpans(
  view: CatalogView,
  stacks: readonly string[],
  period: Pick<Span, 'team' | 'fromMs' | 'toMs'>,
): Span[] {
  const mibOf = (field: QuotaResource) => usedBy(view, stacks, field) / 1024 ** 2;
  const stored: Span = { ...period, isStorageOrBuild: true, rates: [mibOf('volumeBytes'), mibOf('snapshotBytes'), 0] };
  const builds = stacks
    .flatMap((stack) => view.list(buildRecords.prefix(stack)))
    .flatMap(({ value: { state, attempts, finishedAt } }): Span[] => {
      const attempt = attempts.at(-1);
      if (attempt === undefined || state === 'queued') return [];
      const fromMs = Math.max(period.fromMs, Date.parse(attempt.startedAt));
      const toMs = finishedAt === undefined ? period.toMs : Date.parse(finishedAt);
      return fromMs < toMs ? [{ ...stored, rates: [0, 0, 1], fromMs, toMs }] : [];
    });
  return stored.rates.some((rate) => rate > 0) ? [stored, ...builds] : builds;
}
