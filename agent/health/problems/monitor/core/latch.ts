import type { HostAlert } from '../../../../../protocol/schemas/health/alert.ts';

const MINUTE_MS = 60_000;
/** The figures in a message are this old at most. Each change makes a new host record. */
const REFRESH_MS = 5 * MINUTE_MS;

/** How long a reading must be high to raise each alert, and absent to end it. */
const delays = {
  'disk.full': { raiseMs: MINUTE_MS / 2, endMs: MINUTE_MS },
  'disk.filling': { raiseMs: 0, endMs: 30 * MINUTE_MS },
  'host.memory': { raiseMs: 5 * MINUTE_MS, endMs: 2 * MINUTE_MS },
  'host.clock': { raiseMs: 0, endMs: 2 * MINUTE_MS },
  'controller.failing': { raiseMs: 4 * MINUTE_MS, endMs: 2 * MINUTE_MS },
  'app.crash-loop': { raiseMs: 0, endMs: 5 * MINUTE_MS },
  'app.out-of-memory': { raiseMs: 0, endMs: 10 * MINUTE_MS },
  'app.memory': { raiseMs: 10 * MINUTE_MS, endMs: 2 * MINUTE_MS },
  'route.errors': { raiseMs: 0, endMs: MINUTE_MS / 2 },
  'image.bucket': { raiseMs: 0, endMs: 1.5 * MINUTE_MS },
};

/** A `high` level raises an alert. An `elevated` one only keeps it from ending. */
export type Level = 'high' | 'elevated';

export interface Reading {
  readonly level: Level;
  readonly alert: HostAlert & { readonly kind: keyof typeof delays };
}

/** Times are on the monotonic clock. */
interface Latch {
  readonly alert: HostAlert;
  readonly isRaised: boolean;
  /** When the level became high or, once raised, when the message was written. */
  readonly sinceMs: number;
  readonly lastSeenMs: number;
}

export type Latches = ReadonlyMap<string, Latch>;

const keyOf = ({ kind, subject, app }: HostAlert): string => [kind, subject, app?.uid, app?.version].join(' ');

export function levelOf(isHigh: boolean, isElevated: boolean): Level | undefined {
  if (isHigh) return 'high';
  return isElevated ? 'elevated' : undefined;
}

/** Returns the state in which alerts have just been raised. */
export const latchesOf = (raised: readonly HostAlert[], nowMs: number): Latches =>
  new Map(raised.map((alert) => [keyOf(alert), { alert, isRaised: true, sinceMs: nowMs, lastSeenMs: nowMs }]));

export const raisedIn = (latches: Latches): HostAlert[] =>
  [...latches.values()].flatMap(({ alert, isRaised }) => (isRaised ? alert : []));

/** Applies one round of readings. What is healthy has no reading. */
export function nextLatches(before: Latches, readings: readonly Reading[], nowMs: number): Latches {
  const endMsOf = ({ kind }: HostAlert) => (kind in delays ? delays[kind as keyof typeof delays].endMs : 0);
  const next = new Map([...before].filter(([, old]) => old.isRaised && nowMs - old.lastSeenMs < endMsOf(old.alert)));
  for (const { level, alert } of readings) {
    const key = keyOf(alert);
    const old = before.get(key);
    const sinceMs = old?.sinceMs ?? nowMs;
    if (old?.isRaised) {
      const isDue = level === 'high' && nowMs - sinceMs >= REFRESH_MS;
      next.set(key, { ...old, ...(isDue && { alert, sinceMs: nowMs }), lastSeenMs: nowMs });
    } else if (level === 'high') {
      const isRaised = nowMs - sinceMs >= delays[alert.kind].raiseMs;
      next.set(key, { alert, isRaised, sinceMs: isRaised ? nowMs : sinceMs, lastSeenMs: nowMs });
    }
  }
  return next;
}
