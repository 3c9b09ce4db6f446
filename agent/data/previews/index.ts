import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { commandCheck } from '../../foundation/catalog/extension-points.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { forgeSecret, stackWebhookHandler } from '../../stacks/builds/extension-points.ts';
import { pushActor } from '../../stacks/builds/git-stacks/core/push-rights.ts';
import type { PreviewsApi } from './api.ts';
import { previewCommands } from './commands.ts';
import { isPullRequestEvent } from './core/pull-request.ts';
import { readForge, readParent, readPreviews } from './core/settings.ts';
import type { PreviewsModuleDeps } from './deps.ts';
import { ForgeConnections } from './forge-connections.ts';
import { createPreviews } from './previews.ts';
import { forgeRecords, previewRecords, pullRequestRecords, statusRecords } from './records.ts';
import { forgeRoutes, previewRoutes } from './routes.ts';
import { runPreviews } from './run-previews.ts';
import { sendStatuses } from './send-statuses.ts';
import { guardOf } from './steward.ts';
import { watchPullRequests } from './watch-pull-requests.ts';

export const previewsModule = {
  records: [previewRecords, pullRequestRecords, forgeRecords, statusRecords],
  commands: previewCommands,
  routes: [previewRoutes, forgeRoutes],
  adds: {
    secretNotInUse: commandCheck('secret.delete'),
    onPullRequest: stackWebhookHandler,
    forgeSecret,
  },
};

/** Creates the services that give each pull request a copy of its stack, and that send commit statuses. */
export function createPreviewsModule(base: PreviewsModuleDeps) {
  const records = catalogViewOf(base.catalog);
  const deps = { ...base, records, mayAct: guardOf({ ...base, records }) };
  const { runner } = deps;
  const connections = new ForgeConnections(deps);
  watchPullRequests(deps, connections);
  runPreviews(deps);
  sendStatuses(deps, connections);
  const forgeSecretOf = (stack: string) => {
    const gitStack = readParent(records, stack);
    return gitStack && readForge(records, gitStack).tokenSecret;
  };
  const api: PreviewsApi = { previews: createPreviews(deps) };
  const adds: Implementations<typeof previewsModule.adds> = {
    secretNotInUse: ({ stack, secret }) => {
      if (forgeSecretOf(stack) === secret) throw new ShoalError('conflict', msg('forges.secret-in-use', { stack }));
    },
    onPullRequest: async (stack, { headers }, signal) => {
      if (!isPullRequestEvent(headers) || !readPreviews(records, stack.stack).isEnabled) return false;
      await runner.submit(
        { kind: 'previews.refresh', stack: stack.stack },
        { actor: pushActor(records, stack), signal },
      );
      return true;
    },
    forgeSecret: forgeSecretOf,
  };
  return { api, adds };
}
