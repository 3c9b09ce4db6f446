import { msg } from '../../../../protocol/messages/message.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { changeOperation } from '../../../foundation/operations/change-operation.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { supersedeOpen } from '../../deploys/core/push-states.ts';
import { gitStackRecords, pushRecords } from '../../deploys/git-records.ts';
import type { GitStacksDeps } from './deps.ts';
import { cancelBuilds } from './push-builds.ts';
import { onStackSteward, stackIn } from './steward.ts';

/** Cleans up after a disconnected stack. The key is the name of a stack. */
export function cleanUpPushes(deps: GitStacksDeps): void {
  const { controllers, catalog } = deps;
  controllers.define({
    ...onStackSteward,
    name: 'stack-pushes',
    watches: [watchRecords(catalog, [gitStackRecords, pushRecords], stackIn)],
    keys: () => catalog.keys(pushRecords.prefix()).flatMap(stackIn),
    reconcile: (stack, signal) => deletePushes(deps, stack, signal),
  });
}

/** It needs the tombstone of the connection, because missing settings may still be replicating. */
async function deletePushes(deps: GitStacksDeps, stack: string, signal: AbortSignal): Promise<void> {
  const { catalog, records, clock } = deps;
  const key = pushRecords.key(stack);
  const isOrphan = () => catalog.record(gitStackRecords.key(stack))?.deleted && records.get(key) !== undefined;
  if (!isOrphan()) return;
  await cancelBuilds(deps, stack, signal);
  await changeOperation(deps, stackRecords.key(stack), () => {
    if (!isOrphan()) return [];
    return [{ key, value: undefined }, ...supersedeOpen(records, stack, msg('pushes.disconnected'), clock.nowMs())];
  });
}
