import type { Command } from 'commander';
import { FORK_LIMITS, type ForkLimit } from '../../../protocol/data/fork-limits.ts';
import { usageError } from '../cli-error.ts';
import { parseDuration } from '../parse/values.ts';
import { option, repeatable } from './option.ts';

export interface ForkFlags {
  readonly secret?: string[];
  readonly lift?: readonly string[];
  readonly ttl?: number;
}

export function parseLimit(text: string): ForkLimit {
  const limit = FORK_LIMITS.find((each) => each === text);
  if (limit === undefined) throw usageError(`'${text}' is not one of ${FORK_LIMITS.join(', ')}`);
  return limit;
}

export const limitsOf = (texts: readonly string[] = []): ForkLimit[] => [...new Set(texts.map(parseLimit))];

export const liftOption = () =>
  repeatable(
    '--lift <limit>',
    "In a fork, allow cron jobs ('cron'), connections out ('network') or any visitor ('url')",
    parseLimit,
  );

/** Adds the flags of a new fork. */
export const withForkFlags = (command: Command): Command =>
  command
    .addOption(repeatable('--secret <name>', 'Give the fork this secret or variable, instead of a random value'))
    .addOption(liftOption())
    .addOption(option('--ttl <duration>', 'Remove the fork and its data after this time', parseDuration));

export const forkOptionsOf = ({ secret, lift, ttl }: ForkFlags) => ({
  secrets: secret,
  lift: lift && limitsOf(lift),
  ttlMs: ttl,
});
