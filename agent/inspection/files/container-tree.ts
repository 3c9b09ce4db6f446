import type { Duplex } from 'node:stream';
import { ShoalError } from '../../../protocol/errors.ts';
import type { DirectoryEntry, FileInfo, FileTree } from '../../../protocol/inspection/file-tree.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { parseEntries } from './core/parse-entries.ts';
import { asOperand, ScriptClient } from './script-client.ts';

/** Each read or write starts a few processes, so data moves in large blocks. */
export const BLOCK_BYTES = 1024 ** 2;

/** The files of a container, as a process inside it sees them. Methods throw like `ScriptClient.run`. */
export class ContainerTree implements FileTree {
  readonly workdir: string;
  readonly #script: ScriptClient;

  private constructor(script: ScriptClient, workdir: string) {
    this.#script = script;
    this.workdir = workdir;
  }

  /** @param stream the input and output of `serve-files.sh`, which the caller closes */
  static async connect(stream: Duplex, clock: Clock): Promise<ContainerTree> {
    const script = new ScriptClient(stream, clock);
    const workdir = await script.run('hello', '.').catch((cause: unknown) => {
      if (cause instanceof ShoalError && cause.code === 'timeout') throw cause;
      throw new ShoalError('conflict', msg('files.no-tools'), { cause });
    });
    return new ContainerTree(script, workdir.toString().slice(0, -1));
  }

  stat(path: string): Promise<FileInfo | undefined> {
    return this.#stat('stat', path);
  }

  lstat(path: string): Promise<FileInfo | undefined> {
    return this.#stat('lstat', path);
  }

  async list(path: string): Promise<DirectoryEntry[]> {
    return parseEntries(String(await this.#script.run('list', path)));
  }

  /** Throws unless a file, or everything in a directory, can be read. */
  async checkReadable(root: string): Promise<void> {
    const path = String(await this.#script.run('unreadable', root)).slice(0, 500);
    if (path !== '') throw new ShoalError('forbidden', msg('files.denied', { path }));
  }

  async readLink(path: string): Promise<string> {
    return String(await this.#script.run('readlink', path)).slice(0, -1);
  }

  /** Returns `BLOCK_BYTES`, or fewer at the end of the file. */
  readBlock(path: string, offset: number): Promise<Buffer> {
    return this.#script.run('read', path, offset, BLOCK_BYTES);
  }

  async *readFile(path: string): AsyncGenerator<Uint8Array> {
    for (let offset = 0; ; offset += BLOCK_BYTES) {
      const block = await this.readBlock(path, offset);
      yield block;
      if (block.length < BLOCK_BYTES) return;
    }
  }

  /** Creates a file with mode 600 and returns true, or checks that an existing file is writable. */
  async create(path: string): Promise<boolean> {
    return (await this.#script.run('create', path)).length > 0;
  }

  async write(path: string, offset: number, data: Uint8Array): Promise<void> {
    if (data.length > 0) await this.#script.run('write', path, offset, data.length, data);
  }

  async writeFile(path: string, mode: number, content: AsyncIterable<Uint8Array>): Promise<void> {
    const isNew = await this.create(path);
    if (!isNew) await this.truncate(path, 0);
    const writer = new BlockWriter(this, path, 0);
    try {
      for await (const chunk of content) await writer.write(chunk);
      await writer.flush();
    } catch (error) {
      if (isNew) await this.remove(path).catch(() => {});
      throw error;
    }
    if (isNew) await this.chmod(path, mode);
  }

  async truncate(path: string, sizeBytes: number): Promise<void> {
    await this.#script.run('truncate', path, sizeBytes);
  }

  async makeDirectory(path: string, mode: number): Promise<void> {
    await this.#script.run('mkdir', path, mode.toString(8));
  }

  async removeDirectory(path: string): Promise<void> {
    await this.#script.run('rmdir', path);
  }

  async remove(path: string): Promise<void> {
    await this.#script.run('remove', path);
  }

  async rename(path: string, newPath: string): Promise<void> {
    await this.#script.run('rename', path, asOperand(newPath));
  }

  async symlink(path: string, target: string): Promise<void> {
    await this.#script.run('symlink', path, target);
  }

  async chmod(path: string, mode: number): Promise<void> {
    await this.#script.run('chmod', path, mode.toString(8));
  }

  async chown(path: string, uid: number, gid: number): Promise<void> {
    await this.#script.run('chown', path, `${uid}:${gid}`);
  }

  async touch(path: string, modifiedAtMs: number): Promise<void> {
    const digits = new Date(modifiedAtMs).toISOString().replace(/\D/g, '');
    await this.#script.run('touch', path, `${digits.slice(0, 12)}.${digits.slice(12, 14)}`);
  }

  async #stat(operation: string, path: string): Promise<FileInfo | undefined> {
    try {
      return parseEntries(String(await this.#script.run(operation, path)))[0];
    } catch (error) {
      if (error instanceof ShoalError && error.code === 'not-found') return undefined;
      throw error;
    }
  }
}

const PARTS_MAX = 1_024;

/** Joins consecutive writes to a file into blocks. After a failure, every call fails, so lost data is always reported. */
export class BlockWriter {
  readonly #tree: ContainerTree;
  readonly #path: string;
  readonly #parts: Uint8Array[] = [];
  #start: number;
  #end: number;
  #written = Promise.resolve();

  constructor(tree: ContainerTree, path: string, offset: number) {
    this.#tree = tree;
    this.#path = path;
    this.#start = offset;
    this.#end = offset;
  }

  async write(data: Uint8Array, offset = this.#end): Promise<void> {
    await (offset === this.#end ? this.#written : this.flush());
    if (this.#parts.length === 0) this.#start = offset;
    // A copy, because a small view would keep a large buffer in memory.
    this.#parts.push(Buffer.from(data));
    this.#end = offset + data.length;
    if (this.#end - this.#start >= BLOCK_BYTES || this.#parts.length >= PARTS_MAX) await this.flush();
  }

  flush(): Promise<void> {
    if (this.#parts.length > 0)
      this.#written = this.#tree.write(this.#path, this.#start, Buffer.concat(this.#parts.splice(0)));
    return this.#written;
  }
}
