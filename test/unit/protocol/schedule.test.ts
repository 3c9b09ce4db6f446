import { describe, expect, it } from 'vitest';
import { formatMessage } from '../../../protocol/messages/message.ts';
import { checkSchedule, nextTick, previousTick } from '../../../protocol/workloads/schedule.ts';

const at = Date.parse;

describe('checkSchedule', () => {
  it.each(['0 3 * * *', ' */5  * * * MON-FRI ', '@daily', '0 0 29 2 *', '0 0 L * *'])('accepts "%s"', (expression) => {
    expect(checkSchedule({ expression, timeZone: 'Asia/Shanghai' }, at('2027-01-01T00:00Z'))).toBeUndefined();
  });

  it.each([
    ['0 3 * *', 'UTC', 'expression', 'five fields'],
    ['* * * * * *', 'UTC', 'expression', 'five fields'],
    ['2030-01-01T00:00:00', 'UTC', 'expression', 'five fields'],
    ['61 * * * *', 'UTC', 'expression', 'minute: 61'],
    ['*/0 * * * *', 'UTC', 'expression', 'is invalid'],
    ['@reboot', 'UTC', 'expression', 'is invalid'],
    ['0 0 30 2 *', 'UTC', 'expression', 'never'],
    ['0 3 * * *', 'Mars/Olympus', 'timeZone', 'Europe/Berlin'],
  ])('rejects "%s" in %s', (expression, timeZone, field, text) => {
    const problem = checkSchedule({ expression, timeZone }, at('2027-01-01T00:00Z'));
    expect(problem?.field).toBe(field);
    expect(problem && formatMessage(problem.message)).toContain(text);
    expect(() => nextTick({ expression, timeZone }, 0)).not.toThrow();
  });
});

describe('ticks', () => {
  it.each([
    ['0 3 * * *', 'UTC', '2027-01-01T03:00:00Z', '2027-01-01T03:00Z', '2027-01-02T03:00Z'],
    ['0 3 * * *', 'UTC', '2027-01-01T02:59:59.999Z', '2026-12-31T03:00Z', '2027-01-01T03:00Z'],
    ['0 3 * * *', 'Asia/Shanghai', '2027-01-01T00:00Z', '2026-12-31T19:00Z', '2027-01-01T19:00Z'],
    // In Berlin, 02:30 is skipped on 28 March 2027 and occurs twice on 31 October.
    ['30 2 * * *', 'Europe/Berlin', '2027-03-28T00:00Z', '2027-03-27T01:30Z', '2027-03-28T01:00Z'],
    ['30 2 * * *', 'Europe/Berlin', '2027-10-31T01:10Z', '2027-10-31T00:30Z', '2027-11-01T01:30Z'],
    ['30 2 * * *', 'Europe/Berlin', '2027-10-31T01:40Z', '2027-10-31T00:30Z', '2027-11-01T01:30Z'],
    ['*/30 * * * *', 'Europe/Berlin', '2027-10-31T01:10Z', '2027-10-31T01:00Z', '2027-10-31T01:30Z'],
  ])('"%s" in %s around %s', (expression, timeZone, now, previous, next) => {
    expect(previousTick({ expression, timeZone }, at(now))).toBe(at(previous));
    expect(nextTick({ expression, timeZone }, at(now))).toBe(at(next));
  });
});
