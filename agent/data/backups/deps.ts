import { ShoalError } from '../../../protocol/errors.ts';
import type { MeshId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { BackupTargetRecord, Repository } from '../../../protocol/schemas/data/backup-target.ts';
import type { AccessServices } from '../../foundation/access/index.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { type Row, RowsRefusedError } from '../../foundation/catalog/draft-rows.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { MeshKey } from '../../foundation/keys/key-ring.ts';
import type { BlobsServices } from '../../images/blobs/index.ts';
import type { VolumesModuleDeps, VolumesServices } from '../../storage/volumes/index.ts';
import type { DatabasesServices } from '../databases/index.ts';
import type { Places } from './places/place.ts';
import { targetRecords } from './places/records.ts';
import type { Restic } from './places/restic/restic.ts';
import { repositoryOf } from './places/restic/target-keys.ts';
import { BACKUPS_STEWARD_KEY } from './records.ts';

/** So many records of backups fit in one message. */
const WRITES_MAX = 8;

export type BackupsModuleDeps = VolumesModuleDeps &
  VolumesServices &
  HostsServices &
  BlobsServices &
  DatabasesServices &
  AccessServices & {
    readonly places: Places;
    readonly restic: Restic;
    readonly meshId: MeshId;
    readonly disk: { flushed(): Promise<void> };
    readonly rotatedKeys: () => readonly MeshKey[];
  };

export type BackupsDeps = BackupsModuleDeps & { readonly records: CatalogView };

/** Returns a target and its decrypted keys. @throws ShoalError not-found */
export function openTarget(
  { records, cipher }: Pick<BackupsDeps, 'records' | 'cipher'>,
  name: string,
): { target: BackupTargetRecord; repository: Repository } {
  const target = records.get(targetRecords.key({ name }));
  if (target === undefined) throw new ShoalError('not-found', msg('offsite.no-target', { name }));
  return { target, repository: repositoryOf(cipher, target) };
}

/**
 * Stores the writes for each item, in order and a few at a time. They are computed just before they are stored.
 *
 * @throws RowsRefusedError after the other items are stored
 */
export async function storeEach<T>(
  { steward }: BackupsDeps,
  items: readonly T[],
  writesOf: (item: T) => Row,
  stewardKey = BACKUPS_STEWARD_KEY,
): Promise<void> {
  let refused: RowsRefusedError | undefined;
  for (let start = 0; start < items.length; start += WRITES_MAX) {
    try {
      await steward.changeRows(stewardKey, () => items.slice(start, start + WRITES_MAX).map(writesOf));
    } catch (error) {
      if (!(error instanceof RowsRefusedError)) throw error;
      refused ??= error;
    }
  }
  if (refused !== undefined) throw refused;
}
