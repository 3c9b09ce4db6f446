export interface FileInfo {
  /** The type and permission bits, as in stat(2). */
  readonly mode: number;
  readonly sizeBytes: number;
  readonly uid: number;
  readonly gid: number;
  readonly modifiedAtMs: number;
}

export interface DirectoryEntry extends FileInfo {
  readonly name: string;
}

/** One side of a copy: the files of a container, or those of the CLI's machine. */
export interface FileTree {
  /** Follows a symbolic link. Returns undefined if the file does not exist. */
  stat(path: string): Promise<FileInfo | undefined>;
  /** Like `stat`, but describes a symbolic link itself. */
  lstat(path: string): Promise<FileInfo | undefined>;
  /** Lists a directory, without `.` and `..`. */
  list(path: string): Promise<DirectoryEntry[]>;
  readLink(path: string): Promise<string>;
  readFile(path: string): AsyncIterable<Uint8Array>;
  /** Creates or overwrites a file. An existing file keeps its mode. */
  writeFile(path: string, mode: number, content: AsyncIterable<Uint8Array>): Promise<void>;
  makeDirectory(path: string, mode: number): Promise<void>;
  symlink(path: string, target: string): Promise<void>;
  /** Removes anything but a directory. */
  remove(path: string): Promise<void>;
  chmod(path: string, mode: number): Promise<void>;
  touch(path: string, modifiedAtMs: number): Promise<void>;
}

/** By the S_IFMT bits of inode(7). */
const kinds: Readonly<Record<number, 'directory' | 'file' | 'symlink'>> = { 4: 'directory', 8: 'file', 10: 'symlink' };

/** Returns undefined for a device, socket or pipe, and for a missing file. */
export const kindOf = (info: FileInfo | undefined) => info && kinds[info.mode >> 12];
