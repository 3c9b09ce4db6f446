import { createHash } from 'node:crypto';
import { constants } from 'node:fs';
import { chmod, chown, type FileHandle, lstat, mkdir, open, readdir, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { makePrivateDirectory, undefinedIfMissing } from '../../foundation/lib/local-files.ts';
import {
  type FileAccess,
  type FileCopy,
  type MountFile,
  type MountFiles,
  mountFileName,
  mountFilePath,
} from './mount-files.ts';

const MODE_BITS = 0o7777;
export const COPIES = 'copies';

/**
 * Stores files for containers in a directory that only root can access. Docker bind-mounts each entry, so containers do not need
 * access to the directory.
 */
export class DiskMountFiles implements MountFiles {
  readonly #directory: string;

  /** @param directory an absolute path, created on demand. Any other files in it are deleted. */
  constructor(directory: string) {
    this.#directory = directory;
  }

  async find(file: MountFile): Promise<string | undefined> {
    const path = this.#pathOf(file);
    try {
      // Do not follow symlinks, which could point to any file on the host.
      const handle = await open(path, constants.O_RDONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
      try {
        return (await isIntact(handle, file)) ? path : undefined;
      } finally {
        await handle.close();
      }
    } catch {
      // A file that cannot be read, for any reason, is written again.
      return undefined;
    }
  }

  put(file: MountFile, content: Uint8Array): Promise<string> {
    return translated(async () => {
      await makePrivateDirectory(this.#directory);
      const path = this.#pathOf(file);
      await this.#makeFoldersOf(file);
      const temporary = join(this.#directory, `${mountFileName(file)}.new`);
      await rm(temporary, { force: true, recursive: true });
      const handle = await open(temporary, 'wx', 0o600);
      try {
        await handle.writeFile(content);
        await handle.chmod(Number.parseInt(file.mode, 8));
        // Change the owner last: without CAP_FOWNER, only the owner can change the mode.
        await handle.chown(file.uid ?? 0, file.gid ?? 0);
        // Syncing hundreds of files would delay the start by seconds. One that a power cut loses is written again.
        if (file.inDirectory === undefined) await handle.sync();
      } finally {
        await handle.close();
      }
      await this.#replace(temporary, path);
      if (file.inDirectory === undefined) await this.#syncNames();
      return path;
    });
  }

  retain(files: readonly MountFile[]): Promise<void> {
    return translated(async () => {
      const kept = new Set([COPIES, ...files.map(mountFileName)]);
      for (const name of await this.#names()) {
        if (!kept.has(name)) await rm(join(this.#directory, name), { force: true, recursive: true });
      }
    });
  }

  listCopies(): Promise<readonly string[]> {
    return translated(() => this.#names(COPIES));
  }

  findCopy(name: string): Promise<FileCopy | undefined> {
    return translated(async () => {
      const path = join(this.#directory, COPIES, name);
      const seen = await lstat(path).catch(undefinedIfMissing);
      if (!seen?.isFile()) return undefined;
      const access = { mode: (seen.mode & 0o777).toString(8).padStart(4, '0'), uid: seen.uid, gid: seen.gid };
      return { path, sizeBytes: seen.size, changedAtMs: seen.ctimeMs, access };
    });
  }

  readCopy(name: string, offset: number, lengthBytes: number): Promise<Uint8Array> {
    return translated(async () => {
      await using handle = await open(join(this.#directory, COPIES, name), constants.O_RDONLY | constants.O_NOFOLLOW);
      const { buffer, bytesRead } = await handle.read(Buffer.alloc(lengthBytes), 0, lengthBytes, offset);
      return buffer.subarray(0, bytesRead);
    });
  }

  putCopy(
    name: string,
    access: FileAccess,
    content: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): Promise<string> {
    return translated(async () => {
      await makePrivateDirectory(this.#directory);
      await makePrivateDirectory(join(this.#directory, COPIES));
      const path = join(this.#directory, COPIES, name);
      await this.removeCopy(`${name}+new`);
      await writeFile(`${path}+new`, content, { flag: 'wx', mode: 0o600, flush: true });
      await this.setCopyAccess(`${name}+new`, access);
      await this.#replace(`${path}+new`, path);
      await this.#syncNames(COPIES);
      return path;
    });
  }

  setCopyAccess(name: string, { mode, uid, gid }: FileAccess): Promise<void> {
    return translated(async () => {
      const path = join(this.#directory, COPIES, name);
      if (((await lstat(path)).mode & MODE_BITS) !== Number.parseInt(mode, 8)) {
        // Without CAP_FOWNER, only the owner can change the mode.
        await chown(path, 0, 0);
        await chmod(path, mode);
      }
      await chown(path, uid, gid);
    });
  }

  renameCopy(name: string, newName: string): Promise<void> {
    return translated(async () => {
      await this.#replace(join(this.#directory, COPIES, name), join(this.#directory, COPIES, newName));
      await this.#syncNames(COPIES);
    });
  }

  removeCopy(name: string): Promise<void> {
    return translated(() => rm(join(this.#directory, COPIES, name), { force: true, recursive: true }));
  }

  async #replace(temporary: string, path: string): Promise<void> {
    // Older Docker versions create a directory when a mount source is missing, and a file cannot be renamed over a directory.
    const before = await lstat(path).catch(() => undefined);
    if (before?.isDirectory() === true) await rm(path, { recursive: true });
    await rename(temporary, path);
  }

  /** Creates the folders above a file of a directory. Any user in the container may list them, regardless of the agent's umask. */
  async #makeFoldersOf(file: MountFile): Promise<void> {
    let folder = this.#directory;
    for (const name of mountFilePath(file).split('/').slice(0, -1)) {
      folder = join(folder, name);
      if ((await lstat(folder).catch(() => undefined))?.isDirectory() !== true) {
        await rm(folder, { force: true });
        await mkdir(folder);
      }
      await chmod(folder, 0o755);
    }
  }

  async #syncNames(below = ''): Promise<void> {
    const folder = await open(join(this.#directory, below), 'r');
    try {
      await folder.sync();
    } finally {
      await folder.close();
    }
  }

  async #names(below = ''): Promise<readonly string[]> {
    return (await readdir(join(this.#directory, below)).catch(undefinedIfMissing)) ?? [];
  }

  #pathOf(file: MountFile): string {
    return join(this.#directory, mountFilePath(file));
  }
}

async function isIntact(handle: FileHandle, { sha256, mode, uid = 0, gid = 0 }: MountFile): Promise<boolean> {
  const seen = await handle.stat();
  if (!seen.isFile() || seen.size > limits.fileBytes) return false;
  if ((seen.mode & MODE_BITS) !== Number.parseInt(mode, 8) || seen.uid !== uid || seen.gid !== gid) return false;
  return (
    createHash('sha256')
      .update(await handle.readFile())
      .digest('hex') === sha256
  );
}

async function translated<T>(act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (cause) {
    if (cause instanceof ShoalError) throw cause;
    throw new ShoalError('not-stored', msg('runtime.file-write-failed', { reason: messageOfError(cause) }), { cause });
  }
}
