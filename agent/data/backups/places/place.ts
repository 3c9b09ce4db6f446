import type { BackupFile, BackupRecord, MeshBackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { DataRef, StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import type { DataHost } from '../../../storage/volumes/data-host.ts';
import type { FrozenVolume, VolumeRef } from '../../../storage/volumes/point-in-time.ts';
import type { NextBackup } from './core/predict-size.ts';

type Bytes = AsyncIterable<Uint8Array>;

/** What a place stores. */
export type Content =
  /** With `isLive`, apps write to it while it is read. */
  | { readonly volume: FrozenVolume; readonly host: DataHost; readonly isLive?: boolean }
  /** The files of a volume as an untrusted tar archive, which is stored as it is. `sizeBytes` is their disk space, if that is known. */
  | { readonly tar: Bytes; readonly volume: VolumeRef & { readonly sizeBytes?: number } }
  /** A path of this host. Only a target takes it. */
  | { readonly hostPath: string }
  /** One file of the backup itself, such as its definition. */
  | { readonly path: string; readonly chunks: Bytes };

export interface Transfer {
  readonly signal: AbortSignal;
  readonly onProgress?: (bytes: number) => void;
}

export interface PutOptions extends Transfer {
  readonly backupId: string;
  /** No operation keeps the content, so a record must refer to it within minutes. */
  readonly isWithoutOperation?: boolean;
  /**
   * No record will refer to this snapshot in the mesh. It makes the next `put` of the volume with this `backupId` short, which must be
   * in place and without writers: that stores only what has changed, and on a member reads only the changed files.
   */
  readonly isPreparation?: boolean;
  /** Its quota applies, and the copies stay on the hosts that it may use. */
  readonly stack?: string;
  /** The stack of the backup, if the content is a database of another stack. Only the backups of one stack share data. */
  readonly backupStack?: string | undefined;
  /** The mesh sets it for itself, to record which volume had no room. */
  readonly volumeName?: string;
  /** The disk budget of default backups applies. */
  readonly isDefault?: boolean;
  /** The team's quota does not apply. */
  readonly isOfMeshBackup?: boolean;
  /** The quota that the backup may reuse, because older backups expire when it is recorded. */
  readonly freedBytes?: number;
}

export type PutOwner = Pick<PutOptions, 'stack' | 'isDefault' | 'isOfMeshBackup' | 'freedBytes'>;

/** Where backups are kept: the mesh's blob store, or a restic repository. All errors are ShoalErrors. */
export interface Place {
  /** Stores content durably. It stays while the operation of its backup runs, and then while a record refers to it. */
  put(content: Content, options: PutOptions): Promise<StoredData>;
  /** Writes a stored volume to an empty Docker volume, and syncs it to disk. */
  fill(ref: DataRef, to: { readonly host: DataHost; readonly dockerName: string }, transfer: Transfer): Promise<void>;
  /** Streams a stored file, or a stored volume as a tar archive. It throws unless it is complete. */
  open(ref: DataRef, signal: AbortSignal): Bytes;
  /** Lists a folder of a stored volume, or one file. It follows no link, and may repeat a name. `path` is a result of `plainPath`. */
  list(ref: DataRef, path: string, signal: AbortSignal): AsyncIterable<BackupFile>;
  /** Streams a file of a stored volume, or a folder other than the root as a tar archive. It follows no link. */
  read(
    ref: DataRef,
    path: string,
    signal: AbortSignal,
  ): Promise<{ readonly isFolder: boolean; readonly chunks: Bytes }>;
}

/** The service `places`. */
export interface Places {
  /** @throws ShoalError not-found */
  get(name: string): Place;
  /** Returns the names of the hosts that are assigned to keep a backup in the mesh. */
  holdersOf(record: BackupRecord | MeshBackupRecord): string[];
  /** Estimates whether the next backup of volumes fits in the mesh, before apps are paused. @throws ShoalError disk-full, quota-exceeded */
  checkRoom(owner: PutOwner, next: NextBackup): Promise<void>;
  /** Calls `use` for each place that has the data, the mesh first, until it succeeds. @throws the errors of all places */
  firstOf<T>(data: Pick<StoredData, 'refs'>, use: (place: Place, ref: DataRef) => Promise<T>): Promise<T>;
}
