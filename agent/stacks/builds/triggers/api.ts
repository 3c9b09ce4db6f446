import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { BuildWebhook, WebhookReceipt } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import type { SubjectId } from '../../deploys/trigger-records.ts';
import type { WebhookRequest } from './webhook-request.ts';

/** What routes use of the webhooks of git stacks and build definitions. */
export interface BuildTriggersApi {
  readonly webhooks: {
    /** Describes a webhook, without its secret. @throws ShoalError not-found */
    get(id: SubjectId): BuildWebhook;
    /** Returns a secret, and the command that stores it. The secret is new, unless the current one should be kept. */
    generate(id: SubjectId, options?: { isKept: boolean }): { secret: string; command: CommandOf<'webhook.set'> };
    /** Verifies a forge's request and stores it for the steward. `name` ends the webhook's path. @throws ShoalError unauthenticated, invalid-request */
    receive(name: string, request: WebhookRequest, signal: AbortSignal): Promise<WebhookReceipt>;
  };
}
