import type { Backup } from '../../../protocol/schemas/data/backups/backup.ts';
import type { BackupViewer } from './core/list-backups.ts';

export interface BackupsApi {
  readonly backups: {
    /** Lists the backups that someone may see. */
    list(filter: { readonly stack?: string; readonly id?: string }, viewer: BackupViewer): Backup[];
  };
}
