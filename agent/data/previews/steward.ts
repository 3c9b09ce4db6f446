import { isDead } from '../../../protocol/foundation/host-status.ts';
import { limits } from '../../../protocol/limits.ts';
import type { PullRequestsRecord } from '../../../protocol/schemas/data/preview.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import type { StacksDeps } from '../../stacks/deploys/deps.ts';
import { hasHalf } from '../../stacks/deploys/stack-controllers.ts';
import { isRestoreWaiting } from '../../workloads/apps/core/restore-pause.ts';
import { previewParentOf } from '../../workloads/apps/core/stacks.ts';
import { readParent, readPullRequests } from './core/settings.ts';
import type { PreviewsDeps } from './deps.ts';
import { previewRecords, pullRequestRecords } from './records.ts';

/** Creates and empties previews. Nothing from a repository is deployed with its rights. */
export const CONTROLLER: Actor = { id: 'shoal', role: 'admin' };

/** A slow forge must not hold up other stacks. The forge port limits how many requests run, and lets teams take turns. */
export const onParentSteward = {
  stewardKey: previewRecords.key,
  requires: ['synced', 'connected', 'resumed'],
  concurrency: limits.stacks,
} as const;

/** How long work waits for something that no watch reports. */
export const WAIT_MS = 15_000;

/**
 * Returns a function that says whether the controllers may act. A minority would create each preview a second time. Until the
 * majority's records have arrived after a partition, or while the mesh is being restored, previews would look removed.
 */
export function guardOf(deps: StacksDeps): () => boolean {
  const { view, clock, hostChanges, records } = deps;
  let wasCutOff = false;
  let settledAtMs = 0;
  hostChanges.liveness.on(() => {
    const isCutOff =
      view.aliveIds().length * 2 <= view.memberIds().length && view.members().some(({ status }) => isDead(status));
    if (wasCutOff && !isCutOff) settledAtMs = clock.monotonicMs() + WAIT_MS;
    wasCutOff = isCutOff;
  });
  return () => hasHalf(deps) && clock.monotonicMs() >= settledAtMs && !isRestoreWaiting(records);
}

/** Returns the stack in the key of a record, or its parent if it is a preview. */
export function parentIn(view: CatalogView, key: string): string {
  const [, stack = ''] = key.split('/');
  return previewParentOf(view, stack) ?? stack;
}

/** Changes the tracked pull requests of a stack. If its previews are off, it deletes them, and with the stack also the settings. */
export const changePullRequests = (
  { steward, records }: PreviewsDeps,
  stack: string,
  change: (record: PullRequestsRecord) => PullRequestsRecord,
): Promise<void> =>
  steward.change(previewRecords.key(stack), () => {
    const key = pullRequestRecords.key(stack);
    const settingsKey = previewRecords.key(stack);
    const parent = readParent(records, stack);
    const settings = records.get(settingsKey);
    if (parent === undefined || !settings?.isEnabled) {
      const unused = [...(records.get(key) ? [key] : []), ...(settings && !parent ? [settingsKey] : [])];
      return unused.map((each) => ({ key: each, value: undefined }));
    }
    const before = readPullRequests(records, stack);
    const value = change(before);
    return canonicalJson(value) === canonicalJson(before) ? [] : [{ key, value }];
  });
