import { isTemporary, ShoalError } from '../../../../protocol/errors.ts';
import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { backoffMs } from '../../../foundation/lib/core/backoff.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { defineOperation, type OperationKind } from '../../../foundation/operations/operation-kind.ts';
import type { StepOptions } from '../../../foundation/operations/steps.ts';
import { LONG_TIMEOUT } from '../../../foundation/operations/steps.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { isOfHead } from '../../deploys/core/history.ts';
import { deployIdOf, holdOf, pushesOf } from '../../deploys/core/push-states.ts';
import { isOutage } from '../core/is-outage.ts';
import { pushActor } from './core/push-rights.ts';
import { pushOperation, shortCommit } from './core/pushes.ts';
import type { GitStacksDeps } from './deps.ts';
import { PushSteps } from './push-steps.ts';
import { connectedStack } from './repository.ts';
import { RETRY } from './steward.ts';

/** Enough for the builds of the largest stack, and for many changes while a push waits. */
const PLAN_ATTEMPTS_MAX = 50;
/** How long a plan is retried while the forge or the mesh does not respond. */
const RETRY_FOR_MS = 120_000;
const FIRST_RETRY_MS = 250;

/** The options of the steps from whose facts the `deploys` module derives the state of a push. A plan follows each wait. */
const PLANS: StepOptions = { facts: { isWaitExpected: false } };
const BUILDS: StepOptions = { facts: { isBuilding: true, isWaitExpected: true } };
const CONFIRMS: StepOptions = { facts: { isBuilding: false, isWaitExpected: true } };

/** Takes a push from its commit to a running stack. After each wait it plans again, because the stack may have changed. */
export const deployPush = (deps: GitStacksDeps): OperationKind =>
  defineOperation(pushOperation, {
    stewardKey: ({ stack = '' }) => stackRecords.key(stack),
    actor: ({ stack = '' }) => pushActor(deps.records, { stack }),
    // A push whose deploy has begun follows it to its end, even if the stack is disconnected.
    isReferenced: (view, { id, stack = '' }) =>
      pushesOf(view, stack).some((push) => push.id === id && !push.finishedAt) ||
      deployIdOf(readOperation(view, id)) !== undefined,
    retry: (record) => retryCommand(deps.records, record),
    plan: ({ input }) => [`plan-commit ${shortCommit(input)}`, `deploy-commit ${shortCommit(input)}`],
    async run(op) {
      const push = new PushSteps(deps, op);
      const nameOf = stepNamer(shortCommit(op.input));
      op.undo('cancel-builds', (step) => push.cancelBuilds(step));
      op.atEnd(({ problem, notes = [] }) => {
        if (problem) op.setFacts({ hasFailedByOutage: [problem, ...notes].map(fromDetail).some(isOutage) });
        return [];
      });
      for (let plans = 0; plans < PLAN_ATTEMPTS_MAX; plans++) {
        const next = await op.step(nameOf('plan-commit'), (step) => push.plan(step), {
          ...duringOutages(deps.clock),
          ...PLANS,
        });
        if (next === 'build') await op.step(nameOf('build-commit'), (step) => push.waitForBuilds(step), BUILDS);
        if (next === 'wait') await op.step(nameOf('queue-commit'), (step) => push.waitForStack(step));
        if (next === 'confirm') await op.step(nameOf('confirm-commit'), (step) => push.waitForMember(step), CONFIRMS);
        if (next !== 'deploy') continue;
        // The stack's operation has the point of no return, so the step passes a cancellation on to it.
        if (await op.step(nameOf('deploy-commit'), (step) => push.deploy(step), { isUninterruptible: true })) return;
      }
      throw new ShoalError('conflict', msg('stacks.changed', { stack: op.stack }));
    },
  });

/** Returns a function that names steps after the commit, and numbers those that are repeated. */
function stepNamer(commit: string) {
  const counts = new Map<string, number>();
  return <Verb extends string>(verb: Verb): `${Verb} ${string}` => {
    const count = (counts.get(verb) ?? 0) + 1;
    counts.set(verb, count);
    return count === 1 ? `${verb} ${commit}` : `${verb} ${commit} (${count})`;
  };
}

/** Returns the options of a step that reads the repository. The git port has its own time limits. */
function duringOutages(clock: Clock): StepOptions {
  let firstFailureMs: number | undefined;
  return {
    ...LONG_TIMEOUT,
    retry(error, attempt) {
      firstFailureMs ??= clock.monotonicMs();
      const isDue = isTemporary(error) && clock.monotonicMs() - firstFailureMs <= RETRY_FOR_MS;
      return isDue ? backoffMs(attempt, FIRST_RETRY_MS, RETRY.maxMs) : undefined;
    },
  };
}

/** Only the latest push can be repeated, because a stack follows the head of its branch. A rollback holds. @throws ShoalError */
function retryCommand(view: CatalogView, { id, stack = '' }: SequentialRecord): Command {
  const [latest] = pushesOf(view, connectedStack(view, stack).stack);
  if (latest?.id !== id || holdOf(view, stack)?.commit === latest.commit)
    throw new ShoalError('conflict', msg('pushes.not-latest', { stack }));
  const { ref, commit, options = {} } = latest;
  const trigger = isOfHead(latest) ? 'manual' : latest.trigger;
  return { kind: 'git-stack.push', stack, trigger, ref, commit, options };
}
