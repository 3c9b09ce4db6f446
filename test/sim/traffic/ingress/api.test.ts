import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { Route } from '../../../../protocol/schemas/traffic/route.ts';
import { deployed, deployOf, onMesh } from '../../framework/agent-scenario.ts';

const routes = '/v1/stacks/team/apps/web/routes';

it('routes are planned, added, read and removed through the HTTP API', async () => {
  await onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
    const authenticate = async () => ({ id: 'admin', role: 'admin' as const });
    const api = await createApi({ platform: { ...mesh.host(1).platform, authenticate }, log: silentLog });
    await api.ready();
    const ask = (method: 'GET' | 'POST' | 'PUT' | 'DELETE', url: string, payload?: object) =>
      mesh.settle(
        api.inject({ method, url, headers: { authorization: 'Bearer shoal_token' }, ...(payload && { payload }) }),
      );
    const request = { host: 'shop.test', targetPort: 80, options: { sticky: true, fallback: { status: 503 } } };
    const urls = ['http://shop.test', 'https://shop.test'];

    expect((await ask('POST', `${routes}/plan`, { routes: [request] })).json()).toMatchObject({ routes: [{ urls }] });
    expect((await ask('POST', routes, request)).statusCode).toBe(404);
    await deployed(mesh, 1, deployOf('web', 1));
    const added = await ask('POST', routes, request);
    expect([added.statusCode, (await ask('POST', routes, request)).statusCode]).toEqual([201, 200]);
    expect((await ask('POST', routes, { ...request, options: { stiky: true } })).statusCode).toBe(400);
    await mesh.advance(1_000);

    const { id } = added.json<Route>();
    const expected = { id, urls, options: request.options, endpoints: [{ breaker: 'closed' }], stats: { missing: [] } };
    expect((await ask('GET', '/v1/routes?stack=team&stats=true')).json()).toMatchObject({ items: [expected] });
    const change = async (body: object) => (await ask('PUT', '/v1/settings/ingress', body)).json();
    expect(await change({ domain: 'Apps.test' })).toMatchObject({ domain: 'apps.test', warnings: [] });
    expect((await ask('GET', '/v1/ingress')).json()).toMatchObject({
      hosts: [{ state: 'serving' }, { state: 'serving' }],
    });
    expect(await change({ selector: ['role==edge'] })).toMatchObject({
      domain: 'apps.test',
      warnings: [{ detail: expect.stringContaining('No host matches') }],
    });
    expect((await ask('DELETE', `${routes}/${id}`)).statusCode).toBe(204);
    expect((await ask('GET', '/v1/routes')).json().items).toEqual([]);
    await api.close();
  });
});
