import type { StoredFile } from '../../../protocol/schemas/workloads/file.ts';

/** Identifies a mounted file by content, mode and owner. Its path in the container is not part of its identity. */
export type MountFile = Pick<StoredFile, 'sha256' | 'mode' | 'uid' | 'gid'> & {
  /** Present if the file is mounted as part of a directory: that directory's unique name, and the file's path from there, such as `/a/b`. */
  readonly inDirectory?: { readonly name: string; readonly path: string };
};

export type FileAccess = NonNullable<StoredFile['writable']>;

/** A replica's copy of a writable file. */
export interface FileCopy {
  readonly path: string;
  readonly sizeBytes: number;
  readonly changedAtMs: number;
  readonly access: FileAccess;
}

/** Stores the files on this host that Docker mounts into containers. */
export interface MountFiles {
  /** Returns the file's host path, or undefined if it is missing or its content, mode or owner is wrong. */
  find(file: MountFile): Promise<string | undefined>;
  /**
   * Writes the file atomically, and returns its host path. Containers that have the previous file mounted keep
   * seeing that one.
   *
   * @throws ShoalError not-stored
   */
  put(file: MountFile, content: Uint8Array): Promise<string>;
  /** Deletes all files except the given ones, their directories and the copies. @throws ShoalError not-stored */
  retain(files: readonly MountFile[]): Promise<void>;
  listCopies(): Promise<readonly string[]>;
  findCopy(name: string): Promise<FileCopy | undefined>;
  /** Returns fewer bytes at the end of the file. */
  readCopy(name: string, offset: number, lengthBytes: number): Promise<Uint8Array>;
  /** Writes a copy atomically, and returns its host path. @throws ShoalError not-stored, or the error of `content` */
  putCopy(name: string, access: FileAccess, content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<string>;
  setCopyAccess(name: string, access: FileAccess): Promise<void>;
  /** Replaces any copy of the new name. */
  renameCopy(name: string, newName: string): Promise<void>;
  removeCopy(name: string): Promise<void>;
}

/** Returns the unique name under which a file, or the directory that contains it, is stored. */
export const mountFileName = ({ sha256, mode, uid = 0, gid = 0, inDirectory }: MountFile): string =>
  inDirectory?.name ?? `${sha256}-${mode}-${uid}-${gid}`;

/** Returns the path of a file relative to the store. */
export const mountFilePath = (file: MountFile): string => mountFileName(file) + (file.inDirectory?.path ?? '');
