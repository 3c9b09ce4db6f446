import Type from 'typebox';
import { type ChannelFormat, channelFormatNames } from '../../channel-formats.ts';
import { EncryptedSecret, Name, Timestamp } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { DeliveryStatus } from './delivery.ts';
import { MailAddress } from './notification-settings.ts';

export const notificationLimits = { channels: 16, incidents: 300, perRequest: 20, attempts: 8 } as const;
export const channelLimits = { channelsPerTeam: 4, recipients: 10, teamMailsPerHour: 60 } as const;

const Format = Type.Unsafe<ChannelFormat>(Type.Union(channelFormatNames.map((name) => Type.Literal(name))));
const team = Type.Optional(
  Type.String({ ...Name, description: 'The team that owns the channel. Absent for a channel of the mesh admins.' }),
);
const options = {
  recipients: Type.Optional(
    Type.Array(MailAddress, { minItems: 1, maxItems: channelLimits.recipients, description: 'For e-mail.' }),
  ),
  chatId: Type.Optional(
    Type.String({
      pattern: '^(-?[0-9]{1,20}|@[A-Za-z0-9_]{1,64})$',
      description: 'For Telegram: the number of the chat, or `@name` of a public channel.',
    }),
  ),
  topicId: Type.Optional(
    Type.Integer({ minimum: 1, maximum: 2 ** 31 - 1, description: 'For Telegram: a topic of the chat.' }),
  ),
  priority: Type.Optional(
    Type.Integer({ minimum: 1, maximum: 5, description: 'For ntfy: the priority of alerts. Default: 4.' }),
  ),
};
const settings = {
  team,
  format: Format,
  host: Type.String({ maxLength: 2_048, description: 'The host of the webhook URL. Empty for e-mail.' }),
  ...options,
};
const secrets = {
  /** An e-mail channel has the empty URL. */
  encryptedUrl: EncryptedSecret,
  encryptedSecret: Type.Optional(EncryptedSecret),
};
const publicFields = { name: Name, ...settings, createdAt: Timestamp };

export const NotificationChannel = Type.Object(
  { ...publicFields, delivery: Type.Optional(DeliveryStatus) },
  { $id: 'NotificationChannel' },
);
export type NotificationChannel = Type.Static<typeof NotificationChannel>;

export const ChannelRecord = Type.Object({
  ...publicFields,
  ...secrets,
  /** Keeps a later team with the same name from inheriting the channel. */
  teamCreatedAt: Type.Optional(Timestamp),
});
export type ChannelRecord = Type.Static<typeof ChannelRecord>;

export const NotificationChannelChange = requestBody(
  'NotificationChannelChange',
  {
    url: Type.Optional(
      Type.String({
        maxLength: 2_048,
        description:
          'The webhook URL. It is stored encrypted and never returned. Telegram needs one only for your own Bot API server.',
        examples: ['https://hooks.example.com/shoal'],
      }),
    ),
    format: Type.Optional(Format),
    secret: Type.Optional(
      Type.String({
        pattern: '^[!-~]+$',
        maxLength: 512,
        description:
          "Telegram's bot token, ntfy's access token, or the signing secret of DingTalk or Feishu. It is stored encrypted and never returned.",
      }),
    ),
    ...options,
  },
  'Without `format`, it follows from `recipients`, `chatId` or the URL, and is `json` for an unknown URL.',
);
export type NotificationChannelChange = Type.Static<typeof NotificationChannelChange>;

export const notificationCommands = [
  command('notification.put', { channel: Name, ...settings, ...secrets }),
  command('notification.delete', { channel: Name, team }),
] as const;
