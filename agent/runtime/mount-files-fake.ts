import { createHash } from 'node:crypto';
import { type MountFile, type MountFiles, mountFileName, mountFilePath } from './mount-files.ts';

const FOLDER = '/files/';

/** Keeps the files in memory, where tests can modify them. */
export class FakeMountFiles implements MountFiles {
  /** File contents by path. */
  readonly files = new Map<string, Uint8Array>();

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

  /** Returns a file as text, for the fake engine to mount. A directory reads as an empty text. */
  read(path: string): string | undefined {
    const content = this.files.get(path);
    if (content !== undefined) return new TextDecoder().decode(content);
    return [...this.files.keys()].some((each) => each.startsWith(`${path}/`)) ? '' : undefined;
  }
}
