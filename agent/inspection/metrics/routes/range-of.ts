import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { historySpanMs } from '../../../../protocol/schemas/inspection/usage.ts';
import { parseDuration } from '../../../../protocol/units.ts';
import { fitRange, HOUR_MS } from '../core/range.ts';

function timeOf(field: string, text: string, nowMs: number): number {
  const timeMs = /^\d{4}-\d\d-\d\d/.test(text) ? Date.parse(text) : nowMs - (parseDuration(text) ?? Number.NaN);
  if (Number.isNaN(timeMs)) throw new ShoalError('invalid-request', msg('access-logs.invalid-time', { field, text }));
  return timeMs;
}

/**
 * Resolves the range of a query. `label` is what the response must say if only a part of it is available.
 *
 * @throws ShoalError invalid-request if no part is
 */
export function rangeOf(query: Partial<Record<'since' | 'until' | 'step', string>>, keptMs = historySpanMs) {
  const nowMs = Date.now();
  const untilMs = timeOf('until', query.until ?? '0', nowMs);
  const sinceMs = query.since === undefined ? untilMs - HOUR_MS : timeOf('since', query.since, nowMs);
  if (sinceMs >= Math.min(untilMs, nowMs)) throw new ShoalError('invalid-request', msg('metrics.range-empty'));
  const stepMs = parseDuration(query.step ?? '');
  const range = fitRange({ sinceMs, untilMs, ...(stepMs && { stepMs }) }, nowMs, keptMs);
  if (range.sinceMs >= range.untilMs) {
    const params = { since: new Date(range.sinceMs).toISOString() };
    const message = stepMs ? msg('metrics.step-not-kept', params) : msg('metrics.range-not-kept', params);
    throw new ShoalError('invalid-request', message);
  }
  return { range, label: range.sinceMs > sinceMs ? { availableFromMs: range.sinceMs } : {} };
}
