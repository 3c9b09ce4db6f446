import { limits } from '../../../../protocol/limits.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';

export const RETRY = { firstMs: 2_000, maxMs: 30_000 } as const;

/** A slow forge must not hold up other stacks. The git port limits how many requests run, and lets teams take turns. */
export const onStackSteward = {
  stewardKey: stackRecords.key,
  requires: ['synced', 'connected', 'resumed'],
  concurrency: limits.stacks,
  debounceMs: 10,
} as const;

/** Returns the stack in the key of a record, as a list of controller keys. */
export const stackIn = (key: string): string[] => key.split('/').slice(1, 2);
