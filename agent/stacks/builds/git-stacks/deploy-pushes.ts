import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { isStackOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import type { Result } from '../../../foundation/lib/controllers/controller.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { isRestoreWaiting } from '../../../workloads/apps/core/restore-pause.ts';
import { restoreRecord, stackRecords } from '../../../workloads/apps/records.ts';
import { transient } from '../../deploys/execution.ts';
import { gitStackRecords, pushRecords, readPushState } from '../../deploys/git-records.ts';
import { mayPerform } from '../../deploys/stack-controllers.ts';
import { buildRecords } from '../records.ts';
import { nextStep } from './core/next-step.ts';
import type { GitStacksDeps } from './deps.ts';
import { cancelBuilds } from './push-builds.ts';
import { PushTask } from './push-task.ts';
import { onStackSteward, RETRY, stackIn } from './steward.ts';

/** How long a push is retried while the forge or the mesh does not respond. */
const RETRY_FOR_MS = 120_000;
const FIRST_RETRY_MS = 250;

/** The failures in a row of a push. Times are on the monotonic clock. */
interface Failures {
  readonly pushId: string;
  readonly count: number;
  readonly sinceMs: number;
  readonly dueMs: number;
}

/** Takes each push from its commit to a revision. The key is the name of a stack. */
export function deployPushes(deps: GitStacksDeps): void {
  const { controllers, catalog, records, runningOperations, clock } = deps;
  const failures = new Map<string, Failures>();
  const hasPushes = (stack: string) => records.get(pushRecords.key(stack)) !== undefined;

  async function advance(stack: string, pushId: string, task: PushTask, signal: AbortSignal): Promise<Result> {
    const known = failures.get(stack);
    const { count = 0, sinceMs = clock.monotonicMs(), dueMs = -Infinity } = known?.pushId === pushId ? known : {};
    if (dueMs > clock.monotonicMs()) return { requeueAfterMs: dueMs - clock.monotonicMs() };
    failures.delete(stack);
    try {
      await task.advance(signal);
    } catch (error) {
      if (signal.aborted) throw error;
      if (!(error instanceof ShoalError)) {
        deps.log.error({ error, push: pushId }, 'a push failed unexpectedly');
        return task.end('failed', msg('pushes.internal', { id: pushId, host: deps.name }));
      }
      if (task.isOutdated) return;
      const isEdited = error.codedMessage.code === 'overrides.edited-since-plan';
      const isTransient = transient.has(error.code) || error.code === 'git-unavailable' || isEdited;
      if (!isTransient || clock.monotonicMs() - sinceMs > RETRY_FOR_MS)
        return task.end('failed', error.codedMessage, isTransient);
      const requeueAfterMs = backoffMs(count + 1, FIRST_RETRY_MS, RETRY.maxMs);
      failures.set(stack, { pushId, sinceMs, count: count + 1, dueMs: clock.monotonicMs() + requeueAfterMs });
      if (count > 0) await task.explain(error.codedMessage);
      return { requeueAfterMs };
    }
  }

  controllers.define({
    ...onStackSteward,
    name: 'stack-pushes',
    watches: [
      watchRecords(catalog, [gitStackRecords, pushRecords, stackRecords, buildRecords], (key) =>
        stackIn(key).filter(hasPushes),
      ),
      runningOperations.watch(isStackOperation, ({ stack }) => [stack].filter(hasPushes)),
      watchRecords(catalog, [restoreRecord]),
    ],
    keys: () => catalog.keys(pushRecords.prefix()).flatMap(stackIn),
    forget: (stack) => failures.delete(stack),
    async reconcile(stack, signal) {
      if (isRestoreWaiting(records)) return;
      const gitStack = records.get(gitStackRecords.key(stack));
      if (gitStack === undefined) return deletePushes(deps, stack, signal);
      const step = nextStep(records, readPushState(records, gitStack));
      if (step === undefined) return;
      // The majority continues the same push, or has removed the stack.
      if (!mayPerform(deps, step.push)) return { requeueAfterMs: RETRY.firstMs };
      const task = new PushTask(deps, gitStack, step.push);
      if (step.type === 'plan') return advance(stack, step.push.id, task, signal);
      await (step.type === 'end' ? task.end(step.outcome, step.reason) : task.explain(step.reason));
    },
  });
}

/** Cleans up after a disconnected stack. It needs the tombstone, because missing settings may still be replicating. */
async function deletePushes(deps: GitStacksDeps, stack: string, signal: AbortSignal): Promise<void> {
  const { catalog, records, steward } = deps;
  const key = pushRecords.key(stack);
  const isOrphan = () => catalog.record(gitStackRecords.key(stack))?.deleted && records.get(key) !== undefined;
  if (!isOrphan()) return;
  await cancelBuilds(deps, stack, [], signal);
  await steward.change(stackRecords.key(stack), () => (isOrphan() ? [{ key, value: undefined }] : []));
}
