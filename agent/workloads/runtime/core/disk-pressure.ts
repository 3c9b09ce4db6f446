import type { ContainerId } from '../../../../protocol/ids.ts';

/** A file system can run out of either. */
export const diskUnits = ['bytes', 'inodes'] as const;
export type DiskUnit = (typeof diskUnits)[number];

/** The bytes or the inodes of one file system. */
export interface DiskLevel {
  readonly unit: DiskUnit;
  readonly total: number;
  readonly free: number;
}

/** What was free at one time, and what each replica held. The amount is undefined if it could not be measured. */
export interface DiskScan {
  readonly atMs: number;
  readonly free: number;
  readonly held: ReadonlyMap<ContainerId, number | undefined>;
}

const LOW_MARK_MAX = { bytes: 4 * 1024 ** 3, inodes: 200_000 };
/** What a fast NVMe disk can take. */
const FILL_PER_MS = { bytes: 2 * 1024 ** 2, inodes: 100 };
const CHECK_MIN_MS = 250;
export const CHECK_MAX_MS = 2_000;
/** Growth counts from when this many times the low mark was free. */
const WINDOW_MARKS = 3;
const SCANS_MAX = 24;
/** A writer that would use up the rest within this time cannot be left until the disk is critical. */
const BURST_MS = 10_000;

export const lowMarkOf = ({ unit, total }: DiskLevel): number => Math.min(total / 10, LOW_MARK_MAX[unit]);

export const isLow = (level: DiskLevel): boolean => level.free < lowMarkOf(level);
export const isCritical = (level: DiskLevel): boolean => level.free < lowMarkOf(level) / 4;
/** Shoal frees what it can create again below this many times the low mark, before the disk guard has to act. */
const SHORT_MARKS = 2;
export const isShort = (level: DiskLevel): boolean => level.free < SHORT_MARKS * lowMarkOf(level);
/** Returns how many bytes must be freed until a disk is no longer short. */
export const shortageBytesOf = (total: number, free: number): number =>
  Math.max(0, SHORT_MARKS * lowMarkOf({ unit: 'bytes', total, free }) - free);
const isFull = (level: DiskLevel): boolean => level.free < lowMarkOf(level) / 64;

/** Returns how long the fastest writer would need to reach the low mark. */
export const checkDelayMs = (level: DiskLevel): number =>
  Math.min(CHECK_MAX_MS, Math.max(CHECK_MIN_MS, (level.free - lowMarkOf(level)) / FILL_PER_MS[level.unit]));

/** Checks whether the free space has changed enough since the last scan. A steady disk is never scanned again, even if it is full. */
export function isScanDue(level: DiskLevel, lastFree: number | undefined): boolean {
  if (lastFree === undefined) return true;
  const last = { ...level, free: lastFree };
  if ([isLow, isCritical, isFull].some((isBelow) => isBelow(level) && !isBelow(last))) return true;
  return Math.abs(level.free - lastFree) > Math.max(lastFree / 4, lowMarkOf(level) / 16);
}

/** Adds a scan to those from which growth is counted. They are ordered by age, and each had more free than the next. */
export function addScan(scans: readonly DiskScan[], scan: DiskScan, level: DiskLevel): readonly DiskScan[] {
  if (scan.free >= WINDOW_MARKS * lowMarkOf(level)) return [scan];
  return [...scans.filter(({ free }) => free > scan.free).slice(0, SCANS_MAX - 1), scan];
}

/**
 * Chooses the replicas that fill a disk: those of the stack that has most recently taken more than is left. It chooses none if most
 * of the space went elsewhere, such as to a named volume or an image.
 *
 * @returns the replicas, and the scans to keep. Older ones would blame a neighbour while the space is being freed.
 */
export function findFillers(
  level: DiskLevel,
  scans: readonly DiskScan[],
  { held, atMs }: DiskScan,
  stackOf: (id: ContainerId) => string | undefined,
): { readonly fillers: readonly ContainerId[]; readonly kept: readonly DiskScan[] } {
  // If the disk filled up while the agent was down, only sizes are known.
  const known = scans.length === 0 && isFull(level) ? [{ atMs, free: level.total, held: new Map() }] : scans;
  const relevant: DiskScan[] = known.filter(
    (scan) => isCritical(level) || (isLow(level) && atMs - scan.atMs <= BURST_MS),
  );
  for (const before of relevant.toReversed()) {
    const grown = [...held].flatMap(([id, now]) => {
      const then = before.held.has(id) ? before.held.get(id) : 0;
      return now === undefined || then === undefined || now <= then ? [] : { id, growth: now - then };
    });
    if (sumOf(grown) < (before.free - level.free) / 2) continue;
    // Many small replicas of one stack must not shift the blame to a larger neighbour.
    const stacks = [...Map.groupBy(grown, ({ id }) => stackOf(id)).values()];
    const [worst = []] = stacks.sort((a, b) => sumOf(b) - sumOf(a));
    if (sumOf(worst) < Math.max(level.free, lowMarkOf(level) / 8)) continue;
    const most = Math.max(...worst.map(({ growth }) => growth));
    const fillers = worst.flatMap(({ id, growth }) => (growth >= most * 0.75 ? id : []));
    return { fillers, kept: scans.filter((scan) => scan.atMs >= before.atMs) };
  }
  return { fillers: [], kept: scans };
}

/** Chooses the writers of a team's largest volumes, until the other volumes fit its quota. Each writer comes with its volumes' bytes by path. */
export function findOverQuota<T>(writers: ReadonlyMap<T, ReadonlyMap<string, number>>, quotaBytes: number): T[] {
  const smallestFirst = [...new Map([...writers.values()].flatMap((own) => [...own]))].sort(([, a], [, b]) => a - b);
  let totalBytes = 0;
  const over = smallestFirst.filter(([, bytes]) => {
    totalBytes += bytes;
    return totalBytes > quotaBytes;
  });
  return [...writers].flatMap(([writer, own]) => (over.some(([path]) => own.has(path)) ? [writer] : []));
}

const sumOf = (replicas: readonly { readonly growth: number }[]): number =>
  replicas.reduce((sum, { growth }) => sum + growth, 0);
