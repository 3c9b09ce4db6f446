import { msg, toDetail } from '../../../../../protocol/messages/message.ts';
import { alertLimits } from '../../../../../protocol/schemas/health/alert.ts';
import { formatBytes } from '../../../../../protocol/units.ts';
import type { DiskLevel } from '../../../../workloads/runtime/core/disk-pressure.ts';
import { levelOf, type Reading } from './latch.ts';

const MINUTE_MS = 60_000;
const HOUR_MS = 3_600_000;
/** A tenth of a large disk is still a lot of room. */
const FULL_MARK_MAX = { bytes: 50 * 1024 ** 3, inodes: 5_000_000 };
/** As in Prometheus' node mixin, a disk with more room than this gets no forecast. */
const FORECAST_FREE_SHARE = 0.4;
/** A forecast needs growth from each of this many full periods to the next. */
const TREND_PERIODS = 5;
/** Enough hours to recognize a daily saw-tooth. */
const KEPT_PERIODS = 48;
/** The length of a period, and how far each forecast looks ahead. The fast one catches a disk that fills before the slow one has a trend. */
const scales = {
  slow: { periodMs: HOUR_MS, aheadMs: 24 * HOUR_MS },
  fast: { periodMs: 2 * MINUTE_MS, aheadMs: 30 * MINUTE_MS },
};

type Scale = keyof typeof scales;

/** The range of the free amount during one period of the monotonic clock. */
interface Period {
  readonly index: number;
  readonly minFree: number;
  readonly maxFree: number;
}

/** The last period of each list is the current one. */
export type DiskHistory = Readonly<Record<Scale, readonly Period[]>>;

/** Adds a measurement. */
export function addToHistory(history: DiskHistory | undefined, free: number, nowMs: number): DiskHistory {
  function add(scale: Scale): readonly Period[] {
    const periods = history?.[scale] ?? [];
    const index = Math.floor(nowMs / scales[scale].periodMs);
    const last = periods.at(-1);
    if (last?.index !== index) return [...periods.slice(-KEPT_PERIODS), { index, minFree: free, maxFree: free }];
    return periods.with(-1, { index, minFree: Math.min(last.minFree, free), maxFree: Math.max(last.maxFree, free) });
  }
  return { slow: add('slow'), fast: add('fast') };
}

/**
 * Predicts when a disk is full. A linear regression would mistake one large write for a trend, so this takes the slowest growth of the
 * last periods. It compares their emptiest moments, which ignores temporary files. A level from which the disk has recovered before is
 * part of a saw-tooth.
 */
function forecast({ total, free }: DiskLevel, history: DiskHistory, scale: Scale) {
  const periods = history[scale];
  const { periodMs, aheadMs } = scales[scale];
  const recent = periods.slice(-TREND_PERIODS - 1, -1).map(({ maxFree }) => maxFree);
  const growths = recent.slice(1).map((maxFree, index) => (recent[index] ?? 0) - maxFree);
  const leftMsAt = (growth: number) => (growth > 0 ? (free / growth) * periodMs : Number.POSITIVE_INFINITY);
  const slowest = Math.min(...growths);
  const hasTrend = recent.length === TREND_PERIODS;
  const lowestBefore = Math.min(...periods.slice(0, -TREND_PERIODS - 1).map(({ minFree }) => minFree));
  const isHigh =
    hasTrend && leftMsAt(slowest) <= aheadMs && free < total * FORECAST_FREE_SHARE && free < lowestBefore - slowest;
  const meanGrowth = ((recent[0] ?? 0) - (periods.at(-1)?.maxFree ?? 0)) / TREND_PERIODS;
  // After a restart of the agent, an alert stays until there is a new forecast.
  const isElevated = free < total / 2 && (!hasTrend || leftMsAt(meanGrowth) <= 2 * aheadMs);
  return { hasTrend, isHigh, isElevated, leftMs: hasTrend ? Math.min(leftMsAt(slowest), 2 * aheadMs) : 0 };
}

/** Judges the bytes or the inodes of one file system. */
export function diskReadings(
  disk: DiskLevel & { readonly path: string },
  history: DiskHistory,
  host: string,
): Reading[] {
  const { path, unit, total, free } = disk;
  const mark = Math.min(total / 10, FULL_MARK_MAX[unit]);
  const slow = forecast(disk, history, 'slow');
  const fast = forecast(disk, history, 'fast');
  const isFull = free < mark;
  const isNearlyFull = free < 1.5 * mark;
  const params = {
    host,
    path,
    free: formatBytes(free),
    percent: Math.floor(100 - (100 * free) / total),
    hours: Math.ceil(slow.leftMs / HOUR_MS),
    minutes: Math.ceil(fast.leftMs / MINUTE_MS),
  };
  const [full, surging, filling] =
    unit === 'bytes'
      ? (['alerts.disk-full', 'alerts.disk-surging', 'alerts.disk-filling'] as const)
      : (['alerts.inodes-full', 'alerts.inodes-surging', 'alerts.inodes-filling'] as const);
  const found = [
    [
      'disk.full',
      levelOf(isFull || fast.isHigh, isNearlyFull || (fast.hasTrend && fast.isElevated)),
      isFull ? full : surging,
    ],
    // A disk that has filled up grows no more, which must not end its forecast.
    ['disk.filling', levelOf(slow.isHigh, isNearlyFull || slow.isElevated), filling],
  ] as const;
  const subject = `${unit}${path}`.slice(0, 200);
  return found.flatMap(([kind, level, code]) =>
    level ? { level, alert: { kind, subject, ...toDetail(msg(code, params), alertLimits.detailLength) } } : [],
  );
}
