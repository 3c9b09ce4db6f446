import type { DiskPart, FileSystemUsage } from '../../../../protocol/schemas/storage/disk-usage.ts';
import type { DiskScan } from './disk-scan.ts';

/** How many of each kind get a row of their own. */
const NAMED_MAX = 3;
const FOLDERS_NAMED_MAX = 32;
/** Smaller things share the row of their kind. */
const NAMED_MIN_BYTES = 1024 ** 2;

/** One thing on a disk. `generalCommand` stands in for `command` in a row that it shares with others. */
export interface DiskItem extends DiskPart {
  readonly disk: string;
  readonly generalCommand?: string;
}

const sumOf = (parts: readonly DiskPart[], field: 'sizeBytes' | 'automaticBytes' = 'sizeBytes'): number =>
  parts.reduce((sum, part) => sum + part[field], 0);

const largestFirst = (a: DiskPart, b: DiskPart): number => b.sizeBytes - a.sizeBytes;

/** Turns the items of a file system into rows that add up to its used space exactly. */
export function addUp(fileSystem: DiskScan['fileSystems'][number], all: readonly DiskItem[]): FileSystemUsage {
  const { path, usedBytes } = fileSystem;
  const items = all.filter(({ disk, sizeBytes }) => disk === path && sizeBytes > 0).sort(largestFirst);
  const rows = [...Map.groupBy(items, ({ kind }) => kind)].flatMap(([kind, own]) => rowsOf(kind, own));
  const scale = Math.min(1, usedBytes / Math.max(1, sumOf(rows)));
  const parts = rows.sort(largestFirst).map((row) => ({
    ...row,
    sizeBytes: Math.floor(row.sizeBytes * scale),
    automaticBytes: Math.floor(Math.min(row.automaticBytes, row.sizeBytes) * scale),
  }));
  const command = `du -xh -d 2 ${/^[\w./-]+$/.test(path) ? path : 'PATH'}`;
  const other: DiskPart = { kind: 'other', sizeBytes: usedBytes - sumOf(parts), automaticBytes: 0, command };
  return { ...fileSystem, isEstimate: scale < 1, parts: [...parts, other] };
}

function rowsOf(kind: DiskPart['kind'], items: readonly DiskItem[]): DiskPart[] {
  const named = items
    .filter(({ name, sizeBytes }) => name !== undefined && sizeBytes >= NAMED_MIN_BYTES)
    .slice(0, kind === 'folder' ? FOLDERS_NAMED_MAX : NAMED_MAX);
  const rest = items.filter((item) => !named.includes(item));
  // A single item keeps its name and its exact command.
  const own = rest.length === 1 ? items : named;
  const rows = own.map(({ disk: _disk, generalCommand: _command, ...part }) => part);
  if (rest.length <= 1) return rows;
  const command = rest.find((item) => item.generalCommand !== undefined)?.generalCommand;
  const shared = { kind, sizeBytes: sumOf(rest), automaticBytes: sumOf(rest, 'automaticBytes') };
  return [...rows, { ...shared, ...(command && { command }) }];
}
