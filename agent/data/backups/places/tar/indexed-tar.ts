import { posix } from 'node:path';
import { packTar, type TarItem } from '../../../../../protocol/archives/pack-tar.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { BackupFile } from '../../../../../protocol/schemas/data/backups/backup.ts';
import { formatBytes } from '../../../../../protocol/units.ts';
import type { Archive } from '../../../../foundation/lib/archive-file.ts';
import { noFile, notAFile, pathWithin, requireExactName } from '../file-paths.ts';
import type { Place } from '../place.ts';
import { TarCursor } from './tar-cursor.ts';
import { type IndexEntry, onlyWholeVolume, readEntries, type TarIndex } from './tar-index.ts';

/** The memory for the files that the hard links of one request point to. Each takes its names and `TARGET_BYTES`. */
const TARGETS_BYTES_MAX = 16 * 1024 ** 2;
const TARGET_BYTES = 200;
const types: Partial<Record<string, BackupFile['type']>> = { file: 'file', directory: 'directory', symlink: 'link' };

const unreadable = () => onlyWholeVolume(msg('archives.unknown-format'));

const leaves = (folder: string, { linkname = '' }: IndexEntry) => !pathWithin(folder, linkname);

/** Lists and reads the files of a stored tar archive through its index. Paths are only compared, so no link can be followed. */
export class IndexedTar {
  readonly #open: () => Archive;
  readonly #index: TarIndex;

  constructor(open: () => Archive, index: TarIndex) {
    this.#open = open;
    this.#index = index;
  }

  async *list(path: string): AsyncGenerator<BackupFile> {
    let isFound = path === '';
    let previous = '';
    for await (const entry of this.#entriesIn(path, (link) => !pathWithin(path, link.path)?.includes('/'))) {
      isFound = true;
      const [name = '', deeper] = pathWithin(path, entry.path)?.split('/', 2) ?? [];
      // An uploaded archive may have no entries for its folders.
      const type = deeper === undefined ? (types[entry.type] ?? 'other') : 'directory';
      if (type === 'directory' && (name === '' || name === previous)) continue;
      previous = name;
      const modifiedAt = new Date(entry.mtimeMs).toISOString();
      // A slice of a string would keep the whole path in memory.
      const copy = Buffer.from(name || posix.basename(path)).toString();
      const access = { mode: deeper === undefined ? entry.mode & 0o777 : 0o755, uid: entry.uid, gid: entry.gid };
      yield { name: copy, type, sizeBytes: type === 'file' ? entry.size : 0, modifiedAt, ...access };
    }
    if (!isFound) throw noFile(path);
  }

  async read(path: string): ReturnType<Place['read']> {
    let last: IndexEntry | undefined;
    let sizeBytes = 0;
    for await (const entry of this.#entriesIn(path, (link) => link.path === path || leaves(path, link))) {
      requireExactName(entry.path);
      requireExactName(entry.linkname ?? '');
      if (entry.type === 'unknown') throw unreadable();
      last = entry;
      sizeBytes += entry.size;
    }
    // Holes and hard links take no space in the archive, but they do in the download.
    if (sizeBytes > limits.archiveBytes)
      throw onlyWholeVolume(msg('unpack.too-large', { max: formatBytes(limits.archiveBytes) }));
    if (last === undefined) throw noFile(path);
    if (last.path !== path || last.type === 'directory') return { isFolder: true, chunks: packTar(this.#folder(path)) };
    if (last.type !== 'file') throw notAFile(path);
    return { isFolder: false, chunks: this.#file(last) };
  }

  async *#file(entry: IndexEntry): Archive {
    await using cursor = new TarCursor(this.#open);
    yield* cursor.contentOf(entry);
  }

  async *#folder(folder: string): AsyncGenerator<TarItem> {
    await using cursor = new TarCursor(this.#open);
    const nameOf = (path: string) => `./${pathWithin(folder, path) ?? ''}`;
    for await (const entry of this.#entriesIn(folder, (link) => leaves(folder, link))) {
      const { path, type, mode, uid, gid, mtimeMs, size, linkname = '' } = entry;
      const header = { name: nameOf(path), mode, uid, gid, mtime: new Date(mtimeMs) };
      if (type === 'file') yield { header: { ...header, type, size }, body: cursor.contentOf(entry) };
      // Devices and pipes hold no data, and are left out.
      else if (type === 'directory' || type === 'symlink' || type === 'link')
        yield { header: { ...header, type, linkname: type === 'link' ? nameOf(linkname) : linkname }, body: [] };
    }
  }

  /** Yields the entries at and below a path. The hard links that `isResolved` selects get the content of their targets. */
  async *#entriesIn(root: string, isResolved: (link: IndexEntry) => boolean): AsyncGenerator<IndexEntry> {
    const isInside = (path: string) => pathWithin(root, path) !== undefined;
    const targetOf = (entry: IndexEntry) => (entry.type === 'link' && isResolved(entry) ? entry.linkname : undefined);
    const targets = new Map<string, IndexEntry | undefined>();
    let heldBytes = 0;
    const hold = (sizeBytes: number) => {
      heldBytes += sizeBytes;
      if (heldBytes > TARGETS_BYTES_MAX)
        throw onlyWholeVolume(msg('archives.too-many-links', { max: formatBytes(TARGETS_BYTES_MAX) }));
    };
    for await (const entry of readEntries(this.#index, isInside)) {
      const target = targetOf(entry);
      if (target === undefined || targets.has(target)) continue;
      hold(TARGET_BYTES + target.length);
      targets.set(target, undefined);
    }
    // A target always comes before its links.
    for await (const entry of readEntries(this.#index, (path) => isInside(path) || targets.has(path))) {
      if (targets.has(entry.path)) {
        hold(entry.path.length + (entry.linkname?.length ?? 0));
        targets.set(entry.path, entry);
      }
      if (isInside(entry.path)) yield { ...entry, ...targets.get(targetOf(entry) ?? ''), path: entry.path };
    }
  }
}
