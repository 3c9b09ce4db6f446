import { msg } from '../../../../protocol/messages/message.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { changeOperation } from '../../../foundation/operations/change-operation.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { gitStackRecords, pushRecords, pushStateWrite } from '../../deploys/git-records.ts';
import { pushOperation, supersedeOpen, withResults } from './core/pushes.ts';
import type { GitStacksDeps } from './deps.ts';
import { cancelBuilds } from './push-builds.ts';
import { changePushes, onStackSteward, RETRY, stackIn } from './steward.ts';

/** Copies the state of each push from its operation to the stack's history, which is kept for longer. The key is the name of a stack. */
export function recordPushes(deps: GitStacksDeps): void {
  const { controllers, catalog, records, runningOperations, mesh, clock } = deps;
  controllers.define({
    ...onStackSteward,
    name: 'stack-pushes',
    watches: [
      watchRecords(catalog, [gitStackRecords, pushRecords], stackIn),
      runningOperations.watch(pushOperation.is, ({ stack }) => (stack ? [stack] : [])),
    ],
    keys: () => catalog.keys(pushRecords.prefix()).flatMap(stackIn),
    async reconcile(stack, signal) {
      // After a partition, an operation may arrive before the newer history that this would overwrite.
      if (!mesh.hasEveryRecord()) return { requeueAfterMs: RETRY.firstMs };
      const gitStack = records.get(gitStackRecords.key(stack));
      if (gitStack === undefined) return deletePushes(deps, stack, signal);
      await changePushes(deps, gitStack, (state) => [pushStateWrite(withResults(records, state, clock.nowMs()))]);
    },
  });
}

/** Cleans up after a disconnected stack. It needs the tombstone, because missing settings may still be replicating. */
async function deletePushes(deps: GitStacksDeps, stack: string, signal: AbortSignal): Promise<void> {
  const { catalog, records, clock } = deps;
  const key = pushRecords.key(stack);
  const isOrphan = () => catalog.record(gitStackRecords.key(stack))?.deleted && records.get(key) !== undefined;
  if (!isOrphan()) return;
  await cancelBuilds(deps, stack, signal);
  await changeOperation(deps, stackRecords.key(stack), () => {
    const state = records.get(key);
    if (!isOrphan() || state === undefined) return [];
    return [{ key, value: undefined }, ...supersedeOpen(records, state, msg('pushes.disconnected'), clock.nowMs())];
  });
}
