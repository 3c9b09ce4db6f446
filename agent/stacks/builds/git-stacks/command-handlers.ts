import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { decideLocally } from '../../../workloads/apps/local-decisions.ts';
import { submitWithStack } from '../../../workloads/apps/submit-with-stack.ts';
import { DEPLOY_KEY_PREFIX, generatedKeyOf } from '../../deploys/core/push-states.ts';
import { gitStackRecords } from '../../deploys/git-records.ts';
import { createDeployKey, deleteUnusedKey, needsDeployKey } from '../deploy-keys.ts';
import type { GitStacksApi } from './api.ts';
import type { GitStacksDeps } from './deps.ts';

/** Manages the deploy keys of stacks, and protects the stack and the secret that a connected stack needs. */
export function registerCommandHandlers(deps: GitStacksDeps, stacks: GitStacksApi['gitStacks']): void {
  const { runner, records } = deps;
  const stackOf = (stack: string) => records.get(gitStackRecords.key(stack));
  runner.handle('git-stack.put', async (command, context) => {
    const { stack } = command;
    const previous = generatedKeyOf(stackOf(stack));
    const settings = { ...command.settings };
    if (needsDeployKey(settings.auth)) {
      decideLocally(deps, command, context.actor);
      settings.auth =
        previous ?? (await createDeployKey(deps, { stack, prefix: DEPLOY_KEY_PREFIX, label: stack }, context));
    }
    const result = await submitWithStack(deps, { ...command, settings }, context);
    await deleteUnusedKey(deps, stack, previous, context);
    return result;
  });
  runner.handle('git-stack.delete', async (command, context) => {
    const key = generatedKeyOf(stackOf(command.stack));
    const result = await runner.submit(command, context);
    await deleteUnusedKey(deps, command.stack, key, context);
    return result;
  });
  runner.handle('git-stack.confirm', async (command, context) => {
    const { stack, id, planDigest } = command;
    const push = stacks.get(stack).pushes.find((each) => each.id === id);
    // The stored digest is out of date if the stack has changed while the push waited.
    if (
      push?.state === 'waiting' &&
      push.planDigest !== planDigest &&
      (await stacks.planPush(stack, id, context)).planDigest !== planDigest
    )
      throw new ShoalError('conflict', msg('pushes.plan-changed', { stack }));
    return runner.submit(command, context);
  });
  runner.check('secret.delete', ({ stack, secret }) => {
    const gitStack = stackOf(stack);
    if (gitStack?.settings.auth?.secret === secret && gitStack.pin === undefined)
      throw new ShoalError('conflict', msg('pushes.secret-in-use', { stack }));
  });
  runner.check('stack.discard', ({ stack }) => {
    if (stackOf(stack)) throw new ShoalError('conflict', msg('pushes.stack-in-use', { stack }));
  });
}
