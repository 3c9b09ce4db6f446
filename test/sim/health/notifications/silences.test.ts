import { expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { Silence } from '../../../../protocol/schemas/health/silence.ts';
import { inject } from '../../foundation/access/api-scenario.ts';
import { onMesh } from '../../framework/agent-scenario.ts';

const developerIn = (...teams: string[]): Actor => ({
  id: 'dev',
  role: 'member',
  teams: teams.map((team) => ({ team, role: 'developer' })),
});
const actors: Record<string, Actor> = {
  admin: { id: 'admin', role: 'admin' },
  red: developerIn('red'),
  blue: developerIn('blue'),
  both: developerIn('red', 'blue'),
};

it('lets each team create, see and end only its own silences', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    for (const team of ['red', 'blue']) {
      await mesh.run(1, { kind: 'team.put', team });
      await mesh.run(1, { kind: 'stack.put', stack: team });
    }
    const authenticate = async (token: string) => actors[token];
    const platform = { ...mesh.host(1).platform, authenticate, isRevoked: () => false };
    const api = await createApi({ platform, log: silentLog });
    async function send(caller: string, method: 'GET' | 'POST' | 'DELETE', path = '', payload?: object) {
      const request = { method, url: `/v1/silences${path}`, headers: { authorization: `Bearer ${caller}` } };
      const { status, text } = await inject(mesh, api, { ...request, ...(payload && { payload }) });
      return { status, body: text === '' ? undefined : JSON.parse(text) };
    }
    const create = (caller: string, scope: object) =>
      send(caller, 'POST', '', { durationMs: 60_000, reason: caller, ...scope });
    const reasonsFor = async (caller: string) =>
      (await send(caller, 'GET')).body.items.map(({ reason }: Silence) => reason);

    const own = await create('red', { host: 'h1' });
    expect(own).toMatchObject({ status: 201, body: { team: 'red', host: { name: 'h1' } } });
    const ofAdmin = await create('admin', { stack: 'red' });
    const refused = [
      await create('blue', { stack: 'red' }),
      await create('blue', { team: 'red' }),
      await create('red', { stack: 'red', app: 'typo' }),
      await create('red', { host: 'typo' }),
      await send('blue', 'DELETE', `/${own.body.id}`),
      await send('red', 'DELETE', `/${ofAdmin.body.id}`),
      await create('both', {}),
      await create('red', { app: 'web' }),
      await create('red', { alertKind: 'app.dwon' }),
    ];
    expect(refused.map(({ status }) => status)).toEqual([404, 404, 404, 404, 404, 403, 400, 400, 400]);
    expect([await reasonsFor('red'), await reasonsFor('blue')]).toEqual([['red', 'admin'], []]);
    expect(await send('red', 'DELETE', `/${own.body.id}`)).toMatchObject({ status: 204 });
    expect(await reasonsFor('admin')).toEqual(['admin']);
    await mesh.advance(60_000);
    expect(await reasonsFor('admin')).toEqual([]);
  }));
