import { limits } from '../../protocol/limits.ts';
import type { PreviewsRecord } from '../../protocol/schemas/preview.ts';
import { previewParentOf } from '../apps/core/groups.ts';
import { isRestoreWaiting } from '../apps/core/restore-pause.ts';
import type { Actor } from '../catalog/core/permission.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import { canonicalJson } from '../lib/core/canonical-json.ts';
import { hasHalf } from '../stacks/stack-controllers.ts';
import type { PreviewsDeps } from './deps.ts';
import { previewRecords } from './records.ts';

/** Creates and empties the groups of previews. Nothing from a repository is deployed with its rights. */
export const CONTROLLER: Actor = { id: 'shoal', role: 'admin' };

/** A slow forge must not hold up other stacks. The forge port limits how many requests run, and lets teams take turns. */
export const onParentSteward = {
  stewardKey: previewRecords.key,
  requires: ['synced', 'connected'],
  concurrency: limits.groups,
} as const;

/** How long work waits for something that no watch reports. */
export const WAIT_MS = 30_000;

/** A minority would create each preview a second time, and a mesh that is being restored has old records. */
export const mayAct = (deps: PreviewsDeps): boolean => hasHalf(deps) && !isRestoreWaiting(deps.records);

/** Returns the group in the key of a record, or its parent if it is a preview. */
export function parentIn(view: CatalogView, key: string): string {
  const [, group = ''] = key.split('/');
  return previewParentOf(view, group) ?? group;
}

/** Changes the current record of a stack's previews. Undefined deletes it. */
export function changePreviews(
  { steward, records }: PreviewsDeps,
  group: string,
  change: (record: PreviewsRecord) => PreviewsRecord | undefined,
): Promise<void> {
  const key = previewRecords.key(group);
  return steward.change(key, () => {
    const before = records.get(key);
    const value = before && change(before);
    return canonicalJson(value ?? null) === canonicalJson(before ?? null) ? [] : [{ key, value }];
  });
}
