import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { resolveDestination } from '../../../../agent/foundation/access/destination.ts';
import { httpWebhooks } from '../../../../agent/health/notifications/post-webhook.ts';
import { type Mail, sendMail } from '../../../../agent/health/notifications/send-mail.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import { SmtpServer } from '../../../framework/smtp-server.ts';
import { waitFor } from '../../../framework/wait.ts';

describe('webhooks', () => {
  it('connects to the checked address, follows no redirect, and reads only the start of an endless body', async () => {
    await using server = createServer(({ url, method, headers }, response) => {
      if (url === '/endless') return void response.write('x'.repeat(100_000));
      response
        .writeHead(url === '/ok' ? 200 : 307, { location: '/ok', 'retry-after': '5' })
        .end(`${method} ${headers.title}`);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const origin = `http://hooks.test:${(server.address() as AddressInfo).port}`;
    const post = httpWebhooks(resolveDestination, async () => ['127.0.0.1']);
    expect(await post({ url: `${origin}/ok`, body: '{}', headers: { title: 'a' } })).toMatchObject({
      status: 200,
      body: 'POST a',
    });
    expect(await post({ url: `${origin}/moved` })).toEqual({ status: 307, body: 'GET undefined', retryAfter: '5' });
    expect(await post({ url: `${origin}/endless` })).toMatchObject({ body: 'x'.repeat(8_192) });
  });

  it.each([
    ['http://127.0.0.1:9/secret', undefined],
    ['http://169.254.169.254/secret', { allowList: undefined }],
    ['http://192.0.2.1/secret', { allowList: ['198.51.100.0/24'] }],
  ])('refuses %s for the team %o', async (url, team) => {
    const result = await httpWebhooks(resolveDestination)({ url, ...(team && { team }) });
    const reason = 'reason' in result && formatMessage(result.reason);
    expect(reason).toContain('ADDRESS_NOT_ALLOWED');
    expect(reason).not.toContain('secret');
  });
});

describe('e-mail', () => {
  const mail: Mail = { to: ['ann@example.com'], subject: '磁盘 is full', text: 'one\n.\n磁盘' };
  const cleanup = new AsyncDisposableStack();
  let servers: Record<'starttls' | 'tls' | 'none', SmtpServer>;
  beforeAll(async () => {
    const [starttls, tls, none] = await Promise.all([
      SmtpServer.start().then((server) => cleanup.use(server)),
      SmtpServer.start({ security: 'tls' }).then((server) => cleanup.use(server)),
      SmtpServer.start({ security: 'none', hasLogin: false }).then((server) => cleanup.use(server)),
    ]);
    servers = { starttls, tls, none };
  });
  afterAll(() => cleanup.disposeAsync());

  async function attempt(...args: Parameters<typeof sendMail>) {
    const failure = await sendMail(...args);
    return failure && `${failure.stage}: ${formatMessage(failure.reason)}`;
  }
  const nextMail = (server: SmtpServer) => waitFor('an e-mail', () => server.mails.shift());

  it.each(['starttls', 'tls', 'none'] as const)('delivers with the security %s', async (security) => {
    expect(await attempt(servers[security].settings, mail)).toBeUndefined();
    expect(await nextMail(servers[security])).toMatchObject({
      ...mail,
      text: `${mail.text}\n`,
      isEncrypted: security !== 'none',
    });
  });

  it('takes no header from the subject', async () => {
    await attempt(servers.none.settings, { ...mail, subject: 'a\r\nBcc: eve@example.com' });
    const { to, headers } = await nextMail(servers.none);
    expect([to, headers.includes('bcc')]).toEqual([mail.to, false]);
  });

  it.each([
    ['554 5.7.1 Spam', /^message: /],
    ['451 4.3.0 Try again in 552 seconds', /^recipients: /],
  ])('takes only a permanent reply for a rejection of the text: %s', async (reply, expected) => {
    expect(await attempt(servers.none.settings, { ...mail, subject: `Reply ${reply}` })).toMatch(expected);
  });

  it('names the recipients that are refused, and delivers to the others', async () => {
    const { settings } = servers.starttls;
    expect(await attempt(settings, { ...mail, to: ['unknown@example.com', ...mail.to] })).toMatch(
      /^partly-delivered: .*refused unknown@example.com \(550 5.1.1 No such user\)/,
    );
    expect((await nextMail(servers.starttls)).to).toEqual(mail.to);
    expect(await attempt(settings, { ...mail, to: ['unknown@example.com'] })).toMatch(/^recipients: .*No such user/);
  });

  it.each([
    ['a wrong password', 'starttls', { password: 'wrong' }, 'check the user name and the password'],
    ['no login', 'starttls', { username: undefined }, 'check the user name and the password'],
    ['an unknown CA', 'starttls', { caPem: undefined }, '--ca-file'],
    ['an unknown CA and implicit TLS', 'tls', { caPem: undefined }, '--ca-file'],
    ['a name that the certificate lacks', 'starttls', { host: 'localhost' }, 'use the name in its certificate'],
    ['TLS on the port of STARTTLS', 'starttls', { security: 'tls' }, 'check its security setting'],
    [
      'no TLS where it is required',
      'starttls',
      { security: 'none', username: undefined },
      'check its security setting',
    ],
    ['a server without STARTTLS', 'none', { security: 'starttls', username: 'a', password: 'b' }, 'cannot start TLS'],
    ['a closed port', 'none', { port: 9 }, 'ECONNREFUSED'],
  ] as const)('says what to change for %s', async (_case, server, change, advice) => {
    const reason = await attempt(JSON.parse(JSON.stringify({ ...servers[server].settings, ...change })), mail);
    expect(reason).toMatch(/^server: /);
    expect(reason).toContain(advice);
  });

  it("applies a team's allow-list to the server", async () => {
    expect(await attempt(servers.none.settings, { ...mail, allowList: ['192.0.2.0/24'] })).toMatch(
      /^server: .*allow-list/,
    );
  });
});
