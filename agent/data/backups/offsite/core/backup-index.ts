import { msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { BackupManifest } from '../../../../../protocol/schemas/data/backup-manifest.ts';
import {
  type Backup,
  type BackupPage,
  type BackupRecord,
  backupLimits,
} from '../../../../../protocol/schemas/data/offsite-backup.ts';
import type { CatalogView, Write } from '../../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../../foundation/lib/core/order.ts';
import { isProven } from '../../drills/core/history.ts';
import { backupRecords, pageRecords } from '../records.ts';
import { hasSameOwner } from './owners.ts';

/** A backup as the catalog lists it. */
export type IndexedBackup = BackupRecord & BackupPage;

export const sumOf = <T>(items: readonly T[], pick: (item: T) => number): number =>
  items.reduce((sum, item) => sum + pick(item), 0);

/** Returns the writes that list a backup. Its own record is last, so that it never appears without its pages. */
export function indexWrites(view: CatalogView, target: string, snapshotId: string, manifest: BackupManifest): Write[] {
  const { id, meshId, startedAt, finishedAt, catalog, images, volumes, hostPaths, leftOut, failed } = manifest;
  const lists = {
    stacks: manifest.stacks ?? [],
    volumes,
    hostPaths,
    leftOut,
    failed,
    bundleIds: images.map((bundle) => bundle.snapshotId),
  };
  const size = backupLimits.page;
  const length = Math.ceil(Math.max(...Object.values(lists).map((list) => list.length)) / size);
  const pages = Array.from({ length }, (_, page) => ({
    key: pageRecords.key(target, id, page),
    value: Object.fromEntries(
      Object.entries(lists).map(([name, list]) => [name, list.slice(page * size, (page + 1) * size)]),
    ),
  }));
  const surplus = view
    .list(pageRecords.prefix(target, id))
    .filter(({ key }) => !pages.some((page) => page.key === key));
  const imageBytes = sumOf(
    images.flatMap(({ blobs }) => blobs),
    ({ sizeBytes }) => sizeBytes,
  );
  const record: BackupRecord = {
    id,
    target,
    meshId,
    startedAt,
    finishedAt,
    snapshotId,
    catalogBytes: catalog.sizeBytes,
    imageBytes,
  };
  return [
    ...surplus.map(({ key }) => ({ key, value: undefined })),
    ...pages,
    { key: backupRecords.key(target, id), value: record },
  ];
}

export const unindexWrites = (view: CatalogView, { target, id }: BackupRecord): Write[] =>
  [backupRecords.key(target, id), ...view.list(pageRecords.prefix(target, id)).map(({ key }) => key)].map((key) => ({
    key,
    value: undefined,
  }));

/** Lists the backups of one target, or of all, newest first. */
export const backupRecordsOf = (view: CatalogView, target?: string): BackupRecord[] =>
  view
    .list(target === undefined ? backupRecords.prefix() : backupRecords.prefix(target))
    .map(({ value }) => value)
    .sort((a, b) => compareText(b.id, a.id));

export function withPages(view: CatalogView, record: BackupRecord): IndexedBackup {
  const pages = view.list(pageRecords.prefix(record.target, record.id)).map(({ value }) => value);
  return {
    ...record,
    stacks: pages.flatMap((page) => page.stacks),
    volumes: pages.flatMap((page) => page.volumes),
    hostPaths: pages.flatMap((page) => page.hostPaths),
    leftOut: pages.flatMap((page) => page.leftOut),
    failed: pages.flatMap((page) => page.failed),
    bundleIds: pages.flatMap((page) => page.bundleIds),
  };
}

/**
 * Describes a backup for the API.
 *
 * @param mayRead is absent for a mesh admin. Others see the stacks that they may read, if the owner is still the same
 * @returns undefined if it has nothing that they may see
 */
export function describeBackup(
  view: CatalogView,
  record: BackupRecord,
  meshId: string,
  mayRead?: (stack: string) => boolean,
): Backup | undefined {
  const all = withPages(view, record);
  const isShown = (entry: Pick<IndexedBackup['failed'][number], 'stack' | 'owner'>) =>
    mayRead === undefined ||
    (entry.stack !== undefined && mayRead(entry.stack) && hasSameOwner(view, { ...entry, stack: entry.stack }));
  const [volumes, failed] = [all.volumes.filter(isShown), all.failed.filter(isShown)];
  const stacks = all.stacks.filter(isShown).map(({ stack }) => stack);
  if (mayRead !== undefined && stacks.length + volumes.length + failed.length === 0) return undefined;
  const { id, target, startedAt, finishedAt, imageBytes, catalogBytes } = record;
  const hostPaths = mayRead ? [] : all.hostPaths;
  const stored = [...volumes, ...hostPaths];
  return {
    id,
    target,
    meshId: record.meshId,
    startedAt,
    finishedAt,
    state: failed.length > 0 ? 'partial' : 'complete',
    isOfOtherMesh: record.meshId !== meshId,
    provenStacks: stacks.filter((stack) => isProven(view, stack, id)),
    volumeCount: volumes.length,
    sizeBytes: sumOf(stored, (each) => each.sizeBytes) + (mayRead ? 0 : imageBytes + catalogBytes),
    addedBytes: sumOf(stored, (each) => each.addedBytes),
    ...(mayRead === undefined && { imageBytes }),
    stacks,
    volumes,
    hostPaths,
    leftOut: mayRead ? [] : all.leftOut,
    // restic's errors name the target's address and the hosts.
    failed: mayRead
      ? failed.map(({ kind, stack, name }) => ({
          kind,
          ...(stack && { stack }),
          name,
          ...toDetail(msg('offsite.ask-admin')),
        }))
      : failed,
  };
}
