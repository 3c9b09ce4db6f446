import { type Command, Option } from 'commander';
import type { RolloutPolicy } from '../../../protocol/schemas/workloads/rollout.ts';
import { parseDuration, parseReplicas } from '../parse/values.ts';
import { option } from './option.ts';

/** The flags that control how a rollout replaces containers. */
export interface RolloutFlags {
  readonly strategy?: NonNullable<RolloutPolicy['strategy']>;
  readonly batch?: number;
  readonly maxUnavailable?: number;
  readonly maxSurge?: number;
  readonly minHealthy?: number;
  readonly healthyDeadline?: number;
  readonly progressDeadline?: number;
  readonly onFailure?: NonNullable<RolloutPolicy['onFailure']>;
}

export interface ClusterFlag {
  readonly cluster: string;
}

/** Adds --cluster to a command that acts on an existing deployment. */
export const withClusterFlag = (command: Command): Command =>
  command.option('--cluster <name>', 'Cluster of the deployment', 'default');

/** Adds the flags of a rollout policy. */
export function withRolloutFlags(command: Command): Command {
  return command
    .addOption(
      new Option(
        '--strategy <name>',
        'Replace replicas in batches, or start all new ones before stopping the old ones',
      ).choices(['rolling', 'blue-green']),
    )
    .addOption(option('--batch <number>', 'Replicas to replace at a time (default: a quarter of them)', parseReplicas))
    .addOption(option('--max-unavailable <number>', 'Maximum number of unavailable replicas', parseReplicas))
    .addOption(option('--max-surge <number>', 'Maximum number of extra replicas', parseReplicas))
    .addOption(option('--min-healthy <duration>', 'Time a new replica must stay healthy (default: 2s)', parseDuration))
    .addOption(
      option(
        '--healthy-deadline <duration>',
        'Time limit for a new container to become healthy (default: 5m)',
        parseDuration,
      ),
    )
    .addOption(
      option(
        '--progress-deadline <duration>',
        'Time limit for the next replica to become healthy (default: 10m)',
        parseDuration,
      ),
    )
    .addOption(
      new Option(
        '--on-failure <action>',
        'Action when new replicas fail (default: rollback; "shoal rollback" always pauses)',
      ).choices(['rollback', 'pause']),
    );
}

/** Formats a policy with the names of its flags: `batch 2, min-healthy 10s`. */
export const formatPolicy = (policy: RolloutPolicy): string =>
  Object.entries(policy)
    .map(([field, value]) => {
      const flag = field.replace(/Ms$/, '').replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
      return field.endsWith('Ms') ? `${flag} ${Number(value) / 1_000}s` : `${flag} ${value}`;
    })
    .join(', ');

/** Converts the flags to a rollout policy. Returns `undefined` if none of them was given. */
export function policyOf(flags: RolloutFlags): RolloutPolicy | undefined {
  const policy: RolloutPolicy = {
    ...(flags.strategy === undefined ? {} : { strategy: flags.strategy }),
    ...(flags.batch === undefined ? {} : { batch: flags.batch }),
    ...(flags.maxUnavailable === undefined ? {} : { maxUnavailable: flags.maxUnavailable }),
    ...(flags.maxSurge === undefined ? {} : { maxSurge: flags.maxSurge }),
    ...(flags.minHealthy === undefined ? {} : { minHealthyMs: flags.minHealthy }),
    ...(flags.healthyDeadline === undefined ? {} : { healthyDeadlineMs: flags.healthyDeadline }),
    ...(flags.progressDeadline === undefined ? {} : { progressDeadlineMs: flags.progressDeadline }),
    ...(flags.onFailure === undefined ? {} : { onFailure: flags.onFailure }),
  };
  return Object.keys(policy).length === 0 ? undefined : policy;
}
