import Type from 'typebox';
import { field, secret } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { DeliveryStatus } from './delivery.ts';
import { MailAddress, SecretUrl } from './notification-settings.ts';

export const notificationLimits = { channels: 16, incidents: 300, perRequest: 20, attempts: 8 } as const;
export const channelLimits = { channelsPerTeam: 4, recipients: 10, teamMailsPerHour: 60 } as const;

const formats = ['slack', 'email', 'discord', 'telegram', 'ntfy', 'dingtalk', 'feishu', 'json'] as const;
export type ChannelFormat = (typeof formats)[number];

/** Matches the host and path of each service's own URLs. Discord accepts Slack's format at a URL of its own. */
const serviceUrls: Partial<Record<ChannelFormat, RegExp>> = {
  slack: /^hooks\.slack(-gov)?\.com\/services\/|^discord(app)?\.com\/.*\/slack$/,
  discord: /^(\w+\.)?discord(app)?\.com\/api\//,
  ntfy: /^ntfy\./,
  dingtalk: /^oapi\.dingtalk\.(com|io)\//,
  feishu: /^open\.(feishu\.cn|larksuite\.com)\/open-apis\/bot\//,
};

const Token = Type.String({ pattern: '^[!-~]+$', maxLength: 512 });
const telegram = { format: ['telegram'] };

export const notificationChannels = resource('notification-channel', {
  noun: 'notification channel',
  purpose:
    'Sends a message when a host is lost, an app is down, a deploy, build, job or backup fails, or a certificate is about to expire.',
  deletion: 'Shoal stops sending notifications to this channel.',
  collection: { command: 'notify', max: { mesh: notificationLimits.channels, team: channelLimits.channelsPerTeam } },
  examples: [
    'shoal notify set ops --url-file webhook-url.txt',
    'shoal notify set oncall --to ann@example.com --to bob@example.com',
    'shoal notify set phone --chat-id=-1001234567890 --bot-token-file bot-token.txt',
  ],
  fields: {
    format: field(Type.Enum(formats), {
      label: 'Format',
      help: 'It follows from the recipients, the chat ID or a well-known URL.',
      default: 'json',
      labels: {
        slack: 'Slack',
        email: 'E-mail',
        discord: 'Discord',
        telegram: 'Telegram',
        ntfy: 'ntfy',
        dingtalk: 'DingTalk',
        feishu: 'Feishu',
        json: 'JSON',
      },
    }),
    url: secret(
      field(SecretUrl, {
        label: 'Webhook URL',
        help: 'For ntfy, it ends with the topic.',
        isRequired: true,
        when: { format: ['slack', 'discord', 'ntfy', 'dingtalk', 'feishu', 'json'] },
        example: 'https://hooks.example.com/shoal',
      }),
    ),
    recipients: field(Type.Array(MailAddress, { minItems: 1, maxItems: channelLimits.recipients }), {
      label: 'Recipients',
      flag: 'to',
      isRequired: true,
      when: { format: ['email'] },
      example: ['ops@example.com'],
    }),
    chatId: field(Type.String({ pattern: '^(-?[0-9]{1,20}|@[A-Za-z0-9_]{1,64})$' }), {
      label: 'Chat ID',
      help: 'A number, or @name of a public channel. Add the bot to the chat first.',
      isRequired: true,
      when: telegram,
      example: '-1001234567890',
    }),
    topicId: field(Type.Integer({ minimum: 1, maximum: 2 ** 31 - 1 }), {
      label: 'Topic ID',
      isRare: true,
      when: telegram,
      example: 2,
    }),
    botServer: secret(
      field(SecretUrl, {
        label: 'Your own Bot API server',
        isRare: true,
        when: telegram,
        example: 'https://bots.example.com',
      }),
    ),
    botToken: secret(field(Token, { label: 'Bot token', isRequired: true, when: telegram, example: '123456:TOKEN' }), {
      sentTo: ['botServer'],
    }),
    accessToken: secret(field(Token, { label: 'Access token', when: { format: ['ntfy'] }, example: 'tk_TOKEN' }), {
      sentTo: ['url'],
    }),
    priority: field(Type.Integer({ minimum: 1, maximum: 5 }), {
      label: 'Priority of alerts',
      isRare: true,
      help: 'From 1 to 5.',
      default: 4,
      when: { format: ['ntfy'] },
    }),
    signingSecret: secret(
      field(Token, { label: 'Signing secret', when: { format: ['dingtalk', 'feishu'] }, example: 'SIGNING_SECRET' }),
    ),
  },
  infer({ url = '', recipients, chatId }) {
    if (recipients) return { format: 'email' as const };
    if (chatId) return { format: 'telegram' as const };
    const { hostname = '', pathname = '' } = URL.parse(url) ?? {};
    const format = formats.find((name) => serviceUrls[name]?.test(hostname + pathname));
    return format === undefined ? {} : { format };
  },
  derived: { host: Type.String({ maxLength: 2_048, description: 'The host of the webhook URL. Empty for e-mail.' }) },
  status: { delivery: DeliveryStatus },
  computed: {
    to: { label: 'To', value: ({ recipients, chatId, host }) => recipients ?? chatId ?? host },
    queued: { label: 'Queued', value: ({ delivery }) => delivery.queued },
    problem: { label: 'Problem', value: ({ delivery }) => delivery.failure },
  },
  columns: ['format', 'to', 'queued', 'problem'],
  actions: { test: { label: 'Send test', help: 'Send a test notification.', done: 'test notification delivered' } },
});

export type ChannelRecord = TypeOf<typeof notificationChannels, 'record'>;
