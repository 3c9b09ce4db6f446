import type { Digest } from '../../../../protocol/digest.ts';
import type { BackupOrigin } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { FileListRef } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { BlobClaim } from '../../../../protocol/schemas/images/image.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { teamRecords } from '../../../foundation/access/records.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import { stackAt } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { hiddenBlobRecords } from '../../../images/blobs/records.ts';
import { backupRecords, meshBackupRecords, seedRecords, walPieceRecords } from '../records.ts';
import { archivesIn, blobsOfBackup, distinctBytesOf, fileListsIn, type StoredBlob } from './archives-of.ts';
import { blobsOfFiles, type FileList, fileLists, filesOf } from './file-lists.ts';

/** The record of a backup can reach a host later than the end of its operation. */
const AFTER_OPERATION_MS = 5 * 60_000;
/** An upload has no operation. */
const UPLOAD_MS = 6 * 3_600_000;
/** The files of a backup that has failed wait this long for the next attempt. */
const RESUME_MS = 24 * 3_600_000;
/** How long the size of a backup predicts that of the next. A refusal that rests on it ends then. */
export const PREDICTION_MS = 7 * 24 * 3_600_000;

export interface KeptArchive {
  readonly storedBytes: number;
  readonly team: string | undefined;
  /** False for the catalog, which every member has anyway. */
  readonly isOfStack: boolean;
  readonly isBudgeted: boolean;
}

/** A backup follows the transfers of its stack, and stays with its team when the stack is removed. */
function teamOf(view: CatalogView, { stack, stackCreatedAt, owner }: BackupOrigin): string | undefined {
  if (stackCreatedAt !== undefined && stackAt(view, stack)?.createdAt === stackCreatedAt)
    return ownerOf(view, 'stack', stack);
  return owner && view.get(teamRecords.key(owner.team))?.createdAt === owner.createdAt ? owner.team : undefined;
}

/** Returns the size of the backups that count toward the quota of the team of these stacks, including those of its removed stacks. */
export function quotaBytesOf(view: CatalogView, stacks: readonly string[]): number {
  const teams = new Set(stacks.map((stack) => ownerOf(view, 'stack', stack)));
  const counted = view
    .listReadable(backupRecords.prefix())
    .filter(({ value }) => !value.isDefault && !value.isOfMeshBackup)
    .filter(({ value }) => ifReadable(() => teams.has(teamOf(view, value)), false));
  return distinctBytesOf(counted.flatMap(({ value }) => blobsOfBackup(view, value)));
}

function expiryMsOf(view: CatalogView, { operationId, at }: Pick<BlobClaim, 'operationId' | 'at'>): number {
  if (operationId === undefined) return Date.parse(at) + AFTER_OPERATION_MS;
  const operation = readOperation(view, operationId);
  if (operation === undefined) return Date.parse(at) + UPLOAD_MS;
  return operation.finishedAt === undefined ? Infinity : Date.parse(operation.finishedAt) + AFTER_OPERATION_MS;
}

/** Returns the file lists that backups refer to. */
export const recordedLists = (view: CatalogView): FileListRef[] =>
  fileListsIn(view.list(backupRecords.prefix()).flatMap(({ value }) => value.volumes));

/**
 * Returns the file lists that no backup refers to, each with the time from which it may be deleted. It stays while its operation runs.
 * The latest list of a series stays for another day, so that the next backup sends only what that one lacks.
 */
export function unrecordedLists(view: CatalogView): { list: FileList; untilMs: number }[] {
  const recorded = new Set(recordedLists(view).map(({ id }) => id));
  const all = fileLists(view);
  const latest = new Map(all.map((list) => [list.series, list]));
  return all
    .filter(({ id }) => !recorded.has(id))
    .map((list) => ({
      list,
      untilMs: expiryMsOf(view, list.claim) + (latest.get(list.series) === list ? keptMsOf(list) : 0),
    }));
}

const keptMsOf = ({ shortage }: FileList): number => (shortage ? PREDICTION_MS : RESUME_MS);

/** Returns the lists of interrupted backups that stay only so that the next backup can continue from them. */
export const leftoverLists = (view: CatalogView, nowMs: number): FileList[] =>
  unrecordedLists(view).flatMap(({ list }) => (!list.shortage && expiryMsOf(view, list.claim) <= nowMs ? list : []));

/** Returns the blobs that a record or a claim keeps. With `hasClaims`, the result also depends on time and on operations. */
export function keptArchives(view: CatalogView, nowMs: number) {
  const archives = new Map<Digest, KeptArchive>();
  // A blob that a default backup shares with a manual one counts toward the budget, in whichever order they were taken.
  const keep = (all: readonly StoredBlob[], owner: Omit<KeptArchive, 'storedBytes'>) => {
    for (const { digest, storedBytes } of all)
      if (!archives.get(digest)?.isBudgeted) archives.set(digest, { storedBytes, ...owner });
  };
  const ofStack = (stack?: string, isBudgeted = false) => ({
    team: stack && ownerOf(view, 'stack', stack),
    isOfStack: stack !== undefined,
    isBudgeted,
  });
  for (const { value } of view.list(seedRecords.prefix())) keep([value.archive], ofStack(value.stack));
  for (const { value } of view.list(meshBackupRecords.prefix())) keep(blobsOfBackup(view, value), ofStack());
  for (const { value } of view.list(backupRecords.prefix()))
    keep(blobsOfBackup(view, value), {
      team: teamOf(view, value),
      isOfStack: true,
      isBudgeted: value.isDefault === true,
    });
  for (const { value } of view.list(walPieceRecords.prefix()))
    keep(archivesIn([value.data]), { team: teamOf(view, value), isOfStack: true, isBudgeted: true });
  const recorded = archives.size;
  for (const { digest, claim } of view.list(hiddenBlobRecords.prefix()).map(({ value }) => value))
    if (claim && !archives.has(digest) && nowMs < expiryMsOf(view, claim))
      keep([{ digest, storedBytes: claim.sizeBytes }], ofStack(claim.stack, claim.isBudgeted));
  const hasClaims = archives.size > recorded;
  // Even an expired list keeps its blobs until it is deleted, because a member that is cut off may have recorded its backup.
  for (const { list } of unrecordedLists(view))
    keep(blobsOfFiles(filesOf(list)), ofStack(list.claim.stack, list.claim.isBudgeted));
  return { archives, hasClaims };
}
