import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { VolumeBackup } from '../../../../protocol/schemas/data/backup-source.ts';
import type { RestoreReport } from '../../../../protocol/schemas/data/offsite-restore.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';

/** Selects backups of one volume, which need not exist any more. */
export interface BackupQuery {
  readonly stack: string;
  readonly volume: string;
  readonly target?: string | undefined;
  /** The id of one backup, which may be of any mesh. Without it, only this mesh and those that it was restored from count. */
  readonly backup?: string | undefined;
}

export interface OffsiteRestoreApi {
  readonly offsiteRestore: {
    /** Lists the newest backups of a volume that the actor may see, newest first. @throws ShoalError the errors of `Restic` */
    backupsOf(query: BackupQuery, limit: number, actor: Actor, signal: AbortSignal): Promise<VolumeBackup[]>;
    /** Finds the backup with which the actor may fill a volume of `stack`. @throws ShoalError not-found, forbidden */
    sourceOf(
      query: BackupQuery,
      stack: string,
      actor: Actor,
      signal: AbortSignal,
    ): Promise<Pick<CommandOf<'volume.restore-backup'>, 'source' | 'settings'>>;
    /** @throws ShoalError not-found unless the mesh was restored from an off-site backup */
    report(signal: AbortSignal): Promise<RestoreReport>;
  };
}
