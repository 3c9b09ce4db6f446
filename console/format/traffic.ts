import type { CanaryTraffic } from '../../protocol/schemas/workloads/rollout.ts';

type Match = NonNullable<CanaryTraffic['header']>;

/** Parses a canary's header or cookie: `NAME=VALUE`, or `NAME` for any value. The schema validates both parts. */
export function parseMatch(text: string): Match {
  const [name = '', ...value] = text.trim().split('=');
  return value.length === 0 ? { name } : { name, value: value.join('=') };
}

export const writeMatch = (match: Match | undefined): string =>
  match === undefined ? '' : `${match.name}${match.value === undefined ? '' : `=${match.value}`}`;

/** Parses a percentage such as `10` or `10%`. */
export function parsePercent(text: string): number | undefined {
  const digits = /^\s*(\d{1,3})\s*%?\s*$/.exec(text)?.[1];
  return digits === undefined || Number(digits) > 100 ? undefined : Number(digits);
}
