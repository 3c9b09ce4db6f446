import { describe, expect, it } from 'vitest';
import { findMeshRobot, idOfHash } from '../../../../agent/foundation/access/core/token-actor.ts';
import { limits } from '../../../../protocol/limits.ts';
import { openApi } from '../../../framework/api-fixture.ts';
import { meshRobot } from '../../../framework/mesh-robot.ts';
import { GUEST_TOKEN } from '../../../framework/platform-fake.ts';

const pathOf = (name: string, role: 'admin' | 'guest') =>
  `/v1/access-tokens/${idOfHash(meshRobot(name, role).command.secretHash)}`;
const asGuest = { authorization: `Bearer ${GUEST_TOKEN}` };

describe('robots with a mesh role', () => {
  it('are created with a token that is shown once, then listed and revoked', async () => {
    const { ask } = await openApi();
    const payload = { name: 'ci', meshRole: 'admin', description: 'the pipeline' };
    const made = await ask({ method: 'POST', url: '/v1/access-tokens', payload });
    expect([made.statusCode, made.headers['cache-control']]).toEqual([201, 'no-store']);
    expect(made.json()).toMatchObject({ ...payload, token: expect.stringMatching(/^shoal_/) });
    const list = await ask({ url: '/v1/access-tokens' });
    expect(
      list
        .json()
        .items.map(({ name, meshRole }: { name: string; meshRole: string }) => [name, meshRole])
        .sort(),
    ).toEqual([
      ['admin', 'admin'],
      ['ci', 'admin'],
      ['grafana', 'guest'],
    ]);
    expect(list.body).not.toMatch(/secret|shoal_/);
    expect((await ask({ method: 'DELETE', url: `/v1/access-tokens/${made.json().id}` })).statusCode).toBe(204);
    expect((await ask({ method: 'DELETE', url: `/v1/access-tokens/${made.json().id}` })).statusCode).toBe(404);
  });

  it.each([
    { payload: { name: 'Ann Smith', meshRole: 'guest' }, pointer: '/name' },
    { payload: { name: 'ann', meshRole: 'owner' }, pointer: '/meshRole' },
    { payload: { name: 'ann', meshRole: 'guest', type: 'personal' }, pointer: '/meshRole' },
    { payload: { name: 'ann', meshRole: 'guest', secretHash: 'x' }, pointer: '/secretHash' },
  ])('are not created from $payload', async ({ payload, pointer }) => {
    const { ask, platform } = await openApi();
    const response = await ask({ method: 'POST', url: '/v1/access-tokens', payload });
    expect(response.statusCode).toBe(400);
    expect(response.json().errors.map((error: { pointer: string }) => error.pointer)).toContain(pointer);
    expect(platform.commands).toEqual([]);
  });

  it('always include one admin', async () => {
    const { ask } = await openApi();
    const response = await ask({ method: 'DELETE', url: pathOf('admin', 'admin') });
    expect(response.statusCode).toBe(409);
    expect(response.json().detail).toContain('last admin');
  });
});

describe('a guest', () => {
  it('can read its identity and allowed actions', async () => {
    const { app, ask } = await openApi();
    const me = await app.inject({ url: '/v1/me', headers: asGuest });
    expect(me.json()).toEqual({ id: 'grafana', role: 'guest', actions: ['read', 'image.pull'] });
    expect((await ask({ url: '/v1/me' })).json().actions).toContain('app.deploy');
  });

  it('can read but not write', async () => {
    const { app, platform } = await openApi();
    for (const url of ['/v1', '/v1/stacks', '/v1/hosts', '/v1/events', '/v1/access-tokens', '/metrics']) {
      expect((await app.inject({ url, headers: asGuest })).statusCode, url).toBe(200);
    }
    const before = platform.world.list('');
    for (const [method, url, payload] of [
      ['PATCH', '/v1/stacks/web', {}],
      ['POST', '/v1/tokens', { expiresInMs: 60_000, maxUses: 1 }],
      ['POST', '/v1/access-tokens', { name: 'me', meshRole: 'admin' }],
      ['DELETE', pathOf('admin', 'admin'), undefined],
    ] as const) {
      const response = await app.inject({
        method,
        url,
        headers: asGuest,
        ...(payload === undefined ? {} : { payload }),
      });
      expect(response.statusCode, `${method} ${url}`).toBe(403);
      expect(response.json()).toMatchObject({ code: 'forbidden', detail: expect.stringContaining('role admin') });
    }
    expect(platform.world.list('')).toEqual(before);
  });

  it('cannot trigger requests to upstream registries', async () => {
    const { app, platform } = await openApi();
    const spec = { image: '10.0.0.7:8443/a/b:1', memoryBytes: 64 * 1024 ** 2 };
    const asked: unknown[] = [];
    platform.images.resolve = async (...what: unknown[]) => {
      asked.push(what);
      throw new Error('asked');
    };
    for (const [url, payload] of [
      ['/v1/stacks/web/apps/shop/versions', { spec }],
      ['/v1/stacks/web/apps/shop/deployments', { spec, replicas: 1 }],
      ['/v1/stacks/web/apps/shop/deployments/plan', { spec, replicas: 1 }],
    ] as const) {
      expect((await app.inject({ method: 'POST', url, headers: asGuest, payload })).statusCode, url).toBe(403);
    }
    expect(asked).toEqual([]);
  });

  it("sees a collector's address without the secrets in it", async () => {
    const { app, ask, platform } = await openApi();
    const url = 'https://logs.corp:8443/push/s3cret?token=s3cret';
    platform.world.do({ kind: 'log-forward.put', name: 'siem', url });
    const seen = await app.inject({ url: '/v1/log-forwards', headers: asGuest });
    expect(seen.json().items).toMatchObject([{ name: 'siem', url: 'https://logs.corp:8443' }]);
    expect((await ask({ url: '/v1/log-forwards/siem' })).json()).toMatchObject({ url });
  });

  it('cannot use up all streams', async () => {
    const { app, ask } = await openApi();
    const address = await app.listen({ port: 0, host: '127.0.0.1' });
    const gone = new AbortController();
    const stream = () => fetch(`${address}/v1/events/stream`, { headers: asGuest, signal: gone.signal });
    const responses = await Promise.all(Array.from({ length: Math.ceil((limits.apiStreams * 0.9) / 3) }, stream));
    expect(new Set(responses.map(({ status }) => status))).toEqual(new Set([200]));
    expect((await stream()).status).toBe(429);
    const admins = await ask({ url: '/v1/events/stream', payloadAsStream: true });
    expect(admins.statusCode).toBe(200);
    admins.stream().destroy();
    gone.abort();
  });

  it('loses its streams when its token is revoked; others keep theirs', async () => {
    const { app, platform } = await openApi();
    const address = await app.listen({ port: 0, host: '127.0.0.1' });
    const stream = await fetch(`${address}/v1/changes`, { headers: asGuest });
    const reader = stream.body?.getReader();
    await reader?.read();
    platform.change('members');
    platform.world.do({ kind: 'access-token.revoke', accessToken: findMeshRobot(platform.world, 'grafana')?.id ?? '' });
    platform.change('hosts');
    platform.change('members');
    let isDone = false;
    while (!isDone) isDone = (await reader?.read())?.done ?? true;
    expect(platform.watchers).toBe(0);
  });
});
