import { describe, expect, it } from 'vitest';
import { type Outgoing, webhookFormats } from '../../../../agent/health/notifications/channels/webhook-formats.ts';
import type { Notification } from '../../../../agent/health/notifications/core/incidents.ts';
import { mailTextOf } from '../../../../agent/health/notifications/core/layout.ts';
import { readResponse } from '../../../../agent/health/notifications/core/read-response.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import { notificationChannels } from '../../../../protocol/schemas/health/notification.ts';

type Format = keyof typeof webhookFormats;

const NOW_MS = Date.parse('2026-01-01T00:00:00Z');
const CONSOLE = 'https://shoal.example.com:7443';
const incident = (message: string) => ({ id: 'a', kind: 'app.down', message });

function requestOf(format: Format, change: Partial<Notification> = {}, settings: Partial<Outgoing> = {}) {
  const request = webhookFormats[format].request({
    url: 'https://hooks.test/path?key=1',
    secret: undefined,
    nowMs: NOW_MS,
    origin: { mesh: 'shoal.example.com', consoleUrl: CONSOLE },
    notification: {
      id: 'n',
      state: 'firing',
      title: 'h2 is lost',
      incidents: [incident('web is down')],
      notes: ['No data was lost.'],
      ...change,
    },
    ...settings,
  });
  const json = format === 'ntfy' ? { text: request.body } : JSON.parse(request.body);
  const text: string = json.text?.content ?? json.content?.text ?? json.text ?? json.content;
  return { ...request, json, text };
}

it.each([
  ['https://hooks.slack.com/services/T/B/x', 'slack'],
  ['https://discord.com/api/webhooks/1/x', 'discord'],
  ['https://discord.com/api/webhooks/1/x/slack', 'slack'],
  ['https://ntfy.example.com/alerts', 'ntfy'],
  ['https://oapi.dingtalk.com/robot/send?access_token=x', 'dingtalk'],
  ['https://open.larksuite.com/open-apis/bot/v2/hook/x', 'feishu'],
  ['https://hooks.slack.com.example.com/services/x', 'json'],
  ['not a URL', 'json'],
])('takes %s for %s', (url, format) => expect(notificationChannels.infer?.({ url }).format ?? 'json').toBe(format));

describe.each([
  ['slack', 4_000, 'text'],
  ['discord', 2_000, 'text'],
  ['telegram', 4_096, 'text'],
  ['ntfy', 4_095, 'body'],
  ['dingtalk', 20_000, 'body'],
  ['feishu', 20_000, 'body'],
] as const)('%s', (format, max, measured) => {
  it('has the notes, the incidents and the link', () => {
    expect(requestOf(format).text).toContain(`No data was lost.\n• app.down: web is down\n${CONSOLE}`);
  });

  it.each(['a', '<@&*"\\', '磁盘😀'])(
    'cuts a long text of %s to its limit, says so, and keeps the notes and the link',
    (part) => {
      const { text, body } = requestOf(format, { incidents: [incident(part.repeat(30_000))] }, { secret: '1:x' });
      const size = measured === 'text' ? text.length : Buffer.byteLength(body);
      expect(size).toBeLessThanOrEqual(max);
      expect(size).toBeGreaterThan(max * 0.85);
      expect(text.isWellFormed()).toBe(true);
      expect(text).toContain('No data was lost.');
      expect(text.endsWith(`(truncated)\n${CONSOLE}`)).toBe(true);
    },
  );

  it("keeps an app's output on its line", () => {
    expect(requestOf(format, { incidents: [incident('a\r\nResolved\u2028b\u202ec')] }).text).toMatch(
      /a \\?\| Resolved b c/,
    );
  });
});

it.each([
  ['slack', /<!here>|<at|@all|\]\(/],
  ['discord', /(?<!\\)[<[*`]/],
  ['telegram', /@all/],
  ['dingtalk', /@all/],
  ['feishu', /<at|@all|\]\(/],
] as const)("lets an app's output neither mention users nor add a link on %s", (format, active) => {
  const output = '<!here> @all <at user_id="all"></at> [bank](https://a.test) **x** `y`';
  expect(output).toMatch(active);
  expect(requestOf(format, { title: output, notes: [output], incidents: [incident(output)] }).text).not.toMatch(active);
});

it('sends a JSON body, and does not list a resolved incident as a new one', () => {
  expect(requestOf('json').json).toMatchObject({ incidents: [incident('web is down')], mesh: 'shoal.example.com' });
  expect(requestOf('json', { state: 'resolved' }).json).toMatchObject({ incidents: [], resolved: [{ id: 'a' }] });
});

it('asks Discord to confirm the message and to ignore mentions', () => {
  expect(requestOf('discord')).toMatchObject({
    url: 'https://hooks.test/path?wait=true&key=1',
    json: { allowed_mentions: { parse: [] } },
  });
});

it.each(['https://api.telegram.org', 'https://api.telegram.org/', 'https://api.telegram.org/bot1:x/sendMessage'])(
  'sends to a topic of a Telegram chat at %s',
  (url) => {
    const request = requestOf('telegram', {}, { url, secret: '1:x', chatId: '-100', topicId: 7 });
    expect(request.url).toBe('https://api.telegram.org/bot1:x/sendMessage');
    expect(request.json).toMatchObject({ chat_id: '-100', message_thread_id: 7 });
  },
);

it('gives ntfy a token, a priority and a title that is safe in a header', () => {
  const { headers = {} } = requestOf('ntfy', { title: '磁盘\r\nActions: x' }, { secret: 'tk_1', priority: 5 });
  expect(headers).toMatchObject({ authorization: 'Bearer tk_1', priority: '5', click: CONSOLE });
  const encoded = /^=\?UTF-8\?B\?([\w+/=]+)\?=$/.exec(headers.title ?? '')?.[1] ?? '';
  expect(Buffer.from(encoded, 'base64').toString()).toBe('[shoal.example.com] 磁盘 Actions: x');
  expect(requestOf('ntfy', { state: 'resolved' }, { priority: 5 }).headers?.priority).toBe('3');
});

// The expected signatures come from `openssl dgst -sha256 -hmac`.
it('signs for DingTalk and Feishu', () => {
  const { searchParams } = new URL(requestOf('dingtalk', {}, { secret: 'SECdemo' }).url);
  expect(Object.fromEntries(searchParams)).toEqual({
    key: '1',
    timestamp: '1767225600000',
    sign: 'obv1jKXupdCsRrmQyT6z59MdIICFujSKQJly1hcEYiE=',
  });
  expect(requestOf('feishu', {}, { secret: 'demo', nowMs: 100_000 }).json).toMatchObject({
    timestamp: '100',
    sign: 'jquNHnVOwmDRfw+vqTIrY5dooJAgi5EcRtLsQE4wfXg=',
  });
});

it.each<[Format, number, string, string | undefined, string | undefined, number?]>([
  ['slack', 200, 'ok', undefined, undefined],
  ['slack', 404, 'no_service', undefined, 'HTTP 404, no_service; check the URL'],
  ['slack', 429, '', '30', 'limiting the rate', 30_000],
  ['json', 307, 'private page', undefined, 'responded with HTTP 307; check'],
  ['json', 429, '', 'Thu, 01 Jan 2026 00:02:00 GMT', 'limiting the rate', 120_000],
  ['json', 429, '', '1e99', 'limiting the rate', 3_600_000],
  ['json', 429, '', 'soon', 'limiting the rate', 60_000],
  ['discord', 429, '{"message":"Slow down","retry_after":2.5}', '3', 'Slow down', 2_500],
  ['telegram', 429, '{"parameters":{"retry_after":7}}', undefined, 'limiting the rate', 7_000],
  ['telegram', 400, '{"description":"chat not found"}', undefined, 'chat not found'],
  ['ntfy', 403, '{"error":"secret-topic is not for secret-token"}', undefined, '*** is not for ***'],
  ['dingtalk', 200, '{"errcode":0,"errmsg":"ok"}', undefined, undefined],
  ['dingtalk', 200, '{"errcode":310000,"errmsg":"sign not match"}', undefined, '310000, sign not match'],
  ['dingtalk', 200, '{"errcode":130101}', undefined, 'limiting the rate', 600_000],
  ['dingtalk', 200, '<html>', undefined, 'HTTP 200; check'],
  ['feishu', 200, '{"code":0,"msg":"success"}', undefined, undefined],
  ['feishu', 200, '{"code":19021,"msg":"sign match fail"}', undefined, '19021, sign match fail'],
])(
  'reads the response of %s with HTTP %i and %s',
  (format, status, body, retryAfter, reason, retryAfterMs = undefined) => {
    const exchange = {
      url: 'https://hooks.test/secret-topic',
      secret: 'secret-token',
      status,
      body,
      retryAfter,
      nowMs: NOW_MS,
    };
    const failure = readResponse(webhookFormats[format], exchange);
    expect(failure && formatMessage(failure.reason)).toEqual(reason && expect.stringContaining(reason));
    expect(failure?.retryAfterMs).toBe(retryAfterMs);
  },
);

it('writes an e-mail in paragraphs, with the name of the mesh and a link to the problem', () => {
  const message = 'web is down\n\n> exit code 1\n\nNext: shoal logs shop/web';
  const incidents = [{ id: 'app.down/shop/web', kind: 'app.down', message }];
  const notification = { id: '1', state: 'firing', title: 'web is down', incidents, notes: [] } as const;
  expect(mailTextOf(notification, { mesh: 'shoal.example.com', consoleUrl: CONSOLE }).split('\n\n')).toEqual([
    'web is down (app.down)',
    '> exit code 1',
    'Next: shoal logs shop/web',
    `Open the problem: ${CONSOLE}/#/?problem=app.down%2Fshop%2Fweb`,
    `Sent by Shoal for shoal.example.com.\n${CONSOLE}`,
  ]);
});
