import Type from 'typebox';
import { Name, Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';
import { command, requestBody } from '../foundation/request.ts';
import { BuildDefinition, gitRefName } from './build-definition.ts';

export const REFS_PER_DELIVERY_MAX = 8;

const deliveryFields = {
  id: Type.String({ maxLength: 64, description: "The forge's delivery ID, or a hash of the payload." }),
  refs: Type.Array(gitRefName('A full name, such as `refs/heads/main`.'), { maxItems: REFS_PER_DELIVERY_MAX }),
};

/** A webhook request with a valid signature. */
export const WebhookDelivery = Type.Object({
  ...deliveryFields,
  receivedAt: Timestamp,
  state: Type.Union([Type.Literal('pending'), Type.Literal('built'), Type.Literal('ignored'), Type.Literal('failed')], {
    description: '`built`: it started a build. `detail` explains `ignored` and `failed`.',
  }),
  detail: Type.Optional(Type.String()),
  codedDetail,
});
export type WebhookDelivery = Type.Static<typeof WebhookDelivery>;

export const TriggerProblem = Type.Object({ detail: Type.String(), codedDetail });

export const BuildWebhook = Type.Object(
  {
    path: Type.String({ description: 'Append it to the API address of any host to get the URL for the forge.' }),
    isEnabled: Type.Boolean(),
    secret: Type.Optional(Type.String({ description: 'Returned only when it is generated.' })),
    deliveries: Type.Array(WebhookDelivery, { description: 'The latest deliveries, newest first.' }),
    /** Why new commits cannot be read or built. */
    pollProblem: Type.Optional(TriggerProblem),
  },
  { $id: 'BuildWebhook' },
);
export type BuildWebhook = Type.Static<typeof BuildWebhook>;

export const BuildDefinitionDetails = Type.Object(
  { ...BuildDefinition.properties, webhook: Type.Object(BuildWebhook.properties) },
  { $id: 'BuildDefinitionDetails' },
);

const definition = Type.Optional(
  Type.String({ ...Name, description: "A build definition. Default: the stack's own repository." }),
);

export const WebhookChange = requestBody('WebhookChange', {
  definition,
  isEnabled: Type.Boolean({
    description: 'True generates a secret, which only this response contains. A previous secret stops working.',
  }),
});

export const WebhookReceipt = Type.Object({
  status: Type.Union([Type.Literal('accepted'), Type.Literal('duplicate'), Type.Literal('ignored')]),
});
export type WebhookReceipt = Type.Static<typeof WebhookReceipt>;

export const buildWebhookCommands = [
  /** Without a secret, it disables the webhook. */
  command('webhook.set', { stack: Name, definition, encrypted: Type.Optional(Type.String({ maxLength: 512 })) }),
  command('webhook.deliver', { stack: Name, definition, ...deliveryFields }),
] as const;
