import { ShoalError } from '../../../protocol/errors.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import { checkResumed } from '../../foundation/hosts/core/outside-pause.ts';
import { connectedStack } from '../../stacks/builds/git-stacks/repository.ts';
import { webhookPurposeOf } from '../../stacks/builds/git-stacks/webhooks.ts';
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
  const parentOf = (group: string) => {
    const refused = refuseParent(records, group);
    if (refused !== undefined) throw new ShoalError(refused.code, refused.codedDetail);
    return connectedStack(records, group);
  };
  return {
    get: (group) => presentPreviews(records, parentOf(group).group),

    setCommand(group, { variables = {}, ...settings }) {
      const purpose = variablePurposeOf(parentOf(group).group);
      const entries = Object.entries(variables).map(([name, value]) => [
        name,
        value === null ? null : cipher.encrypt(value, purpose),
      ]);
      return { kind: 'previews.set', group, ...settings, encrypted: Object.fromEntries(entries) };
    },

    forge(group) {
      const stack = parentOf(group);
      const { group: _, server: __, ...settings } = readForge(records, stack);
      const problem = tokenSecretOf(records, stack)
        ? records.get(statusRecords.key(group))?.problem
        : toDetail(msg('forges.no-token', { stack: group }), 512);
      return { ...settings, ...(settings.statuses !== false && problem && { problem }) };
    },

    async addWebhook(group, origin, context) {
      const stack = parentOf(group);
      if (!tokenSecretOf(records, stack)) throw new ShoalError('conflict', msg('forges.no-token', { stack: group }));
      checkResumed(records);
      const encrypted = stack.webhookSecret ?? platform.stackWebhooks.generate(group).encrypted;
      // GitHub sends a ping at once.
      await runner.run({ kind: 'git-stack.set-webhook', group, encrypted }, context);
      const url = `${origin.replace(/\/$/, '')}${platform.stackWebhooks.get(group).path}`;
      const secret = cipher.decrypt(encrypted, webhookPurposeOf(group));
      const { signal } = context;
      await new ForgeConnections(deps).use(stack, signal, (repository) =>
        forges.addWebhook(repository, { url, secret }, signal),
      );
      return url;
    },
  };
}
