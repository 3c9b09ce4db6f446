import { setImmediate as nextTurn } from 'node:timers/promises';
import type { TreeEntry } from '../../../../protocol/build-context/file-tree.ts';
import { type ContextEntries, packContext } from '../../../../protocol/build-context/pack-context.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { GitWorkspace } from './git-workspace.ts';
import { IndexedTree } from './indexed-tree.ts';
import { LfsStore } from './lfs/lfs-store.ts';
import { FILES, type Origin } from './origin.ts';

const CHUNK_BYTES = 64 * 1_024;
const LISTED_ENTRY = /(\d+) \w+ (\w+) +(\S+)\t([^\0]*)\0/g;
const MODES = { submodule: '160000', symlink: '120000', executable: '100755' };

interface BlobReader {
  request(id: string): void;
  read(sizeBytes: number): Promise<Buffer>;
}

/** Reads files from git's object store. There is no working tree, so a hostile path, link, hook or filter never touches the host. */
export class CommitTree extends IndexedTree {
  readonly #workspace: GitWorkspace;
  readonly #idleReaders: BlobReader[] = [];
  readonly #lfsStores: LfsStore[] = [];

  constructor(workspace: GitWorkspace, modifiedAt: Date) {
    super(modifiedAt);
    this.#workspace = workspace;
  }

  /** Adds the files of a fetched commit below `prefix`, and returns the commits of its submodules by path. */
  async addCommit(origin: Origin, commit: string, prefix: string): Promise<Map<string, string>> {
    const listing = await this.#workspace.run(FILES, ['ls-tree', '-r', '-l', '-z', commit]);
    const submodules = new Map<string, string>();
    const entries = new Map<string, TreeEntry>();
    for (const [, mode, id = '', size, path = ''] of listing.matchAll(LISTED_ENTRY)) {
      await this.#yield();
      if (mode === MODES.submodule) submodules.set(path, id);
      const entry = mode === MODES.submodule ? this.directory : this.#blob(id, mode, Number(size) || 0);
      this.add(prefix + path, entry);
      entries.set(path, entry);
    }
    if (entries.keys().some((path) => `/${path}`.endsWith('/.gitattributes'))) {
      const store = new LfsStore(origin, commit);
      this.#lfsStores.push(store);
      for await (const [path, entry] of store.findFiles(entries, prefix)) this.replace(path, entry);
    }
    return submodules;
  }

  /** Implements `Checkout.archive`. */
  async *archive(entries: ContextEntries): AsyncGenerator<Uint8Array> {
    for (const store of this.#lfsStores) await store.prefetch(entries.values());
    yield* packContext(entries);
  }

  override async stat(path: string): Promise<TreeEntry | undefined> {
    await this.#yield();
    return super.stat(path);
  }

  /** Keeps the agent responsive, and the build cancellable, while a large tree is walked. */
  async #yield(): Promise<void> {
    await nextTurn();
    this.#workspace.signal.throwIfAborted();
  }

  #blob(id: string, mode: string | undefined, sizeBytes: number): TreeEntry {
    return {
      type: mode === MODES.symlink ? 'symlink' : 'file',
      mode: mode === MODES.executable ? 0o755 : 0o644,
      id,
      sizeBytes,
      modifiedAt: this.directory.modifiedAt,
      read: () => this.#read(id, sizeBytes),
    };
  }

  async *#read(id: string, sizeBytes: number): AsyncGenerator<Uint8Array> {
    const reader = this.#idleReaders.pop() ?? this.#startReader();
    reader.request(id);
    const header = `${id} blob ${sizeBytes}\n`;
    const actual = (await reader.read(header.length)).toString();
    if (actual !== header) throw new ShoalError('conflict', msg('build-source.git-failed', { reason: actual }));
    for (let left = sizeBytes; left > 0; left -= CHUNK_BYTES) yield await reader.read(Math.min(left, CHUNK_BYTES));
    await reader.read('\n'.length);
    // A reader that was left in the middle of a blob is not reused. It ends with the workspace.
    this.#idleReaders.push(reader);
  }

  #startReader(): BlobReader {
    const { stdin, stdout, failure } = this.#workspace.start(FILES, ['cat-file', '--batch']);
    const output = new ByteReader(stdout);
    return {
      request: (id) => stdin.write(`${id}\n`),
      async read(sizeBytes) {
        const bytes = await output.read(sizeBytes).catch(() => undefined);
        if (bytes?.length !== sizeBytes) throw await failure;
        return bytes;
      },
    };
  }
}
