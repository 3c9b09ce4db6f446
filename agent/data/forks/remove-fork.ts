import { ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import { isSequential } from '../../../protocol/schemas/foundation/operation.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import { networksNamedAfter } from '../../stacks/deploys/core/inventory.ts';
import type { StackStep } from '../../stacks/deploys/stack-step.ts';
import { forkOf } from '../../workloads/apps/core/stacks.ts';
import { forkActorOf } from './core/forks.ts';
import { isBusy, objectDeletions, sourceBackupDeletions, workloadDeletions } from './core/leftovers.ts';
import type { ForksDeps } from './deps.ts';

/** A removal gives up after this long without progress. */
const STALLED_MS = 5 * 60_000;
const PAUSE_MS = { first: 100, max: 30_000 };

/** Returns the commands that can be sent now, or undefined if nothing is left. An empty list means that it must wait. */
function nextCommands({ records, runningOperations, platform }: ForksDeps, stack: string): Command[] | undefined {
  const source = forkOf(records, stack)?.source;
  if (source === undefined) return undefined;
  const copying = runningOperations
    .list(isSequential)
    .filter(({ kind }) => kind === 'backup' || kind === 'restore')
    .filter((each) => each.actor === forkActorOf(records, stack).id);
  if (copying.length > 0)
    return copying.flatMap(({ id, cancelRequested, isCommitted, problem }): Command[] =>
      cancelRequested || isCommitted || problem ? [] : [platform.cancellationOf(id)],
    );
  const workloads = workloadDeletions(records, stack);
  if (workloads.length > 0 || isBusy(records, stack)) return workloads;
  const networks = networksNamedAfter(records, stack).map((network): Command => ({ kind: 'network.delete', network }));
  const objects = [...sourceBackupDeletions(records, stack, source), ...objectDeletions(records, stack), ...networks];
  return objects.length > 0 ? objects : undefined;
}

/** Deletes everything in a fork, and the backup that it took of its source. @throws ShoalError conflict */
export async function removeFork(deps: ForksDeps, step: StackStep): Promise<void> {
  const { runner, records, clock } = deps;
  const { stack, signal } = step;
  let state = '';
  let sinceMs = clock.monotonicMs();
  let pauseMs = PAUSE_MS.first;
  for (let commands = nextCommands(deps, stack); commands !== undefined; commands = nextCommands(deps, stack)) {
    const refusals: Message[] = [];
    for (const command of commands) {
      const refusal = await failureOf(
        runner.run(command, { actor: forkActorOf(records, stack), isAutomatic: true, signal }),
      );
      signal.throwIfAborted();
      if (refusal !== undefined && refusal.code !== 'not-found') refusals.push(refusal.codedMessage);
    }
    const next = JSON.stringify(commands);
    if (next !== state) [state, sinceMs, pauseMs] = [next, clock.monotonicMs(), PAUSE_MS.first];
    if (clock.monotonicMs() - sinceMs >= STALLED_MS) {
      const reason = refusals[0] ?? msg('forks.still-stopping');
      throw new ShoalError('conflict', msg('forks.not-removed', { stack, reason }));
    }
    await pause(clock, pauseMs, signal);
    signal.throwIfAborted();
    // Each refusal is an event, so those are repeated less often.
    pauseMs = Math.min(2 * pauseMs, refusals.length > 0 ? PAUSE_MS.max : 1_000);
  }
}
