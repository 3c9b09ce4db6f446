import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { AuditEntry } from '../../../../protocol/schemas/foundation/audit.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf } from '../../../sim/framework/agent-scenario.ts';
import { push, testImage } from '../../../sim/images/registry/image-scenario.ts';
import { shoal } from '../../cli/io-fake.ts';

const actors: readonly Actor[] = [
  { id: 'root', role: 'admin' },
  { id: 'monitor', role: 'guest' },
  { id: 'ann', role: 'member', teams: [{ team: 'red', role: 'admin' }] },
  { id: 'bob', role: 'member', teams: [{ team: 'blue', role: 'admin' }] },
  { id: 'dev', role: 'member', teams: [{ team: 'red', role: 'developer' }] },
];
const mesh = await MemoryMesh.start({ hosts: 1 });
for (const team of ['red', 'blue']) await mesh.run(1, { kind: 'team.put', team });
const authenticate = async (token: string) => actors.find(({ id }) => token === `shoal_${id}`);
const api = await createApi({
  platform: { ...mesh.host(1).platform, authenticate, isRevoked: () => false },
  log: silentLog,
});
const address = await api.listen({ host: '127.0.0.1', port: 0 });
const folder = await mkdtemp(join(tmpdir(), 'shoal-audit-'));
await writeFile(join(folder, 'token'), 'shoal_root');
afterAll(async () => {
  await api.close();
  mesh.stop();
  await rm(folder, { recursive: true });
});

const cli = (line: string) => shoal(address, line.split(' '), { env: { SHOAL_TOKEN_FILE: join(folder, 'token') } });
async function ask(user: string, method: 'GET' | 'PUT' | 'PATCH' | 'POST' | 'DELETE', url: string, payload?: object) {
  await mesh.advance(1);
  return api.inject({ method, url, headers: { authorization: `Bearer shoal_${user}` }, ...(payload && { payload }) });
}
const entries = async (query: string, user = 'root'): Promise<AuditEntry[]> =>
  (await ask(user, 'GET', `/v1/audit?${query}`)).json().items.reverse();

it('records changes and denials, but no ordinary reads', async () => {
  await ask('dev', 'PATCH', '/v1/stacks/shop');
  await ask('dev', 'PUT', '/v1/stacks/%73hop/secrets/db', { value: 'hunter2' });
  await ask('dev', 'GET', '/v1/stacks/shop');
  await ask('dev', 'GET', '/v1/stacks/shop/apps/none');
  await ask('dev', 'DELETE', '/v1/stacks/shop/apps/none');
  await ask('dev', 'DELETE', '/v1/teams/red');
  await ask('bob', 'GET', '/v1/stacks/shop');
  await ask('hunter2', 'GET', '/v1/unknown?ticket=hunter2');
  expect(await entries('')).toMatchObject([
    { actor: 'dev', source: '127.0.0.1', hostName: 'h1', action: 'setStack', result: 'succeeded', teams: ['red'] },
    { action: 'setSecret', target: '/v1/stacks/shop/secrets/db', details: ['value'] },
    { action: 'deleteApp', result: 'failed', code: 'not-found' },
    { action: 'deleteTeam', result: 'denied', code: 'forbidden' },
    { actor: 'bob', result: 'denied', code: 'not-found', teams: ['red'] },
    { action: 'GET', target: '/v1/unknown', code: 'unauthenticated' },
  ]);
});

it("shows team admins only their team's entries, and a transfer to both teams", async () => {
  await ask('root', 'POST', '/v1/stacks/shop/transfer', { team: 'blue', from: 'red' });
  expect(await entries('', 'ann')).toHaveLength(6);
  expect(await entries('', 'bob')).toMatchObject([{ action: 'transferStack', teams: ['red', 'blue'] }]);
  expect((await ask('bob', 'GET', '/v1/audit/export')).body.trim().split('\n')).toHaveLength(1);
  expect((await ask('bob', 'GET', '/v1/audit?team=red')).statusCode).toBe(404);
  for (const user of ['dev', 'monitor']) expect((await ask(user, 'GET', '/v1/audit')).statusCode).toBe(403);
  expect((await ask('ann', 'GET', '/v1/audit/verification')).statusCode).toBe(403);
});

it('records sign-ins, and no secret', async () => {
  const { secret } = (await ask('root', 'POST', '/v1/invitations', { user: 'eve' })).json();
  const login = { user: 'eve', password: 'hunter2-hunter2' };
  const { token } = (await ask('', 'POST', '/v1/sessions/invitation', { secret, ...login })).json();
  await ask('', 'POST', '/v1/sessions', { ...login, password: 'hunter2-is-wrong' });
  expect(await entries('text=/sessions')).toMatchObject([
    { actor: 'eve', result: 'succeeded' },
    { action: 'createSession', result: 'denied', details: ['user=eve', 'password'] },
  ]);
  const { stdout } = await cli('audit export');
  expect(stdout).toContain('createInvitation');
  for (const hidden of ['hunter2', secret, token]) expect(stdout).not.toContain(hidden);
});

it('lists, exports and verifies from the CLI', async () => {
  expect((await cli('setting set audit --retention-days 30')).stderr).toContain('--confirm=audit');
  expect((await cli('setting set audit --retention-days 365')).stderr).toContain('365');
  expect((await cli('setting set audit --unset retention-days')).stderr).toContain('permanently deletes');
  expect((await cli('audit list --actor root')).stdout).toMatch(/succeeded +putAudit .*retentionDays=365/);
  expect((await cli('audit ls --since 2030-99-99')).stderr).toContain('not a valid date');
  expect((await cli('audit export --format csv --action exportAudit')).stdout).toMatch(/^at,.*\n.*"root"/);
  expect((await cli('audit verify')).stdout).toMatch(/h1 +\d+ +1 +intact/);
  const files = mesh.host(1).folder('audit');
  for (const { name } of await files.list()) await files.append(name, Buffer.from('{}\n'));
  expect(await cli('audit verify')).toMatchObject({ exitCode: 1, stderr: expect.stringContaining('was edited') });
});

it("records the registry's changes and denials", async () => {
  const image = testImage('app', 100);
  await push(mesh, 1, image, 'red/app', '1');
  expect(await entries('action=pushImage', 'ann')).toMatchObject([
    { target: 'red/app:1', details: [`digest=${image.digest}`] },
  ]);
  const { registry } = mesh.host(1).services;
  const client = { token: undefined, address: '10.0.0.9', isMirrored: false };
  await expect(registry.login('mallory', 'shoal_wrong', client.address)).rejects.toThrow();
  for (const action of ['image.pull', 'image.delete'] as const)
    await expect(registry.authorize(client, action, 'red/app')).rejects.toThrow();
  expect(await entries('source=10.0.0.9&result=denied')).toMatchObject([
    { action: 'registryLogin', details: ['user=mallory'] },
    { action: 'deleteImage', target: 'red/app' },
  ]);
});

it('records who opens, joins and closes a shell, but not its arguments', async () => {
  await mesh.run(1, { kind: 'stack.put', stack: 'team' });
  await deployed(mesh, 1, deployOf('web', 1));
  const shells = `/v1/containers/${mesh.host(1).platform.containers({})[0]?.id}/shells`;
  const send = async (user: string, method: 'POST' | 'DELETE', url: string, payload?: object) => {
    await mesh.advance(1);
    const headers = { authorization: `Bearer shoal_${user}` };
    return mesh.settle(api.inject({ method, url, headers, ...(payload && { payload }) }));
  };
  // The console opens a shell with a terminal, and `shoal exec` sends the same request without one.
  const { sessionId } = (await send('root', 'POST', shells, { tty: true })).json();
  await send('root', 'POST', shells, { tty: false, command: ['login', 'hunter2'] });
  await send('root', 'POST', `${shells}/${sessionId}/tickets`);
  await send('root', 'DELETE', `${shells}/${sessionId}`);
  await send('monitor', 'POST', shells, {});
  const recorded = await entries('text=/shells');
  expect(recorded).toMatchObject([
    { actor: 'root', action: 'openShell', target: shells, result: 'succeeded' },
    { actor: 'root', action: 'openShell', target: shells, result: 'succeeded' },
    { actor: 'root', action: 'createShellTicket', result: 'succeeded' },
    { actor: 'root', action: 'closeShell', result: 'succeeded' },
    { actor: 'monitor', action: 'openShell', result: 'denied' },
  ]);
  expect(JSON.stringify(recorded)).not.toContain('hunter2');
});
