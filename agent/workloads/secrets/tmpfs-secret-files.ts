import { randomUUID } from 'node:crypto';
import { existsSync } from 'node:fs';
import { lstat, open, readdir, rename, rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { makePrivateDirectory } from '../../foundation/lib/local-files.ts';
import { containerOfFile, type SecretFile, type SecretFiles, secretFileName } from './secret-files.ts';

/** `TMPFS_MAGIC` and `RAMFS_MAGIC` from statfs(2). */
const MEMORY_FILE_SYSTEMS = [0x01021994, 0x858458f6];
const GROUP_AND_OTHER_BITS = 0o077;

/** Stores secrets in a private directory, and refuses to write unless the directory is in memory. */
export class TmpfsSecretFiles implements SecretFiles {
  readonly #directory: string;

  /** @param directory an absolute path, created on demand */
  constructor(directory: string) {
    this.#directory = directory;
  }

  async put(file: SecretFile, content: Uint8Array): Promise<string> {
    const path = join(this.#directory, secretFileName(file));
    const temporary = `${path}.${randomUUID()}`;
    try {
      await this.#checkDirectory();
      await using handle = await open(temporary, 'wx', 0o600);
      await handle.writeFile(content);
      await handle.chmod(Number.parseInt(file.mode, 8));
      // Change the owner last: without CAP_FOWNER, only the owner can change the mode.
      await handle.chown(file.uid, file.gid);
      // Older Docker versions create a directory when a container is started by hand and a mount source is missing.
      if ((await lstat(path).catch(() => undefined))?.isDirectory() === true) await rm(path, { recursive: true });
      await rename(temporary, path);
      return path;
    } catch (cause) {
      await rm(temporary, { force: true }).catch(() => undefined);
      throw new ShoalError('not-stored', messageOfError(cause), { cause });
    }
  }

  async retain(isWanted: (containerId: ContainerId) => boolean): Promise<void> {
    if (!existsSync(this.#directory)) return;
    try {
      for (const name of await readdir(this.#directory)) {
        const containerId = containerOfFile(name);
        if (containerId === undefined || isWanted(containerId)) continue;
        await rm(join(this.#directory, name), { force: true, recursive: true });
      }
    } catch (cause) {
      throw new ShoalError('not-stored', messageOfError(cause), { cause });
    }
  }

  async #checkDirectory(): Promise<void> {
    const directory = this.#directory;
    await makePrivateDirectory(directory);
    const [{ type }, { mode, uid }] = await Promise.all([statfs(directory), lstat(directory)]);
    if (!MEMORY_FILE_SYSTEMS.includes(type))
      throw new ShoalError('not-stored', msg('secrets.not-in-memory', { directory }));
    if ((mode & GROUP_AND_OTHER_BITS) !== 0 || uid !== process.getuid?.())
      throw new ShoalError('not-stored', msg('secrets.not-private', { directory }));
  }
}
