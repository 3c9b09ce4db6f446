export interface FolderFile {
  readonly name: string;
  readonly sizeBytes: number;
}

/**
 * A directory of files on this host's disk. File names consist of letters, digits, dots, dashes and
 * underscores. `put` and `append` resolve once their data is synced to disk.
 */
export interface Folder {
  /** Lists the files, sorted by name. @throws ShoalError not-stored if the disk cannot be read */
  list(): Promise<readonly FolderFile[]>;
  /** Reads up to `maxBytes` from `offset`. Returns no bytes at the end of the file or if the file does not exist. */
  read(name: string, offset: number, maxBytes: number): Promise<Uint8Array>;
  /** Creates or replaces a file atomically. @throws ShoalError not-stored */
  put(name: string, content: Uint8Array): Promise<void>;
  /** Appends to a file. A crash may leave a partial append. @throws ShoalError not-stored */
  append(name: string, content: Uint8Array): Promise<void>;
  /** Overwrites a part of a file, which is created or extended with zeros as needed. It does not sync. @throws ShoalError not-stored */
  write(name: string, offset: number, content: Uint8Array): Promise<void>;
  /** Deletes a file if it exists. @throws ShoalError not-stored */
  remove(name: string): Promise<void>;
}

/** Opens a folder in the agent's data directory. */
export type OpenFolder = (name: string) => Folder;
