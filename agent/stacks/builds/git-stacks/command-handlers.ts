import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { CommandContext } from '../../../foundation/catalog/api.ts';
import { decideLocally } from '../../../workloads/apps/local-decisions.ts';
import { submitWithStack } from '../../../workloads/apps/submit-with-stack.ts';
import { DEPLOY_KEY_PREFIX, generatedKeyOf, pushesOf } from '../../deploys/core/push-states.ts';
import { gitStackRecords } from '../../deploys/git-records.ts';
import { createDeployKey, deleteUnusedKey, needsDeployKey } from '../deploy-keys.ts';
import type { GitStacksApi } from './api.ts';
import type { GitStacksDeps } from './deps.ts';

/** Connects a stack to a repository, and creates a deploy key if one is needed. */
export async function putGitStack(deps: GitStacksDeps, command: CommandOf<'git-stack.put'>, context: CommandContext) {
  const { stack } = command;
  const previous = generatedKeyOf(deps.records.get(gitStackRecords.key(stack)));
  const settings = { ...command.settings };
  if (needsDeployKey(settings.auth)) {
    decideLocally(deps, command, context.actor);
    settings.auth =
      previous ?? (await createDeployKey(deps, { stack, prefix: DEPLOY_KEY_PREFIX, label: stack }, context));
  }
  const result = await submitWithStack(deps, { ...command, settings }, context);
  await deleteUnusedKey(deps, stack, previous, context);
  return result;
}

/** Disconnects a stack, and deletes its generated deploy key. */
export async function deleteGitStack(
  deps: GitStacksDeps,
  command: CommandOf<'git-stack.delete'>,
  context: CommandContext,
) {
  const key = generatedKeyOf(deps.records.get(gitStackRecords.key(command.stack)));
  const result = await deps.runner.submit(command, context);
  await deleteUnusedKey(deps, command.stack, key, context);
  return result;
}

/** Confirms a waiting push. @throws ShoalError conflict if its plan is not the one that the user saw */
export async function confirmPush(
  deps: GitStacksDeps,
  stacks: GitStacksApi['gitStacks'],
  command: CommandOf<'git-stack.confirm'>,
  context: CommandContext,
) {
  const { stack, id, planDigest } = command;
  const push = pushesOf(deps.records, stack).find((each) => each.id === id);
  // The stored digest is out of date if the stack has changed while the push waited.
  if (
    push?.state === 'waiting' &&
    push.planDigest !== planDigest &&
    (await stacks.planPush(stack, id, context)).planDigest !== planDigest
  )
    throw new ShoalError('conflict', msg('pushes.plan-changed', { stack }));
  return deps.runner.submit(command, context);
}
