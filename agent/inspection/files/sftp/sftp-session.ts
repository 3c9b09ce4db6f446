import { posix } from 'node:path';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { DirectoryEntry } from '../../../../protocol/inspection/file-tree.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { BLOCK_BYTES, BlockWriter, type ContainerTree } from '../container-tree.ts';
import {
  type Attributes,
  openFlags,
  type PacketReader,
  POSIX_RENAME,
  type Reply,
  replies,
  requests,
  statuses,
} from './packets.ts';

const HANDLES_MAX = 64;
/** The directory entries that a session holds in memory before it refuses to open another directory. */
const ENTRIES_MAX = 50_000;
const ENTRIES_PER_REPLY = 100;
const READ_BYTES_MAX = 255 * 1024;
const UMASK = 0o022;
const OK = replies.status(statuses.ok);
const EOF = replies.status(statuses.eof);

interface Handle {
  readonly path: string;
  readonly entries?: DirectoryEntry[];
  readonly writer?: BlockWriter;
  readonly isAppend?: boolean;
  /** Set when the file is closed, because a read-only mode would prevent writes. */
  mode?: number | undefined;
}

/** Records an access to files in the audit log, and passes its result on. */
export type AuditAccess = <T>(action: string, paths: readonly string[], running: Promise<T>) => Promise<T>;

/** Runs the requests of one SFTP client. It buffers at most one block for reading and one for writing. */
export class SftpSession {
  readonly #tree: ContainerTree;
  readonly #audit: AuditAccess;
  readonly #handles = new Map<string, Handle>();
  #opened = 0;
  #writer: BlockWriter | undefined;
  #block: { readonly handle: Handle; readonly offset: number; readonly data: Buffer } | undefined;

  constructor(tree: ContainerTree, audit: AuditAccess) {
    this.#tree = tree;
    this.#audit = audit;
  }

  /** @throws ShoalError, or RangeError for a malformed request or an unknown handle */
  async handle(type: number, fields: PacketReader): Promise<Reply> {
    if (type !== requests.write) await this.flush();
    if (type !== requests.read) this.#block = undefined;
    // Every request starts with a path, a handle or the name of an extension.
    const name = fields.text();
    switch (type) {
      case requests.open:
        return this.#add(() => this.#open(name, fields.uint32(), fields.attributes()));
      case requests.opendir:
        return this.#add(async () => ({ path: name, entries: await this.#tree.list(name) }));
      case requests.close:
        return this.#close(name);
      case requests.read:
        return this.#read(this.#get(name), fields.uint64(), Math.min(fields.uint32(), READ_BYTES_MAX));
      case requests.write:
        return this.#write(this.#get(name), fields.uint64(), fields.bytes());
      case requests.readdir: {
        const entries = this.#get(name).entries?.splice(0, ENTRIES_PER_REPLY) ?? [];
        return entries.length === 0 ? EOF : replies.entries(entries);
      }
      case requests.stat:
        return this.#stat('stat', name);
      case requests.lstat:
        return this.#stat('lstat', name);
      case requests.fstat:
        return this.#stat('stat', this.#get(name).path);
      case requests.fsetstat:
        return this.#setOpenAttributes(this.#get(name), fields.attributes());
      case requests.realpath:
        return replies.path(posix.resolve('/', this.#tree.workdir, name));
      case requests.readlink:
        return replies.path(await this.#tree.readLink(name));
      default:
        return this.#change(type, name, fields);
    }
  }

  /** Writes buffered data. A failure is reported when its own file is next written or closed. */
  async flush(): Promise<void> {
    await this.#writer?.flush().catch(() => {});
  }

  async #change(type: number, name: string, fields: PacketReader): Promise<Reply> {
    const tree = this.#tree;
    const audited = (action: string, running: Promise<void>, paths = [name]) =>
      this.#audit(action, paths, running).then(() => OK);
    const rename = (from: string, to: string) => audited('sftpRename', tree.rename(from, to), [from, to]);
    switch (type) {
      case requests.setstat:
        return audited('sftpSetAttributes', this.#setAttributes(name, fields.attributes()));
      case requests.mkdir:
        return audited('sftpMkdir', tree.makeDirectory(name, (fields.attributes().mode ?? 0o777) & ~UMASK));
      case requests.remove:
        return audited('sftpRemove', tree.remove(name));
      case requests.rmdir:
        return audited('sftpRemove', tree.removeDirectory(name));
      case requests.symlink: {
        // OpenSSH sends the target first, unlike the draft, and other clients follow it.
        const path = fields.text();
        return audited('sftpSymlink', tree.symlink(path, name), [path, name]);
      }
      case requests.rename: {
        const path = fields.text();
        if ((await tree.lstat(path)) !== undefined) throw exists(path);
        return rename(name, path);
      }
      default:
        if (type === requests.extended && name === POSIX_RENAME) return rename(fields.text(), fields.text());
        return replies.status(statuses.unsupported);
    }
  }

  async #add(open: () => Promise<Handle>): Promise<Reply> {
    const held = this.#handles.values().reduce((sum, { entries = [] }) => sum + entries.length, 0);
    if (this.#handles.size >= HANDLES_MAX || held > ENTRIES_MAX)
      throw new ShoalError('rate-limited', msg('files.too-many-open'));
    const name = String(this.#opened++);
    this.#handles.set(name, await open());
    return replies.handle(name);
  }

  #get(name: string): Handle {
    const handle = this.#handles.get(name);
    if (handle === undefined) throw new RangeError('unknown handle');
    return handle;
  }

  async #open(path: string, flags: number, { mode = 0o666 }: Attributes): Promise<Handle> {
    if (flags & openFlags.write) return this.#audit('sftpWrite', [path], this.#openForWriting(path, flags, mode));
    const handle = { path };
    this.#block = { handle, offset: 0, data: await this.#audit('sftpRead', [path], this.#tree.readBlock(path, 0)) };
    return handle;
  }

  async #openForWriting(path: string, flags: number, mode: number): Promise<Handle> {
    const tree = this.#tree;
    if (!(flags & openFlags.create) && (await tree.stat(path)) === undefined) throw notFound(path);
    const isNew = await tree.create(path);
    if (!isNew && flags & openFlags.exclusive) throw exists(path);
    if (!isNew && flags & openFlags.truncate) await tree.truncate(path, 0);
    const isAppend = (flags & openFlags.append) !== 0;
    const writer = new BlockWriter(tree, path, isAppend ? ((await tree.stat(path))?.sizeBytes ?? 0) : 0);
    return { path, writer, isAppend, mode: isNew ? mode & ~UMASK : undefined };
  }

  async #close(name: string): Promise<Reply> {
    const { path, writer, mode } = this.#get(name);
    this.#handles.delete(name);
    await writer?.flush();
    if (mode !== undefined) await this.#tree.chmod(path, mode);
    return OK;
  }

  async #read(handle: Handle, offset: number, length: number): Promise<Reply> {
    if (handle.entries !== undefined) throw new RangeError('not a file handle');
    let block = this.#block;
    if (block?.handle !== handle || offset < block.offset || offset + length > block.offset + BLOCK_BYTES)
      block = { handle, offset, data: await this.#tree.readBlock(handle.path, offset) };
    this.#block = block;
    const data = block.data.subarray(offset - block.offset, offset - block.offset + length);
    return data.length === 0 ? EOF : replies.data(data);
  }

  async #write({ writer, isAppend }: Handle, offset: number, data: Buffer): Promise<Reply> {
    if (writer === undefined) return replies.status(statuses.denied);
    if (writer !== this.#writer) await this.flush();
    this.#writer = writer;
    await writer.write(data, isAppend ? undefined : offset);
    return OK;
  }

  async #stat(method: 'stat' | 'lstat', path: string): Promise<Reply> {
    const info = await this.#tree[method](path);
    if (info === undefined) throw notFound(path);
    return replies.attributes(info);
  }

  async #setOpenAttributes(handle: Handle, attributes: Attributes): Promise<Reply> {
    const { path, writer } = handle;
    if (writer === undefined) {
      await this.#audit('sftpSetAttributes', [path], this.#setAttributes(path, attributes));
      return OK;
    }
    // scp sets the size last. After a failed write, that would make the file look complete.
    await writer.flush();
    handle.mode = attributes.mode ?? handle.mode;
    await this.#setAttributes(path, { ...attributes, mode: undefined });
    return OK;
  }

  async #setAttributes(path: string, { sizeBytes, owner, mode, modifiedAtMs }: Attributes): Promise<void> {
    if (sizeBytes !== undefined) await this.#tree.truncate(path, sizeBytes);
    if (owner !== undefined) await this.#tree.chown(path, ...owner);
    if (mode !== undefined) await this.#tree.chmod(path, mode);
    if (modifiedAtMs !== undefined) await this.#tree.touch(path, modifiedAtMs);
  }
}

const notFound = (path: string) => new ShoalError('not-found', msg('files.not-found', { path }));
const exists = (path: string) => new ShoalError('conflict', msg('files.exists', { path }));
