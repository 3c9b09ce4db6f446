import type { BackupOptions, RestoreStatus } from '../../../protocol/schemas/data/backup.ts';

export interface BackupsApi {
  /** Returns the unencrypted archive, which contains the mesh keys. @throws ShoalError not-ready */
  exportBackup(options: BackupOptions, signal: AbortSignal): AsyncIterable<Uint8Array>;
  restoreStatus(): RestoreStatus;
}
