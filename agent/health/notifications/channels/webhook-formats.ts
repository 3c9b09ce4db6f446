import { createHmac } from 'node:crypto';
import type { ChannelFormat, ChannelRecord } from '../../../../protocol/schemas/health/notification.ts';
import type { Notification } from '../core/incidents.ts';
import { headlineOf, type Origin, type TextRules, textOf } from '../core/layout.ts';
import type { ResponseRules } from '../core/read-response.ts';

export const TELEGRAM_URL = 'https://api.telegram.org';

/** What a request is built from. */
export interface Outgoing extends Pick<ChannelRecord, 'chatId' | 'topicId' | 'priority'> {
  readonly url: string;
  readonly secret: string | undefined;
  readonly notification: Notification;
  readonly origin: Origin;
  readonly nowMs: number;
}

interface WebhookFormat extends ResponseRules {
  request(outgoing: Outgoing): { url: string; body: string; headers?: Record<string, string> };
}

/** A zero-width space ends a mention, a tag or a link without changing what the reader sees. */
const breakAfter = (special: string) => (character: string) =>
  special.includes(character) ? `${character}\u200b` : character;
const jsonBytes = (text: string) => Buffer.byteLength(JSON.stringify(text)) - 2;
const text = ({ notification, origin }: Outgoing, rules: TextRules) => textOf(notification, origin, rules);
const post = (url: string, body: object) => ({ url, body: JSON.stringify(body) });
const hmac = (key: string, data: string) => createHmac('sha256', key).update(data).digest('base64');

function withQuery(url: string, query: Readonly<Record<string, string>>): string {
  const target = new URL(url);
  for (const [name, value] of Object.entries(query)) target.searchParams.set(name, value);
  return target.href;
}

const slackEntities: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;' };

/** How to talk to each service. All get plain text, because markup that is cut or injected can make a service refuse a message. */
export const webhookFormats: Readonly<Record<Exclude<ChannelFormat, 'email'>, WebhookFormat>> = {
  json: {
    request({ url, notification, origin }) {
      const ended = notification.state === 'resolved' && { incidents: [], resolved: notification.incidents };
      return post(url, { ...notification, ...ended, ...origin });
    },
  },
  // https://api.slack.com/reference/surfaces/formatting. Mattermost takes this format, and acts on a plain @name or Markdown link.
  slack: {
    request: (out) =>
      post(out.url, {
        text: text(out, { max: 4_000, escape: (each) => slackEntities[each] ?? breakAfter('@]')(each) }),
        mrkdwn: false,
        unfurl_links: false,
        unfurl_media: false,
      }),
    errorField: '*',
  },
  // https://discord.com/developers/docs/resources/webhook#execute-webhook. Without `wait`, a lost message is no error.
  discord: {
    request: (out) =>
      post(
        out.url.replace(/\?|$/, (mark) => `?wait=true${mark && '&'}`),
        {
          content: text(out, { max: 2_000, escape: (each) => ('\\*_~`|[]<>#'.includes(each) ? `\\${each}` : each) }),
          allowed_mentions: { parse: [] },
          // SUPPRESS_EMBEDS
          flags: 4,
        },
      ),
    errorField: 'message',
  },
  // https://core.telegram.org/bots/api#sendmessage
  telegram: {
    request: (out) =>
      post(`${out.url.replace(/\/(bot\d+:.*)?$/, '')}/bot${out.secret}/sendMessage`, {
        chat_id: out.chatId,
        message_thread_id: out.topicId,
        text: text(out, { max: 4_096, escape: breakAfter('@') }),
        link_preview_options: { is_disabled: true },
      }),
    errorField: 'description',
  },
  // https://docs.ntfy.sh/publish/. A body of 4,096 bytes would become an attachment.
  ntfy: {
    request({ url, secret, priority = 4, notification, origin }) {
      const isResolved = notification.state === 'resolved';
      const headers = {
        'content-type': 'text/plain; charset=utf-8',
        // A header is ASCII, so the title is encoded (RFC 2047).
        title: `=?UTF-8?B?${Buffer.from(headlineOf(notification, origin)).toString('base64')}?=`,
        priority: String(isResolved ? Math.min(priority, 3) : priority),
        tags: isResolved ? 'white_check_mark' : 'warning',
        ...(origin.consoleUrl !== undefined && { click: origin.consoleUrl }),
        ...(secret !== undefined && { authorization: `Bearer ${secret}` }),
      };
      return { url, headers, body: textOf(notification, origin, { max: 4_000, sizeOf: Buffer.byteLength }, false) };
    },
    errorField: 'error',
  },
  // https://open.dingtalk.com/document/robots/custom-robot-access. The limit of the body is 20,000 bytes.
  dingtalk: {
    request(out) {
      const { url, secret, nowMs } = out;
      const timestamp = String(Math.floor(nowMs));
      const content = text(out, { max: 18_000, sizeOf: jsonBytes, escape: breakAfter('@') });
      const signed = secret && withQuery(url, { timestamp, sign: hmac(secret, `${timestamp}\n${secret}`) });
      return post(signed ?? url, { msgtype: 'text', text: { content } });
    },
    errorField: 'errmsg',
    codeFields: ['errcode'],
    throttle: { codes: [130_101, 410_100], waitMs: 600_000 },
  },
  // https://open.feishu.cn/document/client-docs/bot-v3/add-custom-bot. The limit of the body is 20 kB. The signed data is empty.
  feishu: {
    request(out) {
      const timestamp = String(Math.floor(out.nowMs / 1_000));
      return post(out.url, {
        ...(out.secret !== undefined && { timestamp, sign: hmac(`${timestamp}\n${out.secret}`, '') }),
        msg_type: 'text',
        content: { text: text(out, { max: 18_000, sizeOf: jsonBytes, escape: breakAfter('@<]') }) },
      });
    },
    errorField: 'msg',
    codeFields: ['code', 'StatusCode'],
    throttle: { codes: [11_232], waitMs: 60_000 },
  },
};
