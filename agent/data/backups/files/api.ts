import type { BackupFolder } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { Place } from '../places/place.ts';

export interface FileRequest {
  readonly backup: string;
  readonly stack: string;
  readonly volume: string;
  readonly path?: string;
  readonly place?: string;
}

/** Each request counts toward a limit until its signal aborts. */
export interface BackupFilesApi {
  readonly backupFiles: {
    list(request: FileRequest, actor: Actor, signal: AbortSignal): Promise<BackupFolder>;
    read(request: FileRequest, actor: Actor, signal: AbortSignal): ReturnType<Place['read']>;
  };
}
