import { ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { WebhookDelivery } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import { matchesRef } from '../core/refs.ts';
import type { GitRef } from '../source/git.ts';
import { isBuilt } from './core/build-history.ts';
import { isPending, settled } from './core/deliveries.ts';
import { planPoll } from './core/plan-poll.ts';
import { DETAIL_MAX, type TriggerTask } from './trigger-task.ts';

/** Most forges do not repeat a delivery, so Shoal retries it for this long. */
const RETRY_FOR_MS = 120_000;
/** Their hashes must fit in one record. */
const POLLED_REFS_MAX = 4_000;

/** Builds the current heads of the refs that pending deliveries name. @throws ShoalError if it should be retried */
export async function handleDeliveries(task: TriggerTask): Promise<void> {
  // Taken first: the list of heads may be too old for a delivery that arrives later.
  const pending = task.state.deliveries.filter(isPending);
  try {
    const heads = await listHeads(task);
    for (const delivery of pending) {
      const pushed = heads.filter(({ ref }) => delivery.refs.includes(ref));
      if (pushed.length === 0) await settle(task, delivery, 'ignored', msg('triggers.ref-deleted'));
      else if (await buildNew(task, 'webhook', pushed)) await settle(task, delivery, 'built');
      else await settle(task, delivery, 'ignored', msg('triggers.already-built'));
    }
  } catch (error) {
    if (!(error instanceof ShoalError) || task.signal.aborted) throw error;
    for (const delivery of pending) {
      const isExpired = elapsedMs(task.deps.clock, delivery.receivedAt) > RETRY_FOR_MS;
      await settle(task, delivery, isExpired ? 'failed' : 'pending', error.codedMessage);
      if (isExpired && delivery === pending[0]) report(task, error.codedMessage);
    }
    throw error;
  }
}

/** Builds the heads that have changed since the last poll. A failure is stored, and reported when it begins. */
export async function poll(task: TriggerTask): Promise<void> {
  try {
    const heads = await listHeads(task);
    if (heads.length > POLLED_REFS_MAX)
      throw new ShoalError('too-large', msg('triggers.too-many-refs', { max: POLLED_REFS_MAX }));
    const { changed, polled } = planPoll(task.definition.spec.git, heads, task.state.polled);
    await buildNew(task, 'poll', changed);
    await task.update((state) => ({ ...state, polled }));
    if (heads.length === 0) throw new ShoalError('not-found', msg('triggers.no-matching-ref'));
    await task.update(({ pollProblem: _solved, ...state }) => state);
  } catch (error) {
    if (!(error instanceof ShoalError) || task.signal.aborted) throw error;
    if (task.state.pollProblem === undefined) report(task, error.codedMessage);
    await task.update((state) => ({ ...state, pollProblem: toDetail(error.codedMessage, DETAIL_MAX) }));
  }
}

/** Forgets the last poll, so that polling does not build everything that was pushed while it was off. */
export const forgetPoll = (task: TriggerTask): Promise<void> =>
  task.update(({ polled: _polled, pollProblem: _problem, ...state }) => state);

async function listHeads(task: TriggerTask): Promise<GitRef[]> {
  const refs = await task.deps.git.listRefs(await task.remote(), task.signal);
  return refs.filter(({ ref }) => matchesRef(task.definition.spec.git, ref));
}

/** Returns whether it started a build. */
async function buildNew(task: TriggerTask, trigger: 'webhook' | 'poll', heads: readonly GitRef[]): Promise<boolean> {
  const unbuilt = heads.filter((head) => !isBuilt(task.history, head));
  for (const head of unbuilt) await task.startBuild(trigger, head);
  return unbuilt.length > 0;
}

function settle(
  task: TriggerTask,
  { id }: WebhookDelivery,
  state: WebhookDelivery['state'],
  reason?: Message,
): Promise<void> {
  return task.update((current) => ({
    ...current,
    deliveries: current.deliveries.map((each) =>
      each.id === id && isPending(each) ? settled(each, state, reason) : each,
    ),
  }));
}

function report({ deps, definition: { stack, name } }: TriggerTask, reason: Message): void {
  const message = msg('triggers.event-failed', { definition: `${stack}/${name}`, reason });
  deps.events.record({ kind: 'build.trigger-failed', message, stack });
}
