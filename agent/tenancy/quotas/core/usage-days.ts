import type { UsageDay } from '../../../../protocol/schemas/tenancy/quota.ts';
import { historyOf } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { hash64 } from '../../../foundation/lib/core/hash.ts';
import { usageRecords } from '../records.ts';

export const DAY_MS = 86_400_000;
const KEPT_DAYS = 400;
export const allShards = [0, 1, 2, 3, 4, 5, 6, 7];
/** Has one row per team, whose amounts are MiB-seconds of volumes, MiB-seconds of backups, and seconds of builds. */
export const STORAGE_AND_BUILDS_SHARD = 8;
/** Replicas on hosts with a price are in further shards, whose third amount is their cost in millionths. */
export const pricedShardOf = (shard: number): number => STORAGE_AND_BUILDS_SHARD + 1 + shard;
/** Once a record has this size, further apps are added to their team's row. */
const APP_ROWS_BYTES_MAX = 32 * 1024;
/** The estimated size of a row without its name. */
const ROW_BYTES = 30;

/** Memory, CPU and image storage. */
export type Amounts = UsageDay['rows'][string];

/** A time during which a team held constant resources. */
export interface Span {
  readonly team: string;
  /** `stack/app`. Absent for image storage and for drills. */
  readonly app?: string;
  /** The rates are those of `STORAGE_AND_BUILDS_SHARD`. */
  readonly isStorageOrBuild?: boolean;
  /** The rates are those of `pricedShardOf`. */
  readonly isPriced?: boolean;
  /** In MiB, millicores and MiB. */
  readonly rates: Amounts;
  readonly fromMs: number;
  readonly toMs: number;
}

export const dayOf = (ms: number): string => new Date(ms).toISOString().slice(0, 10);
export const shardOf = (team: string): number => hash64(team).low % allShards.length;

/** Merges amounts into a row, which starts at zero. */
export function mergeRow(
  rows: Map<string, Amounts>,
  name: string,
  added: Amounts,
  merge: (a: number, b: number) => number,
): void {
  const [memory, cpu, storage] = rows.get(name) ?? [0, 0, 0];
  rows.set(name, [merge(memory, added[0]), merge(cpu, added[1]), merge(storage, added[2])]);
}

/** Reads one record. If both sides of a partition wrote it, each amount is the larger of the two, never their sum. */
export function readUsage(view: CatalogView, day: string, shard: number) {
  const key = usageRecords.key(day, shard);
  const versions = [view.get(key) ?? [], view.list(historyOf(key)).map(({ value }) => value)].flat();
  const rows = new Map<string, Amounts>();
  for (const [name, amounts] of versions.flatMap((version) => Object.entries(version.rows)))
    mergeRow(rows, name, amounts, Math.max);
  return { shard, rows, untilMs: Math.max(0, ...versions.map(({ untilMs }) => untilMs)) };
}

/**
 * Returns the writes that add spans to today and yesterday. Time that a day already includes is left out, so a retry adds nothing.
 * Teams share each record, so a span whose amounts it cannot hold is refused alone.
 */
export function addUsage(
  view: CatalogView,
  spans: readonly Span[],
  nowMs: number,
): { writes: Write[]; refused: Span[] } {
  const refused: Span[] = [];
  const todayMs = nowMs - (nowMs % DAY_MS);
  const byShard = Map.groupBy(spans, shardOfSpan);
  const writes = [todayMs - DAY_MS, todayMs].flatMap((startMs) => {
    const untilMs = Math.floor(Math.min(nowMs, startMs + DAY_MS));
    if (!spans.some(({ fromMs }) => fromMs < untilMs)) return [];
    const day = dayOf(startMs);
    const stored = [...allShards, STORAGE_AND_BUILDS_SHARD, ...allShards.map(pricedShardOf)].map((shard) =>
      readUsage(view, day, shard),
    );
    // Taken over all shards, because a transfer moves an app to another one.
    const sinceMs = Math.max(startMs, ...stored.map((each) => each.untilMs));
    return stored.flatMap(({ shard, rows }) => {
      const due = (byShard.get(shard) ?? [])
        .map((span) => ({ ...span, fromMs: Math.max(span.fromMs, sinceMs), toMs: Math.min(span.toMs, untilMs) }))
        .filter(({ fromMs, toMs }) => fromMs < toMs);
      if (due.length === 0) return [];
      refused.push(...addSpans(rows, due));
      return { key: usageRecords.key(day, shard), value: { day, shard, untilMs, rows: Object.fromEntries(rows) } };
    });
  });
  return { writes, refused };
}

const isAmount = (amount: number): boolean => Number.isSafeInteger(amount) && amount >= 0;

/** Returns the spans that it has left out. */
function addSpans(rows: Map<string, Amounts>, spans: readonly Span[]): Span[] {
  let sizeBytes = rows.keys().reduce((sum, name) => sum + name.length + ROW_BYTES, 0);
  const refused: Span[] = [];
  for (const span of spans) {
    const { team, app, rates, fromMs, toMs } = span;
    const own = app === undefined ? team : `${team}/${app}`;
    const name = rows.has(own) || sizeBytes < APP_ROWS_BYTES_MAX ? own : team;
    const add = (total: number, rate: number) => total + Math.round((rate * (toMs - fromMs)) / 1_000);
    if (!rates.every((rate, index) => isAmount(add(rows.get(name)?.[index] ?? 0, rate)))) {
      refused.push(span);
      continue;
    }
    if (!rows.has(name)) sizeBytes += name.length + ROW_BYTES;
    mergeRow(rows, name, rates, add);
  }
  return refused;
}

/** Returns the writes that delete the oldest days. It counts stored days and reads no clock, so a wrong clock cannot erase usage. */
export function expiredUsage(sortedKeys: readonly string[]): Write[] {
  const days = [...Map.groupBy(sortedKeys, (key) => key.split('/')[1]).values()];
  return days.slice(0, -KEPT_DAYS).flatMap((keys) => keys.map((key) => ({ key, value: undefined })));
}

function shardOfSpan({ team, isStorageOrBuild, isPriced }: Span) {
  if (isStorageOrBuild) return STORAGE_AND_BUILDS_SHARD;
  return isPriced ? pricedShardOf(shardOf(team)) : shardOf(team);
}
