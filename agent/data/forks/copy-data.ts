import { ShoalError } from '../../../protocol/errors.ts';
import type { OperationId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import { isStackDataOperation } from '../../../protocol/schemas/foundation/operation.ts';
import type { RestoreTarget } from '../../../protocol/schemas/stacks/stack-snapshot.ts';
import { formatBytes } from '../../../protocol/units.ts';
import { sendToAllHosts } from '../../foundation/hosts/send-to-all-hosts.ts';
import { failureOf } from '../../foundation/operations/steps.ts';
import type { ChangeSet } from '../../stacks/deploys/core/change-set.ts';
import type { ForkVolume } from '../../stacks/deploys/core/fork-changes.ts';
import { firstStartDeadline } from '../../stacks/deploys/deploy-app.ts';
import { withLastOutput } from '../../stacks/deploys/last-output.ts';
import { targetOfMember } from '../../stacks/deploys/snapshots/core/plan-restore.ts';
import { fullNameOf } from '../../stacks/deploys/snapshots/core/stack-data.ts';
import type { StackStep } from '../../stacks/deploys/stack-step.ts';
import { stackSnapshotIdOf } from '../../storage/snapshots/core/members.ts';
import { stackSnapshotRecords } from '../../storage/snapshots/records.ts';
import { currentCopy } from '../../storage/volumes/core/copies.ts';
import { linkRecords } from '../../traffic/network/records.ts';
import { forkOf } from '../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { forkActorOf } from './core/forks.ts';
import { snapshotDeletions } from './core/leftovers.ts';
import type { ForksDeps } from './deps.ts';

/** How long a fork waits for another operation on the same volumes, such as a backup or the snapshot of another fork. */
const BUSY_MS = 30 * 60_000;
/** How long the records of a finished operation may take to arrive. */
const RECORDS_MS = 30_000;
const RETRY_MS = { first: 1_000, max: 60_000 };

/** Sends a command as soon as no other operation uses its volumes. @throws ShoalError its refusal */
async function sendWhenFree({ clock, records }: ForksDeps, step: StackStep, command: Command) {
  const deadlineMs = clock.monotonicMs() + BUSY_MS;
  for (let waitMs = RETRY_MS.first; ; waitMs = Math.min(2 * waitMs, RETRY_MS.max)) {
    try {
      const actor = forkOf(records, step.stack) && forkActorOf(records, step.stack);
      return await step.send(command.kind, command, { actor, mayBeRefused: true });
    } catch (error) {
      if (!(error instanceof ShoalError) || error.code !== 'in-progress' || clock.monotonicMs() >= deadlineMs)
        throw error;
      await step.scope.sleep(msg('forks.waiting', { reason: error.codedMessage }), waitMs);
    }
  }
}

/** Runs an operation on data to its end, and shows its progress. @throws ShoalError its refusal or failure */
async function perform(
  deps: ForksDeps,
  step: StackStep,
  command: Command,
  describe: (size: string) => Message,
): Promise<OperationId | undefined> {
  const id = await sendWhenFree(deps, step, command);
  await step.scope.join(id, () => {
    const child = id && deps.platform.operation(id);
    const steps: readonly { readonly bytes?: number }[] = child && isStackDataOperation(child) ? child.steps : [];
    step.scope.progress({ status: describe(formatBytes(steps.reduce((sum, { bytes = 0 }) => sum + bytes, 0))) });
  });
  return id;
}

/** Waits for the records that an operation has written. @throws ShoalError conflict */
async function awaitRecords<T>(
  { clock }: ForksDeps,
  step: StackStep,
  source: string,
  read: () => T | undefined | false,
): Promise<T> {
  const deadlineMs = clock.monotonicMs() + RECORDS_MS;
  const isOver = () => Boolean(read()) || clock.monotonicMs() >= deadlineMs;
  await step.scope.wait(msg('forks.waiting-for-records', { source }), isOver);
  const found = read();
  if (!found) throw new ShoalError('conflict', msg('forks.source-changed', { source }));
  return found;
}

/** Takes one snapshot of the source and its databases, and returns where the data of each volume is. */
async function snapshotTargets(deps: ForksDeps, step: StackStep, source: string, volumes: readonly ForkVolume[]) {
  const { records } = deps;
  const id = await perform(deps, step, { kind: 'stack-snapshot.create', stack: source }, (size) =>
    msg('forks.taking-snapshot', { source, size }),
  );
  return awaitRecords(deps, step, source, () => {
    const set = id && records.get(stackSnapshotRecords.key(source, stackSnapshotIdOf(id)));
    // A deploy since the plan may have migrated the data, which then no longer fits the fork's images.
    if (set?.revision?.number !== forkOf(records, step.stack)?.revision) return false;
    const targets = volumes.flatMap(({ from, stack, volume, hostId }) => {
      const member = set?.members.find((each) => fullNameOf(each) === from);
      const target = set && member && targetOfMember(records, set, member, { stack, volume });
      return target ? { ...target, hostId } : [];
    });
    return targets.length === volumes.length && targets;
  });
}

/** @throws ShoalError that names the database, with its last output */
async function startDatabases(step: StackStep, commands: readonly Command[], healthyDeadlineMs: number | undefined) {
  for (const [index, command] of commands.entries()) {
    const id = await step.send(`databases ${index}`, command);
    step.scope.progress({ status: msg('forks.starting-databases') });
    if (command.kind !== 'app.deploy') continue;
    const [name, scope] = [command.app, { deps: step.deps, stack: command.stack, signal: step.signal }];
    const check = healthyDeadlineMs ? firstStartDeadline(scope, { name, rollout: { healthyDeadlineMs } }) : undefined;
    const failure = await failureOf(step.scope.join(id, check));
    if (failure === undefined) continue;
    if (failure.code === 'cancelled') throw failure;
    const { code, codedMessage: reason } = await withLastOutput(scope, name, failure);
    throw new ShoalError(code, msg('stacks.app-failed', { name, reason }));
  }
}

/** Gives a new fork, or a removed stack that is restored, its secrets, data and running databases. Its apps are deployed after this. */
export async function copyData(deps: ForksDeps, step: StackStep, { fork }: ChangeSet): Promise<void> {
  const { records } = deps;
  const { stack } = step;
  const isFork = step.operation.kind === 'stack-fork';
  const source = isFork ? (await awaitRecords(deps, step, stack, () => forkOf(records, stack))).source : stack;
  const { objects = [], volumes = [], databases = [] } = fork ?? {};
  // Each host applies the limits from its own catalog.
  await sendToAllHosts(deps, stackRecords.key(stack), step);
  await step.perform('objects', objects);
  const isFilled = () => volumes.every((each) => currentCopy(records, each.stack, each.volume));
  // A removed stack may have kept its volumes, with other data.
  if (!isFilled() || (!isFork && volumes.length > 0)) {
    const stored = volumes.flatMap(({ data, from: _, ...volume }): RestoreTarget[] =>
      data ? [{ ...volume, ...data }] : [],
    );
    const targets = stored.length > 0 ? stored : await snapshotTargets(deps, step, source, volumes);
    await perform(deps, step, { kind: 'stack-snapshot.restore', stack, targets }, (size) =>
      msg('forks.filling', { size }),
    );
    await awaitRecords(deps, step, source, isFilled);
  }
  // A snapshot that cannot be deleted now is deleted with the fork.
  for (const command of snapshotDeletions(records, stack, source))
    await failureOf(
      step.send(`delete ${command.snapshot}`, command, { actor: forkActorOf(records, stack), mayBeRefused: true }),
    );
  await startDatabases(step, databases, fork?.healthyDeadlineMs);
  for (const { key } of records.list(linkRecords.prefix(stack))) await sendToAllHosts(deps, key, step);
}
