import { createHash } from 'node:crypto';
import {
  type FileAccess,
  type FileCopy,
  type MountFile,
  type MountFiles,
  mountFileName,
  mountFilePath,
} from './mount-files.ts';

const FOLDER = '/files/';
const COPIES = '/copies/';

/** Keeps the files in memory, where tests can modify them. */
export class FakeMountFiles implements MountFiles {
  /** File contents by path. */
  readonly files = new Map<string, Uint8Array>();
  /** The copies of writable files, by name. */
  readonly copies = new Map<string, { content: Uint8Array; changedAtMs: number; access: FileAccess }>();

  async find(file: MountFile): Promise<string | undefined> {
    const path = FOLDER + mountFilePath(file);
    const content = this.files.get(path);
    const isIntact = content !== undefined && createHash('sha256').update(content).digest('hex') === file.sha256;
    return isIntact ? path : undefined;
  }

  async put(file: MountFile, content: Uint8Array): Promise<string> {
    const path = FOLDER + mountFilePath(file);
    this.files.set(path, content);
    return path;
  }

  async retain(files: readonly MountFile[]): Promise<void> {
    const kept = new Set(files.map((file) => FOLDER + mountFileName(file)));
    for (const path of this.files.keys()) if (!kept.has(path.split('/', 3).join('/'))) this.files.delete(path);
  }

  async listCopies(): Promise<readonly string[]> {
    return [...this.copies.keys()];
  }

  async findCopy(name: string): Promise<FileCopy | undefined> {
    const copy = this.copies.get(name);
    return (
      copy && {
        path: COPIES + name,
        sizeBytes: copy.content.length,
        changedAtMs: copy.changedAtMs,
        access: copy.access,
      }
    );
  }

  async readCopy(name: string, offset: number, lengthBytes: number): Promise<Uint8Array> {
    return this.copies.get(name)?.content.subarray(offset, offset + lengthBytes) ?? new Uint8Array();
  }

  async putCopy(
    name: string,
    access: FileAccess,
    content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): Promise<string> {
    this.copies.set(name, { content: Buffer.concat(await Array.fromAsync(content)), changedAtMs: 0, access });
    return COPIES + name;
  }

  async setCopyAccess(name: string, access: FileAccess): Promise<void> {
    const copy = this.copies.get(name);
    if (copy) copy.access = access;
  }

  async renameCopy(name: string, newName: string): Promise<void> {
    const copy = this.copies.get(name);
    if (copy) this.copies.set(newName, copy);
    this.copies.delete(name);
  }

  async removeCopy(name: string): Promise<void> {
    this.copies.delete(name);
  }

  /** Returns a file as text, for the fake engine to mount. A directory reads as an empty text. */
  read(path: string): string | undefined {
    const content = this.files.get(path) ?? this.copies.get(path.slice(COPIES.length))?.content;
    if (content !== undefined) return new TextDecoder().decode(content);
    return [...this.files.keys()].some((each) => each.startsWith(`${path}/`)) ? '' : undefined;
  }
}
