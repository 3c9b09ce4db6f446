import { describe, expect, it } from 'vitest';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { openApi } from '../../../framework/api-fixture.ts';
import { ADMIN_TOKEN } from '../../../framework/platform-fake.ts';

/** Without a token, a client learns only liveness and readiness, not even which routes exist. */
describe('without a valid token', () => {
  it.each([
    '/v1',
    '/v1/stacks',
    '/v1/openapi.json',
    '/metrics',
    '/v1/events/stream',
    '/no/such/path',
    '/v1/stacks/../x',
  ])('%s is 401', async (url) => {
    const { app } = await openApi();
    const response = await app.inject({ url });
    expect(response.statusCode).toBe(401);
    expect(response.headers['www-authenticate']).toBe('Bearer');
    expect(response.headers['content-type']).toContain('application/problem+json');
    expect(response.json()).toMatchObject({
      code: 'unauthenticated',
      status: 401,
      instance: expect.stringMatching(/^req_/),
    });
  });

  it.each(['Bearer wrong', 'Basic c2hvYWw6eA==', 'Bearer', ADMIN_TOKEN, `Bearer ${'x'.repeat(10_000)}`])(
    'the header "%s" is rejected',
    async (authorization) => {
      const { app } = await openApi();
      expect((await app.inject({ url: '/v1', headers: { authorization } })).statusCode).toBe(401);
    },
  );

  it('/livez and /readyz respond', async () => {
    const { app, platform } = await openApi();
    expect((await app.inject({ url: '/livez' })).json()).toEqual({ status: 'ok' });
    expect((await app.inject({ url: '/readyz' })).statusCode).toBe(200);
    platform.ready = { ready: false, reason: msg('hosts.not-ready-syncing') };
    const response = await app.inject({ url: '/readyz' });
    expect(response.statusCode).toBe(503);
    expect(response.json()).toMatchObject({
      code: 'not-ready',
      retryable: true,
      detail: 'This host is still syncing with the other members.',
    });
  });

  it('a write is refused before its body is parsed', async () => {
    const { app, platform } = await openApi();
    const response = await app.inject({
      method: 'PATCH',
      url: '/v1/stacks/x',
      payload: 'x'.repeat(limits.apiBodyBytes * 2),
    });
    expect(response.statusCode).toBe(401);
    expect(platform.commands).toEqual([]);
  });
});

it('too many failures from one address give 429 with Retry-After, while a valid token keeps working', async () => {
  const { app, ask } = await openApi();
  for (let i = 0; i < limits.apiFailedLogins; i++) expect((await app.inject({ url: '/v1' })).statusCode).toBe(401);
  const refused = await app.inject({ url: '/v1' });
  expect(refused.statusCode).toBe(429);
  expect(Number(refused.headers['retry-after'])).toBeGreaterThan(0);
  expect(refused.json()).toMatchObject({ code: 'rate-limited' });
  expect((await app.inject({ url: '/v1', remoteAddress: '10.0.0.9' })).statusCode).toBe(401);
  expect((await ask({ url: '/v1' })).statusCode).toBe(200);
});

it('every response names the serving member and its view', async () => {
  const { ask } = await openApi();
  for (const url of ['/v1', '/v1/stacks/none', '/nowhere']) {
    expect((await ask({ url })).headers).toMatchObject({ 'x-shoal-host': 'h1', 'x-shoal-view': '2/3' });
  }
  expect((await ask({ url: '/v1' })).json()).toMatchObject({ meshId: 'mesh-1', alive: 2, members: 3, isolated: false });
});

it('does not link a database for a token that was revoked while the request waited', async () => {
  const { platform, ask } = await openApi();
  const reported: unknown[] = [];
  platform.links = {
    ...platform.links,
    untilRunning: async () => {
      platform.authenticate = async () => undefined;
    },
    reportFailure: (_database, _target, error) => void reported.push(error),
  };
  const payload = { stack: 'shop', wait: true };
  expect((await ask({ method: 'POST', url: '/v1/stacks/data/databases/db/link', payload })).statusCode).toBe(401);
  expect(reported).toMatchObject([{ code: 'unauthenticated' }]);
});
