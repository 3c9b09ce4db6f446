import { ShoalError } from '../../../../protocol/errors.ts';
import { resolvedImage } from '../../../../protocol/images/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { queueName } from '../../../../protocol/stacks/build-summary.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { REFS_MAX } from '../core/refs.ts';
import { noHeads } from '../git-remote.ts';
import { planCheck, withCheck, withProblem } from './core/plan-check.ts';
import type { TriggerTask } from './trigger-task.ts';

/** One failed request is not worth an alert. */
const FAILURES_BEFORE_PROBLEM = 3;

/**
 * Asks the repository for its heads, and lets the subject follow them. Polls and deliveries both do only this.
 *
 * @param failures how many checks in a row have failed
 * @throws ShoalError if it should be retried
 */
export async function checkHeads(task: TriggerTask, failures: number): Promise<void> {
  const { deps, subject, state: before } = task;
  try {
    const check = planCheck(subject, await task.listHeads(), before);
    const started = await task.follow(check);
    if (started === undefined) return;
    await task.update((state) => withCheck(state, check, started));
    if (check.heads.length === 0) throw noHeads(subject.git);
    if (check.heads.length > REFS_MAX && subject.git.pollIntervalMs !== 0)
      throw new ShoalError('too-large', msg('triggers.too-many-refs', { max: REFS_MAX }));
    await task.update(({ problem: _solved, ...state }) => state);
  } catch (error) {
    if (!(error instanceof ShoalError) || task.signal.aborted || failures + 1 < FAILURES_BEFORE_PROBLEM) throw error;
    const reason = error.codedMessage;
    await task.update((state) => withProblem(state, reason));
    const message = msg('triggers.event-failed', { definition: queueName(subject), reason });
    if (before.problem === undefined) deps.events.record({ kind: 'git.unreadable', message, stack: subject.stack });
    throw error;
  }
}

/** Builds a subject's commit again if the tag of one of its base images has moved. @throws ShoalError if it should be retried */
export async function checkBases(task: TriggerTask): Promise<void> {
  const { deps, subject, actor, signal } = task;
  const rebuild = task.findRebuild();
  const moved = new Set<string>();
  for (const base of rebuild?.bases ?? []) {
    const found = await deps.platform.images.resolve(base.image, { actor, stack: subject.stack, signal });
    const current = found && resolvedImage(found.repository, found.digest);
    if (current !== undefined && current !== base.resolvedImage) moved.add(current);
  }
  const rebuiltFor = hashHex([rebuild?.id, ...moved].join());
  // A push during the lookups uses the new bases anyway, and must not be superseded.
  if (moved.size === 0 || task.state.rebuiltFor === rebuiltFor || task.findRebuild()?.id !== rebuild?.id) return;
  if (await rebuild?.start()) await task.update((state) => ({ ...state, rebuiltFor }));
}
