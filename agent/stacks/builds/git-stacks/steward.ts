import { limits } from '../../../../protocol/limits.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { type GitStackRecord, gitStackRecords, type PushState, readPushState } from '../../deploys/git-records.ts';
import type { GitStacksDeps } from './deps.ts';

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

/**
 * Stores a stack's pushes, and returns whether they differ. Nothing is stored if the settings are no longer those of `stack`.
 *
 * @param change returns the write of the pushes, and then any that go with it
 */
export async function changePushes(
  { records, steward }: GitStacksDeps,
  stack: GitStackRecord,
  change: (state: PushState) => readonly Write[],
): Promise<boolean> {
  let isChanged = false;
  await steward.change(stackRecords.key(stack.stack), () => {
    if (records.get(gitStackRecords.key(stack.stack))?.updatedAt !== stack.updatedAt) return [];
    const state = readPushState(records, stack);
    const writes = change(state);
    isChanged = writes.length > 0 && canonicalJson(writes[0]?.value) !== canonicalJson(state);
    return isChanged ? writes : [];
  });
  return isChanged;
}
