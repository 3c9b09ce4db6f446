import { ShoalError } from '../../../protocol/errors.ts';
import type { OperationId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { StackInput } from '../../../protocol/schemas/stacks/stack-operation.ts';
import { findStep } from '../../foundation/operations/core/steps.ts';
import type { Op } from '../../foundation/operations/op.ts';
import { failureOf, LONG_TIMEOUT } from '../../foundation/operations/steps.ts';
import type { ChangeSet, PinnedApp } from './core/change-set.ts';
import { inventoryOf } from './core/inventory.ts';
import { hasEnded } from './core/progress.ts';
import type { StacksDeps } from './deps.ts';
import { maskOutput } from './known-values.ts';
import { onStack, type StackStep } from './stack-step.ts';

/** Further apps share one step, so that the record of a removal stays small enough to store. */
export const APPS_WITH_OWN_STEP = 2 * limits.stackApps;

/** Runs tasks in order, also after one has failed. @throws ShoalError the first failure */
export async function inTurn(...tasks: readonly (() => Promise<unknown> | undefined)[]): Promise<void> {
  let first: ShoalError | undefined;
  for (const task of tasks) {
    const failure = await failureOf(Promise.resolve(task()));
    first ??= failure;
  }
  if (first !== undefined) throw first;
}

/** Names the app in the error of some work. The cancellation of the step is no failure of the app. */
export async function blamingApp({ deps, stack, signal }: StackStep, name: string, work: Promise<void>): Promise<void> {
  const failure = await failureOf(work);
  if (failure === undefined) return;
  signal.throwIfAborted();
  const reason = maskOutput(deps, stack, failure.codedMessage);
  throw new ShoalError(failure.code, msg('stacks.app-failed', { name, reason }));
}

/** Deletes apps side by side. Those that depend on others go first. */
export async function deleteApps(
  deps: StacksDeps,
  op: Op<StackInput>,
  names: readonly string[],
  declared: readonly PinnedApp[] = [],
): Promise<void> {
  const first = names.slice(0, APPS_WITH_OWN_STEP);
  const others = names.slice(APPS_WITH_OWN_STEP);
  const deletionOf = (app: string): Command => ({ kind: 'app.delete', stack: op.stack, app });
  const deleteApp = (name: string) => async (step: StackStep) => {
    const dependents = declared.filter(({ dependsOn = [] }) => dependsOn.some(({ app }) => app === name));
    const left = () =>
      dependents.flatMap(({ name }) =>
        first.includes(name) && !hasEnded(step.operation, `delete-app ${name}`) ? name : [],
      );
    await step.scope.wait(
      () => msg('stacks.waiting-for-dependents', { names: left() }),
      () => left().length === 0,
      LONG_TIMEOUT,
    );
    await blamingApp(step, name, step.perform('delete', [deletionOf(name)]));
  };
  const deleteOthers = async (step: StackStep) => {
    const started: (readonly [string, OperationId | undefined])[] = [];
    const start = async (name: string) => void started.push([name, await step.send(name, deletionOf(name))]);
    await inTurn(...others.map((name) => () => blamingApp(step, name, start(name))), () =>
      inTurn(
        ...started.map(
          ([name, id]) =>
            () =>
              blamingApp(step, name, step.scope.join(id)),
        ),
      ),
    );
  };
  await inTurn(
    () =>
      op.all(
        first.map((name) => [`delete-app ${name}`, onStack(deps, deleteApp(name))]),
        { keepsGoing: true },
      ),
    () => (others.length > 0 ? op.step('delete-other-apps', onStack(deps, deleteOthers)) : undefined),
  );
}

/** Returns the commands that delete the stack's networks and secrets, except those to keep. */
export function objectDeletionsOf(
  { records }: StacksDeps,
  stack: string,
  keep: Pick<ChangeSet['before'], 'networks' | 'secrets'>,
): Command[] {
  const { networks, secrets } = inventoryOf(records, stack);
  return [
    ...networks.flatMap((network): Command[] =>
      keep.networks.includes(network) ? [] : [{ kind: 'network.delete', network }],
    ),
    ...secrets.flatMap((secret): Command[] =>
      keep.secrets.includes(secret) ? [] : [{ kind: 'secret.delete', stack, secret }],
    ),
  ];
}

export async function deleteUnused(step: StackStep, commands: readonly Command[]): Promise<void> {
  for (const command of commands) await step.deleteIfUnused(command);
}

/** Runs a step that deletes objects unless they are in use. There is none without anything to delete, unless it has begun before. */
export async function cleanUp(
  deps: StacksDeps,
  op: Op<StackInput>,
  commands: () => readonly Command[],
  name: StepName = 'clean-up-stack',
): Promise<void> {
  if (commands().length > 0 || findStep(op.record.steps, name))
    await op.step(
      name,
      onStack(deps, (step) => deleteUnused(step, commands())),
    );
}
