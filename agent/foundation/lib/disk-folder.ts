import { constants, open, readdir, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { compareText } from './core/order.ts';
import type { Folder, FolderFile } from './folder.ts';
import { makePrivateDirectory, writePrivateFile } from './local-files.ts';

const NAME = /^[A-Za-z0-9_][A-Za-z0-9._-]{0,127}$/;
/** The suffix of a temporary file, which a crash during a write can leave behind. */
const TEMP_SUFFIX = '.new';

/** Implements `Folder` on a directory that only its owner can access. */
export class DiskFolder implements Folder {
  readonly #path: string;

  /** @param path the directory, created on first write; it must not contain other files */
  constructor(path: string) {
    this.#path = path;
  }

  list(): Promise<readonly FolderFile[]> {
    return withDiskError(async () => {
      const names = await readdir(this.#path).catch(ifMissing<string[]>([]));
      const files: FolderFile[] = [];
      for (const name of names.filter((name) => NAME.test(name) && !name.endsWith(TEMP_SUFFIX))) {
        const found = await stat(join(this.#path, name)).catch(ifMissing(undefined));
        if (found?.isFile() === true) files.push({ name, sizeBytes: found.size });
      }
      return files.sort((a, b) => compareText(a.name, b.name));
    });
  }

  async read(name: string, offset: number, maxBytes: number): Promise<Uint8Array> {
    const path = this.#pathOf(name);
    return withDiskError(async () => {
      const file = await open(path, 'r').catch(ifMissing(undefined));
      if (file === undefined) return new Uint8Array(0);
      try {
        const { buffer, bytesRead } = await file.read(Buffer.allocUnsafe(maxBytes), 0, maxBytes, offset);
        return buffer.subarray(0, bytesRead);
      } finally {
        await file.close();
      }
    });
  }

  async put(name: string, content: Uint8Array): Promise<void> {
    const path = this.#pathOf(name);
    return withDiskError(async () => {
      await makePrivateDirectory(this.#path);
      await writePrivateFile(path, content);
    });
  }

  async append(name: string, content: Uint8Array): Promise<void> {
    const path = this.#pathOf(name);
    return withDiskError(async () => {
      await makePrivateDirectory(this.#path);
      const file = await open(path, 'a', 0o600);
      try {
        await file.writeFile(content);
        await file.datasync();
      } finally {
        await file.close();
      }
    });
  }

  async write(name: string, offset: number, content: Uint8Array): Promise<void> {
    const path = this.#pathOf(name);
    return withDiskError(async () => {
      await makePrivateDirectory(this.#path);
      await using file = await open(path, constants.O_WRONLY | constants.O_CREAT, 0o600);
      for (let done = 0; done < content.length;)
        done += (await file.write(content, done, content.length - done, offset + done)).bytesWritten;
    });
  }

  async remove(name: string): Promise<void> {
    const path = this.#pathOf(name);
    return withDiskError(() => rm(path, { force: true }));
  }

  #pathOf(name: string): string {
    if (!NAME.test(name) || name.endsWith(TEMP_SUFFIX)) throw new RangeError(`"${name}" is not a valid file name`);
    return join(this.#path, name);
  }
}

const ifMissing =
  <T>(value: T) =>
  (error: unknown): T => {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return value;
    throw error;
  };

async function withDiskError<T>(act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new ShoalError('not-stored', msg('lib.disk-failed', { reason }), { cause });
  }
}
