import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { decideLocally } from '../../../workloads/apps/local-decisions.ts';
import { submitWithGroup } from '../../../workloads/apps/submit-with-group.ts';
import { DEPLOY_KEY_PREFIX, generatedKeyOf } from '../../deploys/core/push-states.ts';
import { gitStackRecords } from '../../deploys/git-records.ts';
import { createDeployKey, deleteUnusedKey, needsDeployKey } from '../deploy-keys.ts';
import type { GitStacksApi } from './api.ts';
import type { GitStacksDeps } from './deps.ts';

/** Manages the deploy keys of stacks, and protects the group and the secret that a connected stack needs. */
export function registerCommandHandlers(deps: GitStacksDeps, stacks: GitStacksApi['gitStacks']): void {
  const { runner, records } = deps;
  const stackOf = (group: string) => records.get(gitStackRecords.key(group));
  runner.handle('git-stack.put', async (command, context) => {
    const { group } = command;
    const previous = generatedKeyOf(stackOf(group));
    const settings = { ...command.settings };
    if (needsDeployKey(settings.auth)) {
      decideLocally(deps, command, context.actor);
      settings.auth =
        previous ?? (await createDeployKey(deps, { group, prefix: DEPLOY_KEY_PREFIX, label: group }, context));
    }
    const result = await submitWithGroup(deps, { ...command, settings }, context);
    await deleteUnusedKey(deps, group, previous, context);
    return result;
  });
  runner.handle('git-stack.delete', async (command, context) => {
    const key = generatedKeyOf(stackOf(command.group));
    const result = await runner.submit(command, context);
    await deleteUnusedKey(deps, command.group, key, context);
    return result;
  });
  runner.handle('git-stack.confirm', async (command, context) => {
    const { group, id, planDigest } = command;
    const push = stacks.get(group).pushes.find((each) => each.id === id);
    // The stored digest is out of date if the stack has changed while the push waited.
    if (
      push?.state === 'waiting' &&
      push.planDigest !== planDigest &&
      (await stacks.planPush(group, id, context)).planDigest !== planDigest
    )
      throw new ShoalError('conflict', msg('pushes.plan-changed', { stack: group }));
    return runner.submit(command, context);
  });
  runner.check('secret.delete', ({ group, secret }) => {
    const stack = stackOf(group);
    if (stack?.settings.auth?.secret === secret && stack.pin === undefined)
      throw new ShoalError('conflict', msg('pushes.secret-in-use', { stack: group }));
  });
  runner.check('group.delete', ({ group }) => {
    if (stackOf(group)) throw new ShoalError('conflict', msg('pushes.group-in-use', { stack: group }));
  });
}
