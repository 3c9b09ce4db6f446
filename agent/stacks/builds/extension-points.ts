import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { defineProvider } from '../../foundation/lib/extensions.ts';
import type { GitStackRecord } from '../deploys/git-records.ts';
import type { WebhookRequest } from './triggers/webhook-request.ts';

export const mayBuildUnconfined = defineProvider<(view: CatalogView, team: string, cluster: string) => boolean>({
  name: 'builds.mayBuildUnconfined',
  description: "Exempts a team's builds in a cluster from confinement",
  default: () => false,
});

export const stackWebhookHandler = defineProvider<
  (stack: GitStackRecord, request: WebhookRequest, signal: AbortSignal) => Promise<boolean>
>({
  name: 'builds.stackWebhookHandler',
  description:
    "Gets each request to a stack's webhook that has a valid signature, and returns whether it has handled it",
  default: async () => false,
});

export const forgeSecret = defineProvider<(stack: string) => string | undefined>({
  name: 'builds.forgeSecret',
  description: "Names the secret with a stack's token for its forge, which a push may not mount",
  default: () => undefined,
});
