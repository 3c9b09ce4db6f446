import { posix } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { type FileTree, resolvePath, type TreeEntry } from '../../../../protocol/build-context/file-tree.ts';
import type { ProjectFiles } from '../../../../protocol/compose/project.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { formatBytes } from '../../../../protocol/units.ts';

const ROUNDS_MAX = 256;
const PREFETCHED_NAMES = 256;
const PATHS_MAX = 20_000;
const CONTENT_BYTES_MAX = 16 * 1_024 ** 2;

interface Found {
  readonly entry: TreeEntry;
  readonly names: readonly string[];
  content?: Uint8Array;
}

const tooMuch = () =>
  new ShoalError('too-large', msg('build-source.project-too-large', { max: formatBytes(CONTENT_BYTES_MAX) }));

/**
 * Runs a synchronous reader, such as the Compose loader, on a tree that appears at the absolute path `root`. Nothing exists outside it.
 * The reader is repeated until everything that it asks for has been fetched, so it must have no side effects.
 *
 * @throws ShoalError if it reads too much or follows a link out of the tree, or the reader's own error
 */
export async function withProjectFiles<T>(tree: FileTree, root: string, read: (files: ProjectFiles) => T): Promise<T> {
  const files = new FetchedFiles(tree, root);
  for (let round = 0; round < ROUNDS_MAX; round++) {
    try {
      const result = read(files);
      if (files.isComplete) return result;
    } catch (error) {
      if (files.isComplete) throw error;
    }
    await files.fetchMissing();
  }
  throw tooMuch();
}

/** The part of a tree that has been fetched. It notes what else is asked for. */
class FetchedFiles implements ProjectFiles {
  readonly #tree: FileTree;
  readonly #root: string;
  /** An error counts only if the last round asks for its path. Earlier rounds also try fallbacks. */
  readonly #paths = new Map<string, Found | ShoalError | undefined>();
  readonly #missingPaths = new Set<string>();
  readonly #missingContent = new Set<Found>();
  #contentBytes = 0;

  constructor(tree: FileTree, root: string) {
    this.#tree = tree;
    this.#root = root;
  }

  get isComplete(): boolean {
    return this.#missingPaths.size + this.#missingContent.size === 0;
  }

  readonly stat: ProjectFiles['stat'] = (path) => {
    const entry = this.#find(path)?.entry;
    return (
      entry && { kind: entry.type === 'file' ? 'file' : 'directory', sizeBytes: entry.sizeBytes, mode: entry.mode }
    );
  };

  readonly list: ProjectFiles['list'] = (path) => {
    const names = this.#find(path)?.names ?? [];
    // A reader that stops at the first unknown entry would need a round for each.
    for (const name of names.slice(0, PREFETCHED_NAMES)) this.#ask(posix.join(path, name));
    return names;
  };

  readonly read: ProjectFiles['read'] = (path) => {
    const found = this.#find(path);
    if (found?.entry.type !== 'file') return undefined;
    if (found.content === undefined) this.#missingContent.add(found);
    // An empty file lets the reader go on and ask for more in the same round.
    return found.content ?? new Uint8Array();
  };

  async fetchMissing(): Promise<void> {
    if (this.#paths.size + this.#missingPaths.size > PATHS_MAX) throw tooMuch();
    for (const path of this.#missingPaths) this.#paths.set(path, await this.#lookUp(path));
    for (const found of this.#missingContent) {
      this.#contentBytes += found.entry.sizeBytes;
      if (this.#contentBytes > CONTENT_BYTES_MAX) throw tooMuch();
      found.content = await buffer(ReadableStream.from(found.entry.read()));
    }
    this.#missingPaths.clear();
    this.#missingContent.clear();
  }

  #ask(absolute: string): Found | ShoalError | undefined {
    const path = posix.relative(this.#root, absolute) || '.';
    if (path.split('/')[0] === '..') return undefined;
    if (!this.#paths.has(path)) this.#missingPaths.add(path);
    return this.#paths.get(path);
  }

  #find(absolute: string): Found | undefined {
    const found = this.#ask(absolute);
    if (found instanceof ShoalError) throw found;
    return found;
  }

  async #lookUp(path: string): Promise<Found | ShoalError | undefined> {
    try {
      const found = await resolvePath(this.#tree, path);
      return (
        found && {
          entry: found.entry,
          names: found.entry.type === 'directory' ? (await this.#tree.list(found.path)).toSorted() : [],
        }
      );
    } catch (error) {
      if (error instanceof ShoalError) return error;
      throw error;
    }
  }
}
