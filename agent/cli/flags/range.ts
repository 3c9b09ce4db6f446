import { type Command, Option } from 'commander';
import type { ApiQuery } from '../../../protocol/api-client.ts';
import { parseTime } from '../parse/values.ts';
import type { Session } from '../session.ts';
import { option } from './option.ts';

export type RangeFlags = Pick<ApiQuery<'getHostMetrics'>, 'since' | 'until' | 'step'>;

/** Adds the flags that choose the range of a history. */
export const withRangeFlags = (command: Command): Command =>
  command
    .addOption(
      option(
        '--since <time>',
        'Start at a timestamp (2026-01-31T12:00:00Z) or a duration ago (7d) (default: 1h before the end)',
        parseTime,
      ),
    )
    .addOption(option('--until <time>', 'End at a timestamp or a duration ago (default: now)', parseTime))
    .addOption(
      new Option('--step <duration>', 'Time between rows (default: 5m, or 1h for more than 3 days)').choices([
        '5s',
        '30s',
        '5m',
        '1h',
      ]),
    );

/** Reads a history in steps of 5 minutes, unless the flags or the length of the range ask for others. */
export function rangeQuery({ since, until, step }: RangeFlags) {
  const agoMs = (text = '0s') =>
    /^\d+s$/.test(text) ? Number.parseInt(text, 10) * 1_000 : Date.now() - Date.parse(text);
  const isLong = agoMs(since) - agoMs(until) > 3 * 86_400_000;
  return { since, until, step: step ?? (isLong ? '1h' : '5m') };
}

interface Limitations {
  readonly availableFromMs?: number;
  readonly missing?: readonly string[];
  readonly partial?: readonly string[];
}

/** Says what a history lacks. It also does with --json, whose rows cannot. */
export function warnOfLimitations(
  session: Session,
  { availableFromMs, missing = [], partial = [] }: Limitations,
): void {
  const warn = (text: string) => session.io.err.write(`warning: ${text}\n`);
  if (availableFromMs !== undefined)
    warn(`with this step, the range is available only from ${new Date(availableFromMs).toISOString()}`);
  if (missing.length > 0) warn(`hosts that did not respond are not included: ${missing.join(', ')}`);
  if (partial.length > 0) warn(`these hosts have no data for a part of the range: ${partial.join(', ')}`);
}
