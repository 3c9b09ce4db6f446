import { posix } from 'node:path';
import type { FileTree, TreeEntry } from '../../../../protocol/build-context/file-tree.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';

const NAME_CHARACTERS_MAX = 255;
const DEPTH_MAX = 128;
export const PATH_CHARACTERS_TOTAL_MAX = 16 * 1_024 ** 2;

/** A file tree whose paths are held in memory. */
export class IndexedTree implements FileTree {
  readonly directory: TreeEntry;
  readonly #entries = new Map<string, TreeEntry>();
  readonly #names = new Map<string, string[]>([['.', []]]);
  #pathCharacters = 0;

  constructor(modifiedAt: Date) {
    this.directory = { type: 'directory', mode: 0o755, sizeBytes: 0, modifiedAt, read: () => [] };
    this.#entries.set('.', this.directory);
  }

  /** Adds an entry and its parents. @throws ShoalError if git would refuse to check out the path, or the tree is too large */
  add(path: string, entry: TreeEntry): void {
    const unsafe = () =>
      new ShoalError('invalid-request', msg('build-source.unsafe-path', { path: path.slice(0, 256) }));
    const names = path.split('/', DEPTH_MAX + 1);
    const hasBadName = names.some((name) => /^(\.{0,2}|\.git)$/i.test(name) || name.length > NAME_CHARACTERS_MAX);
    if (hasBadName || names.length > DEPTH_MAX || this.#entries.has(path)) throw unsafe();
    const parent = posix.dirname(path);
    if (!this.#entries.has(parent)) this.add(parent, this.directory);
    const siblings = this.#names.get(parent);
    if (siblings === undefined) throw unsafe();
    this.#pathCharacters += path.length;
    if (this.#entries.size > limits.buildFiles || this.#pathCharacters > PATH_CHARACTERS_TOTAL_MAX)
      throw new ShoalError('too-large', msg('build-source.too-complex'));
    siblings.push(posix.basename(path));
    this.#entries.set(path, entry);
    if (entry.type === 'directory') this.#names.set(path, []);
  }

  /** Replaces a file that has been added. */
  replace(path: string, entry: TreeEntry): void {
    this.#entries.set(path, entry);
  }

  async list(directory: string): Promise<readonly string[]> {
    return this.#names.get(directory) ?? [];
  }

  async stat(path: string): Promise<TreeEntry | undefined> {
    return this.#entries.get(path);
  }
}
