import type { Digest } from '../../../../protocol/digest.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { nameSome } from '../../../foundation/hosts/core/name-some.ts';
import { backupRecords, meshBackupRecords, seedRecords, walPieceRecords } from '../records.ts';
import { archivesIn, blobsOfBackup, type StoredBlob } from './archives-of.ts';

/** A backup, a piece of archived log or a seed. */
interface ArchiveUse {
  readonly code: `archives.last-${'backups' | 'mesh-backups' | 'log' | 'seeds'}`;
  /** The name by which users find it. */
  readonly name: string;
  readonly blobs: readonly StoredBlob[];
}

/** Lists everything that has data in the blob store. */
export function archiveUsesOf(view: CatalogView): ArchiveUse[] {
  const uses: ArchiveUse[] = [];
  for (const { value } of view.list(backupRecords.prefix()))
    uses.push({ code: 'archives.last-backups', name: value.stack, blobs: blobsOfBackup(view, value) });
  for (const { value } of view.list(meshBackupRecords.prefix()))
    uses.push({ code: 'archives.last-mesh-backups', name: value.id, blobs: blobsOfBackup(view, value) });
  for (const { value } of view.list(walPieceRecords.prefix()))
    uses.push({ code: 'archives.last-log', name: `${value.stack}/${value.database}`, blobs: archivesIn([value.data]) });
  for (const { value } of view.list(seedRecords.prefix()))
    uses.push({ code: 'archives.last-seeds', name: value.stack, blobs: [value.archive] });
  return uses;
}

/** Names what needs any of these blobs, in one message for each kind. */
export function describeLastArchives(
  uses: readonly ArchiveUse[],
  digests: ReadonlySet<Digest>,
  advice: Message,
): Message[] {
  const affected = uses.filter(({ blobs }) => blobs.some(({ digest }) => digests.has(digest)));
  return [...Map.groupBy(affected, ({ code }) => code)].map(([code, own]) =>
    msg(code, { names: nameSome(own.map(({ name }) => name)), advice }),
  );
}
