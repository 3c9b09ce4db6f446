import type { SeedEntry } from '../../../../protocol/schemas/storage/seed.ts';

type Entries = readonly SeedEntry[];

const NAMES_MAX = 10;
const NAME_LENGTH_MAX = 120;

/** How to bring the user's changes into a volume. */
export interface SeedMerge {
  /** What the app has changed. The rest of the merge discards those changes. */
  readonly conflicts: string[];
  /** With the modes and owners that they get. */
  readonly written: SeedEntry[];
  readonly removed: string[];
  readonly emptied: string[];
}

const byPath = (entries: Entries) => new Map(entries.map((entry) => [entry.path, entry]));
const parentOf = (path: string): string => (path.includes('/') ? path.slice(0, path.lastIndexOf('/')) : '.');
const isSame = (a?: SeedEntry, b?: SeedEntry): boolean => a?.kind === b?.kind && a?.content === b?.content;
/** SQLite leaves a database file untouched while its changes are in this log. */
const logOf = (path: string): string => `${path}-wal`;

/** Shortens a list of paths for a message. */
export const namesOf = (paths: readonly string[]): string[] => [
  ...paths.slice(0, NAMES_MAX).map((path) => path.slice(-NAME_LENGTH_MAX).toWellFormed()),
  ...(paths.length > NAMES_MAX ? [`+${paths.length - NAMES_MAX}`] : []),
];

/** Returns the paths that a merge must know in the volume, with the sizes at which their content matters. */
export function pathsToInspect(base: Entries, next: Entries): Map<string, number[]> {
  const sizes = new Map<string, number[]>();
  for (const { path, sizeBytes } of [...base, ...next]) sizes.set(path, [...(sizes.get(path) ?? []), sizeBytes]);
  for (const { path, kind, sizeBytes } of [...base, ...next]) {
    // A database consists of pages, whose size is a multiple of 512 bytes.
    if (kind === 'file' && sizeBytes % 512 === 0 && !sizes.has(logOf(path))) sizes.set(logOf(path), []);
  }
  return sizes;
}

/**
 * Merges what the user supplied last time, what the user has now, and what the volume holds. A file that is already as the user
 * wants it is no conflict. Nor is a new mode or owner, because many entry points run `chown -R`.
 *
 * @param resetsAccess whether the user's modes and owners replace those in the volume
 */
export function mergeSeed(sides: Readonly<Record<'base' | 'next' | 'live', Entries>>, resetsAccess = false): SeedMerge {
  const base = byPath(sides.base);
  const next = byPath(sides.next);
  const live = byPath(sides.live);
  const merge: SeedMerge = { conflicts: [], written: [], removed: [], emptied: [] };
  const results = new Map<string, SeedEntry>();
  for (const path of new Set([...next.keys(), ...base.keys()])) {
    const old = base.get(path);
    const wanted = next.get(path);
    const found = live.get(path);
    const isDone = isSame(found, wanted);
    const hasLog = !isDone && live.has(logOf(path)) && !base.has(logOf(path)) && !next.has(logOf(path));
    // The folder may hold files of the app.
    const replacesFolder = found?.kind === 'directory' && wanted !== undefined;
    if (!isDone && (!isSame(found, old) || hasLog || replacesFolder)) merge.conflicts.push(path);
    if (hasLog) merge.removed.push(logOf(path));
    if (found?.kind === 'directory' && wanted === undefined) merge.emptied.push(path);
    else if (found !== undefined && found.kind !== wanted?.kind) merge.removed.push(path);
    if (wanted === undefined) continue;
    const kept = found?.kind === wanted.kind ? found : undefined;
    const inherited = next.get(parentOf(path))?.uid === wanted.uid ? results.get(parentOf(path)) : undefined;
    const { uid, gid } = kept ?? inherited ?? wanted;
    const mode = kept && (old ?? wanted).mode === wanted.mode ? kept.mode : wanted.mode;
    const result = resetsAccess ? wanted : { ...wanted, mode, uid, gid };
    results.set(path, result);
    if (!isDone || result.mode !== found?.mode || result.uid !== found.uid || result.gid !== found.gid)
      merge.written.push(result);
  }
  merge.emptied.reverse();
  return merge;
}
