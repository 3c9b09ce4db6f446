import { ShoalError } from '../../../../protocol/errors.ts';
import type { MeshId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BackupTargetRecord, Repository } from '../../../../protocol/schemas/data/backup-target.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';

import type { VolumesModuleDeps, VolumesServices } from '../../../storage/volumes/index.ts';
import type { ExportDeps } from '../export-backup.ts';
import { BACKUPS_STEWARD_KEY, targetRecords } from './records.ts';
import type { Restic } from './restic.ts';
import { repositoryOf } from './target-keys.ts';

/** So many records of a backup fit in one message. */
const WRITES_MAX = 8;

export interface OffsiteAdapters {
  readonly restic: Restic;
}

export type OffsiteModuleDeps = OffsiteAdapters &
  ExportDeps &
  VolumesModuleDeps &
  VolumesServices & { readonly meshId: MeshId };

export type OffsiteDeps = OffsiteModuleDeps & { readonly records: CatalogView };

/** Returns a target and its decrypted keys. @throws ShoalError not-found */
export function openTarget(
  { records, cipher }: OffsiteDeps,
  name: string,
): { target: BackupTargetRecord; repository: Repository } {
  const target = records.get(targetRecords.key({ name }));
  if (target === undefined) throw new ShoalError('not-found', msg('offsite.no-target', { name }));
  return { target, repository: repositoryOf(cipher, target) };
}

/** Stores the steward's writes in order, a few at a time. */
export async function storeInOrder({ steward }: OffsiteDeps, writes: readonly Write[]): Promise<void> {
  for (let start = 0; start < writes.length; start += WRITES_MAX)
    await steward.change(BACKUPS_STEWARD_KEY, () => writes.slice(start, start + WRITES_MAX));
}
