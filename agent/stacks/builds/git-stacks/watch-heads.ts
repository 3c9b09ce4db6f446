import { STACK_POLL_MS } from '../../../../protocol/build-summary.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { GitHead } from '../../../../protocol/schemas/stacks/git-stack.ts';
import { watchRecords } from '../../../foundation/catalog/watch-records.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { isRestoreWaiting } from '../../../workloads/apps/core/restore-pause.ts';
import { localContext } from '../../../workloads/apps/local-decisions.ts';
import { restoreRecord } from '../../../workloads/apps/records.ts';
import {
  type GitStackRecord,
  gitStackRecords,
  type PushState,
  pushRecords,
  pushStateWrite,
  readPushState,
} from '../../deploys/git-records.ts';
import { hasHalf } from '../../deploys/stack-controllers.ts';
import { isPending } from '../triggers/core/deliveries.ts';
import { withHead, withProblem } from './core/heads.ts';
import { pushActor } from './core/push-rights.ts';
import { addPush } from './core/pushes.ts';
import type { GitStacksDeps } from './deps.ts';
import { findHead } from './repository.ts';
import { changePushes, onStackSteward, RETRY, stackIn } from './steward.ts';

/** One failed request is not worth an alert. */
const FAILURES_BEFORE_PROBLEM = 3;

interface Schedule {
  readonly updatedAt: string;
  /** On the monotonic clock. */
  checkedMs: number;
  failures: number;
}

/** Turns webhook deliveries and polls into pushes. Both only ask the repository for its head. */
export function watchHeads(deps: GitStacksDeps): void {
  const { controllers, catalog, records, clock } = deps;
  const schedules = new Map<string, Schedule>();
  controllers.define({
    ...onStackSteward,
    name: 'stack-heads',
    watches: [watchRecords(catalog, [gitStackRecords, pushRecords], stackIn), watchRecords(catalog, [restoreRecord])],
    keys: () => catalog.keys(gitStackRecords.prefix()).flatMap(stackIn),
    forget: (stack) => schedules.delete(stack),
    async reconcile(stack, signal) {
      const gitStack = records.get(gitStackRecords.key(stack));
      if (gitStack === undefined || isRestoreWaiting(records)) return void schedules.delete(stack);
      const known = schedules.get(stack);
      const { updatedAt } = gitStack;
      const schedule = known?.updatedAt === updatedAt ? known : { updatedAt, checkedMs: -Infinity, failures: 0 };
      schedules.set(stack, schedule);
      const pauseMs = pauseOf(deps, gitStack, schedule);
      if (pauseMs === undefined) return;
      const leftMs = schedule.checkedMs + pauseMs - clock.monotonicMs();
      if (leftMs > 0) return { requeueAfterMs: leftMs };
      // The majority may have removed the stack, and deploys the same commits.
      if (!hasHalf(deps)) return { requeueAfterMs: RETRY.maxMs };
      await checkHead(deps, gitStack, schedule, signal);
      return { requeueAfterMs: 0 };
    },
  });
}

/**
 * Returns the time between two checks, or undefined if none is needed. Polling begins with the first deploy. A stack whose pushes
 * were lost in a partition gets a new one in the same way, even if its commit is pinned.
 */
function pauseOf({ records }: GitStacksDeps, stack: GitStackRecord, { failures }: Schedule): number | undefined {
  const { deliveries, pushes, problem, head } = readPushState(records, stack);
  if (stack.pin && pushes.length > 0 && pushes[0]?.state !== 'superseded') return undefined;
  if (deliveries.some(isPending) || (failures > 0 && problem === undefined))
    return failures === 0 ? 0 : backoffMs(failures, RETRY.firstMs, RETRY.maxMs);
  if (!stack.isStarted && pushes.length === 0) return undefined;
  // Even without polling, a commit that was missed is deployed when the repository responds again.
  return (stack.settings.pollIntervalMs ?? STACK_POLL_MS) || (problem || !head ? STACK_POLL_MS : undefined);
}

async function checkHead(deps: GitStacksDeps, gitStack: GitStackRecord, schedule: Schedule, signal: AbortSignal) {
  const { records, clock, events } = deps;
  const { stack } = gitStack;
  const before = readPushState(records, gitStack);
  const head = await findHead(deps, gitStack, signal).catch((error: unknown) =>
    error instanceof ShoalError && !signal.aborted ? error : Promise.reject(error),
  );
  schedule.checkedMs = clock.monotonicMs();
  const reason = head instanceof ShoalError ? head.codedMessage : await saveHead(deps, gitStack, before, head);
  if (reason === undefined) schedule.failures = 0;
  else if (++schedule.failures >= FAILURES_BEFORE_PROBLEM) {
    const isChanged = await changePushes(deps, gitStack, (state) => [pushStateWrite(withProblem(state, reason))]);
    if (isChanged && before.problem === undefined)
      events.record({
        kind: 'git-stack.unreadable',
        message: msg('pushes.event-unreadable', { stack, reason }),
        stack,
      });
  }
}

/** Starts a push if the head has moved. Returns why that is refused: its operation uses the team's share, as that of a command does. */
async function saveHead(deps: GitStacksDeps, gitStack: GitStackRecord, before: PushState, head: GitHead) {
  const { records, steward } = deps;
  let refusal: Message | undefined;
  await changePushes(deps, gitStack, (current) => {
    const { state, trigger } = withHead(current, before, head);
    if (trigger === undefined) return [pushStateWrite(state)];
    const actor = pushActor(records, gitStack);
    const command = { kind: 'git-stack.push', stack: gitStack.stack, trigger, ...head } as const;
    const added = addPush(state, head, { trigger }, records, localContext(deps, actor));
    const verdict = (added.ok && steward.refusalOf(added.writes, records, { command, actor })) || added;
    if (verdict.ok) return verdict.writes;
    refusal = verdict.codedDetail;
    return [];
  });
  return refusal;
}
