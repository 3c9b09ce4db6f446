import type { Digest } from '../../../../protocol/digest.ts';
import type { BackupOrigin } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { StoredArchive } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { BlobClaim } from '../../../../protocol/schemas/images/image.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { teamRecords } from '../../../foundation/access/records.ts';
import { stackAt } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { hiddenBlobRecords } from '../../../images/blobs/records.ts';
import { backupRecords, meshBackupRecords, seedRecords, walPieceRecords } from '../records.ts';
import { archivesIn, archivesOf, storedBytesOf } from './archives-of.ts';

/** The record of a backup can reach a host later than the end of its operation. */
const AFTER_OPERATION_MS = 5 * 60_000;
/** An upload has no operation. */
const UPLOAD_MS = 6 * 3_600_000;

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
    .list(backupRecords.prefix())
    .filter(({ value }) => !value.isDefault && !value.isOfMeshBackup && teams.has(teamOf(view, value)));
  return storedBytesOf(counted.flatMap(({ value }) => archivesOf(value)));
}

function expiryMsOf(view: CatalogView, { operationId, at }: BlobClaim): number {
  if (operationId === undefined) return Date.parse(at) + AFTER_OPERATION_MS;
  const operation = readOperation(view, operationId);
  if (operation === undefined) return Date.parse(at) + UPLOAD_MS;
  return operation.finishedAt === undefined ? Infinity : Date.parse(operation.finishedAt) + AFTER_OPERATION_MS;
}

/** Returns the archives that a record or a claim keeps. With `hasClaims`, the result also depends on time and on operations. */
export function keptArchives(view: CatalogView, nowMs: number) {
  const archives = new Map<Digest, KeptArchive>();
  const keep = (
    all: readonly Pick<StoredArchive, 'digest' | 'storedBytes'>[],
    owner: Omit<KeptArchive, 'storedBytes'>,
  ) => {
    for (const { digest, storedBytes } of all) archives.set(digest, { storedBytes, ...owner });
  };
  const ofStack = (stack?: string, isBudgeted = false) => ({
    team: stack && ownerOf(view, 'stack', stack),
    isOfStack: stack !== undefined,
    isBudgeted,
  });
  for (const { value } of view.list(seedRecords.prefix())) keep([value.archive], ofStack(value.stack));
  for (const { value } of view.list(meshBackupRecords.prefix())) keep(archivesOf(value), ofStack());
  for (const { value } of view.list(backupRecords.prefix()))
    keep(archivesOf(value), { team: teamOf(view, value), isOfStack: true, isBudgeted: value.isDefault === true });
  for (const { value } of view.list(walPieceRecords.prefix()))
    keep(archivesIn([value.data]), { team: teamOf(view, value), isOfStack: true, isBudgeted: true });
  const recorded = archives.size;
  for (const { digest, claim } of view.list(hiddenBlobRecords.prefix()).map(({ value }) => value))
    if (claim && !archives.has(digest) && nowMs < expiryMsOf(view, claim))
      keep([{ digest, storedBytes: claim.sizeBytes }], ofStack(claim.stack, claim.isBudgeted));
  return { archives, hasClaims: archives.size > recorded };
}
