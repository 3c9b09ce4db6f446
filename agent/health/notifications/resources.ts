import { msg } from '../../../protocol/messages/message.ts';
import { notificationChannels } from '../../../protocol/schemas/health/notification.ts';
import { heartbeat, smtp } from '../../../protocol/schemas/health/notification-settings.ts';
import { refuse } from '../../foundation/catalog/core/verdict.ts';
import type { HooksOf } from '../../foundation/resources/serve-resource.ts';
import { invalidField, serveResource } from '../../foundation/resources/serve-resource.ts';
import { parseCaBundle } from '../../traffic/certificates/pem.ts';
import { STEWARD_KEY } from '../problems/records.ts';
import type { NotificationsApi } from './api.ts';
import { TELEGRAM_URL } from './channels/webhook-formats.ts';
import { smtpRecord } from './records.ts';

/** Parses the URL of a webhook or a monitor. @throws ShoalError invalid-request */
function parseUrl(field: string, text: string): URL {
  const url = /^https?:\/\/[!-~]+$/.test(text) ? URL.parse(text) : null;
  if (url === null) throw invalidField(field, msg('channels.invalid-url'));
  return url;
}

const channelHooks: HooksOf<typeof notificationChannels, NotificationsApi> = {
  stewardKey: STEWARD_KEY,
  references: [smtpRecord.key()],
  prepare(values) {
    const { format, url = '', botServer = TELEGRAM_URL, botToken = '' } = values;
    if (format === 'email') return { ...values, host: '' };
    const { host, pathname } = format === 'telegram' ? parseUrl('botServer', botServer) : parseUrl('url', url);
    if (format === 'telegram' && !/^\d+:[\w-]+$/.test(botToken))
      throw invalidField('botToken', msg('channels.invalid-bot-token'));
    if (format === 'ntfy' && !/\/[\w-]{1,64}$/.test(pathname))
      throw invalidField('url', msg('channels.ntfy-topic-required'));
    return { ...values, host };
  },
  decide: ({ after }, view) =>
    after?.format === 'email' && view.get(smtpRecord.key()) === undefined
      ? refuse('conflict', msg('channels.no-smtp'))
      : [],
  present: (channels, { platform }) =>
    channels.map((channel) => ({ ...channel, delivery: platform.notifications.deliveryOf(channel) })),
  actions: { test: (channel, _values, { platform }) => platform.notifications.test(channel) },
};

const smtpHooks: HooksOf<typeof smtp, NotificationsApi> = {
  stewardKey: STEWARD_KEY,
  prepare(values) {
    const { host, security, password, isClearTextLoginAllowed, caPem } = values;
    if (host.split(':').length === 2) throw invalidField('host', msg('channels.smtp-port-in-host'));
    if (security === 'none' && password !== undefined && !isClearTextLoginAllowed)
      throw invalidField('security', msg('channels.smtp-clear-text'));
    return caPem === undefined ? values : { ...values, caPem: parseCaBundle(caPem) };
  },
  actions: { test: (_server, { to }, { platform }) => platform.notifications.testMail(to) },
};

const heartbeatHooks: HooksOf<typeof heartbeat, NotificationsApi> = {
  prepare: (values) => ({ ...values, host: parseUrl('url', values.url).host }),
  actions: { test: (_monitor, _values, { platform }) => platform.notifications.testHeartbeat() },
};

export const notificationResources = [
  serveResource(smtp, smtpHooks),
  serveResource(notificationChannels, channelHooks),
  serveResource(heartbeat, heartbeatHooks),
];
