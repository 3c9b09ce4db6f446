import { type ChannelFormat, channelFields, channelFormats } from '../../../../protocol/channel-formats.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { NotificationChannelChange } from '../../../../protocol/schemas/health/notification.ts';
import type { SmtpRequest, SmtpSettings } from '../../../../protocol/schemas/health/notification-settings.ts';

const TELEGRAM_URL = 'https://api.telegram.org';
const SMTP_PORTS = { starttls: 587, tls: 465, none: 25 };
const fieldNames = {
  url: msg('channels.field-url'),
  secret: msg('channels.field-secret'),
  recipients: msg('channels.field-recipients'),
  chatId: msg('channels.field-chat-id'),
  topicId: msg('channels.field-topic-id'),
  priority: msg('channels.field-priority'),
};

const invalid = (field: string, detail: Message) =>
  new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer: `/${field}`, detail }] });

/** Parses the URL of a webhook or a monitor. @throws ShoalError invalid-request */
export function parseUrl(text: string): URL {
  const url = /^https?:\/\/[!-~]+$/.test(text) ? URL.parse(text) : null;
  if (url === null) throw invalid('url', msg('notifications.invalid-url'));
  return url;
}

/** Checks that a request has the settings of a format and no others, and returns its URL and host. @throws ShoalError invalid-request */
export function checkChannel(format: ChannelFormat, request: NotificationChannelChange): { url: string; host: string } {
  const { required, optional = [] } = channelFormats[format];
  for (const name of channelFields) {
    const params = { format, field: fieldNames[name] };
    if (request[name] === undefined && required.includes(name))
      throw invalid(name, msg('channels.field-required', params));
    if (request[name] !== undefined && !required.includes(name) && !optional.includes(name))
      throw invalid(name, msg('channels.field-unused', params));
  }
  if (format === 'email') return { url: '', host: '' };
  const { url = TELEGRAM_URL, secret = '' } = request;
  const { host, pathname } = parseUrl(url);
  if (format === 'telegram' && !/^\d+:[\w-]+$/.test(secret)) throw invalid('secret', msg('channels.invalid-bot-token'));
  if (format === 'ntfy' && !/\/[\w-]{1,64}$/.test(pathname)) throw invalid('url', msg('channels.ntfy-topic-required'));
  return { url, host };
}

/** Fills in the defaults of an SMTP server, and leaves out its password. @throws ShoalError invalid-request */
export function checkSmtp({ password, isClearTextLoginAllowed, ...given }: SmtpRequest): SmtpSettings {
  const { security = given.port === SMTP_PORTS.tls ? 'tls' : 'starttls', port = SMTP_PORTS[security] } = given;
  if (given.host.split(':').length === 2) throw invalid('host', msg('channels.smtp-port-in-host'));
  if ((given.username === undefined) !== (password === undefined))
    throw invalid(password === undefined ? 'password' : 'username', msg('channels.smtp-login-incomplete'));
  if (security === 'none' && password !== undefined && !isClearTextLoginAllowed)
    throw invalid('security', msg('channels.smtp-clear-text'));
  return { ...given, security, port };
}
