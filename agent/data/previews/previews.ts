import { ShoalError } from '../../../protocol/errors.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import { stackIdOf } from '../../foundation/catalog/core/stack-id.ts';
import { checkResumed } from '../../foundation/hosts/core/outside-pause.ts';
import { connectedStack } from '../../stacks/builds/git-stacks/repository.ts';
import type { PreviewsApi } from './api.ts';
import { presentPreviews } from './core/present.ts';
import { readForge, refuseParent } from './core/settings.ts';
import { variablePurposeOf } from './deploy-preview.ts';
import type { PreviewsDeps } from './deps.ts';
import { ForgeConnections, tokenSecretOf } from './forge-connections.ts';
import { statusRecords } from './records.ts';

/** Serves the API of previews and forges, on any member. */
export function createPreviews(deps: PreviewsDeps): PreviewsApi['previews'] {
  const { records, cipher, runner, platform, forges } = deps;
  const parentOf = (stack: string) => {
    const refused = refuseParent(records, stack);
    if (refused !== undefined) throw new ShoalError(refused.code, refused.codedDetail);
    return connectedStack(records, stack);
  };
  return {
    get(stack) {
      const gitStack = parentOf(stack);
      const { stack: _, server: __, ...settings } = readForge(records, gitStack);
      const problem = tokenSecretOf(records, gitStack)
        ? records.get(statusRecords.key(stack))?.problem
        : toDetail(msg('forges.no-token', { stack }), 512);
      const forge = { ...settings, ...(settings.statuses !== false && problem && { problem }) };
      return { ...presentPreviews(records, stack), forge };
    },

    setCommand(stack, { variables = {}, ...settings }) {
      const purpose = variablePurposeOf(stackIdOf(records, parentOf(stack).stack));
      const entries = Object.entries(variables).map(([name, value]) => [
        name,
        value === null ? null : cipher.encrypt(value, purpose),
      ]);
      return { kind: 'previews.set', stack, ...settings, encrypted: Object.fromEntries(entries) };
    },

    async addWebhook(stack, origin, context) {
      const gitStack = parentOf(stack);
      if (!tokenSecretOf(records, gitStack)) throw new ShoalError('conflict', msg('forges.no-token', { stack }));
      checkResumed(records);
      const { secret, command } = platform.webhooks.generate({ stack }, { isKept: true });
      // GitHub sends a ping at once.
      await runner.run(command, context);
      const url = `${origin.replace(/\/$/, '')}${platform.gitStacks.get(stack).webhook.path}`;
      const { signal } = context;
      await new ForgeConnections(deps).use(gitStack, signal, (repository) =>
        forges.addWebhook(repository, { url, secret }, signal),
      );
      return url;
    },
  };
}
