import type { Command } from 'commander';
import type { CanaryTraffic, Rollout } from '../../../protocol/schemas/workloads/rollout.ts';
import { newVersionPercent } from '../../../protocol/workloads/rollout-phase.ts';
import { wholeNumber } from '../parse/values.ts';
import { option } from './option.ts';

type Match = NonNullable<CanaryTraffic['header']>;

/** Adds the flags that choose the new version's traffic: `weight`, `header` and `cookie`, each after `prefix`. */
export const withTrafficFlags = (command: Command, prefix: '--' | '--canary-'): Command =>
  command
    .addOption(
      option(
        `${prefix}weight <percent>`,
        'Percentage of traffic for the new version',
        wholeNumber('percentage', 0, 100),
      ),
    )
    .addOption(
      option(`${prefix}header <name[=value]>`, 'Send HTTP requests with this header to the new version', parseMatch),
    )
    .addOption(
      option(`${prefix}cookie <name[=value]>`, 'Send HTTP requests with this cookie to the new version', parseMatch),
    );

/** Parses `NAME=VALUE`, or `NAME` for any value. The API validates both parts. */
function parseMatch(text: string): Match {
  const at = text.indexOf('=');
  return at < 0 ? { name: text } : { name: text.slice(0, at), value: text.slice(at + 1) };
}

/** Collects the flags that were given. Returns `undefined` if there are none. */
export function trafficOf(weight?: number, header?: Match, cookie?: Match): CanaryTraffic | undefined {
  if ((weight ?? header ?? cookie) === undefined) return undefined;
  return { ...(weight === undefined ? {} : { weight }), ...(header && { header }), ...(cookie && { cookie }) };
}

/** Describes the traffic of a rollout to `version`, for example `10% to v2, and requests with header X-Canary=1`. */
export function formatTraffic(rollout: Rollout, version: number): string {
  const percent = newVersionPercent(rollout);
  if (percent === undefined) return 'an equal share for each ready replica';
  const matches = (['header', 'cookie'] as const).flatMap((kind) => {
    const match = rollout.traffic?.[kind];
    return match === undefined ? [] : `${kind} ${match.name}${match.value === undefined ? '' : `=${match.value}`}`;
  });
  return `${percent}% to v${version}${matches.length === 0 ? '' : `, and requests with ${matches.join(' or ')}`}`;
}
