import type { VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { buildRecords } from '../../../stacks/builds/records.ts';
import { quotaBytesOf } from '../../../storage/archives/core/kept-archives.ts';
import { backupRecords, seedRecords } from '../../../storage/archives/records.ts';
import { currentCopy, restoreTargetOf, runningOperationOf } from '../../../storage/volumes/core/copies.ts';
import { baseName, volumeNameOf, workloadsOf } from '../../../storage/volumes/core/mounts.ts';
import { listOldCopies } from '../../../storage/volumes/core/old-copies.ts';
import { volumeSeed } from '../../../storage/volumes/core/operations.ts';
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

/** A volume that is getting its first data counts with the size of that data. */
function sizeOfVolume(view: CatalogView, volume: VolumeRecord): number {
  const { stack, name } = volume;
  const operation = runningOperationOf(view, volume);
  const seed = volumeSeed.is(operation) ? view.get(seedRecords.key(stack, operation.input.seed)) : undefined;
  const sizeBytes =
    currentCopy(view, stack, name)?.sizeBytes ?? (seed ?? restoreTargetOf(view, volume)?.data)?.sizeBytes ?? 0;
  // A second history does not count, because a failover must not put a team over its quota.
  const kept = listOldCopies(view, stack, name).filter(
    ({ expiresAt, isSecondHistory }) => !expiresAt && !isSecondHistory,
  );
  const keptBytes = kept.reduce((sum, copy) => sum + (copy.sizeBytes ?? 0), 0);
  return sizeBytes + keptBytes + standbyBytes(view, stack, name, sizeBytes);
}

const measures = {
  volumes: volumeCount,
  volumeBytes: (view, stack) =>
    sum(view.list(volumeRecords.prefix(stack)).map(({ value }) => sizeOfVolume(view, value))),
  backupBytes: (view, stack) => sum(view.list(seedRecords.prefix(stack)).map(({ value }) => value.archive.storedBytes)),
  builds: (view, stack) =>
    view.list(buildRecords.prefix(stack)).filter(({ value }) => value.state === 'running').length,
} satisfies Record<string, (view: CatalogView, stack: string) => number>;

/** A storage or build resource that a quota can limit. */
export type QuotaResource = keyof typeof measures;
export const quotaResources = Object.keys(measures) as readonly QuotaResource[];

export const usedBy = (view: CatalogView, stacks: readonly string[], field: QuotaResource): number =>
  sum(stacks.map((stack) => measures[field](view, stack))) + (field === 'backupBytes' ? quotaBytesOf(view, stacks) : 0);

export const resourceUsage = (view: CatalogView, stacks: readonly string[]) =>
  Object.fromEntries(quotaResources.map((field) => [field, usedBy(view, stacks, field)])) as Record<
    QuotaResource,
    number
  >;

/** Returns the stacks whose resource usage a batch of writes may increase. */
export function stacksWrittenBy(writes: readonly Write[]): ReadonlySet<string> {
  const kinds = [appRecords, runRecords, volumeRecords, seedRecords, backupRecords, buildRecords];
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
  const stored: Span = { ...period, isStorageOrBuild: true, rates: [mibOf('volumeBytes'), mibOf('backupBytes'), 0] };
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
