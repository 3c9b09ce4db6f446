import type { StoredFile } from '../../protocol/schemas/file.ts';

/** Identifies a mounted file by content, mode and owner. Its path in the container is not part of its identity. */
export type MountFile = Pick<StoredFile, 'sha256' | 'mode' | 'uid' | 'gid'>;

/** Stores the files on this host that Docker mounts into containers. */
export interface MountFiles {
  /** Returns the file's host path, or undefined if it is missing or its content, mode or owner is wrong. */
  find(file: MountFile): Promise<string | undefined>;
  /**
   * Writes the file atomically and durably, and returns its host path. Containers that have the previous file mounted keep
   * seeing that one.
   *
   * @throws ShoalError not-stored
   */
  put(file: MountFile, content: Uint8Array): Promise<string>;
  /** Deletes all files except the given ones. @throws ShoalError not-stored */
  retain(files: readonly MountFile[]): Promise<void>;
}

/** Returns the unique name under which a file is stored. */
export const mountFileName = ({ sha256, mode, uid = 0, gid = 0 }: MountFile): string =>
  `${sha256}-${mode}-${uid}-${gid}`;
