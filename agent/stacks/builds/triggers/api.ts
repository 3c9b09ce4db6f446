import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { BuildWebhook, WebhookReceipt } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import type { WebhookRequest } from './webhook-request.ts';

/** What routes use of the triggers of builds. */
export interface BuildTriggersApi {
  readonly webhooks: {
    /** Describes a definition's webhook, without its secret. @throws ShoalError not-found */
    get(stack: string, name: string): BuildWebhook;
    /** Generates a secret, and the command that stores it. */
    generate(stack: string, name: string): { secret: string; command: CommandOf<'build-webhook.set'> };
    /** Verifies a forge's request and stores it for the definition's steward. @throws ShoalError unauthenticated, invalid-request */
    receive(stack: string, name: string, request: WebhookRequest, signal: AbortSignal): Promise<WebhookReceipt>;
  };
}
