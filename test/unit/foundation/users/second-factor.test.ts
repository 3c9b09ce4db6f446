import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { TOTP } from 'otpauth';
import { afterAll, expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import openApi from '../../../../protocol/openapi.json' with { type: 'json' };
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { createMeshRobot } from '../../../framework/mesh-robot.ts';
import { shoal } from '../../cli/io-fake.ts';

// These tests follow the only admin, `ann`, and run in order.
const [user, password] = ['ann', 'correct horse'];
const mesh = await MemoryMesh.start({ hosts: 1 });
const { platform, services } = mesh.host(1);
const api = await createApi({ platform, log: silentLog });
const url = await api.listen({ host: '127.0.0.1', port: 0 });
const home = mkdtempSync(join(tmpdir(), 'shoal-totp-'));
afterAll(async () => {
  await api.close();
  mesh.stop();
  rmSync(home, { recursive: true });
});

async function ask(token: string, route: string, payload?: object) {
  const [method, path] = route.split(' ') as ['GET', string];
  const headers = { authorization: `Bearer ${token}` };
  const response = await api.inject({ method, url: `/v1/${path}`, headers, ...(payload && { payload }) });
  return { ...JSON.parse(response.body || '{}'), status: response.statusCode };
}

function cli(token: string, line: string) {
  writeFileSync(join(home, 'token'), token);
  return shoal(url, line.split(' '), { input: password, env: { HOME: home, SHOAL_TOKEN_FILE: join(home, 'token') } });
}

async function expectStreamToEnd(token: string, cause: () => Promise<unknown>): Promise<void> {
  const headers = { authorization: `Bearer ${token}` };
  const response = await api.inject({ url: '/v1/changes', headers, payloadAsStream: true });
  expect(response.statusCode).toBe(200);
  await cause();
  await mesh.advance(100);
  await text(response.stream());
}

const signIn = (code?: string) => ask('', 'POST sessions', { user, password, code });
const dockerLogin = (secret: string) => services.registry.login(user, secret, '10.0.0.1');
const accept = ({ secret }: { secret: string }, code?: string) =>
  ask('', 'POST sessions/invitation', { secret, user, password, code });
const root = await createMeshRobot(mesh, 'boss', 'admin');
let session: string = (await accept(await ask(root, 'POST invitations', { role: 'admin' }))).token;
const { token: personal } = await ask(session, 'POST access-tokens', { name: 'ci' });
let secret = '';
let recoveryCodes: string[] = [];

async function nextCode(): Promise<string> {
  await mesh.advance(30_000);
  return new TOTP({ secret }).generate({ timestamp: mesh.clock.nowMs() });
}

async function enable(): Promise<void> {
  const file = join(home, 'secret');
  secret = (await cli(session, 'user totp add --print-secret')).stdout.trim();
  writeFileSync(file, secret);
  const { stdout } = await cli(
    session,
    `user totp add --secret-file ${file} --password-stdin --code ${await nextCode()}`,
  );
  recoveryCodes = stdout.trim().split('\n');
  expect(recoveryCodes).toHaveLength(10);
}

it('lists sessions with their addresses, and ends the other ones with their streams', async () => {
  const other = await dockerLogin(password);
  const { stdout } = await cli(session, 'token ls --type session');
  expect(stdout).toMatch(/127\.0\.0\.1.*yes/);
  expect(stdout).toContain('10.0.0.1');
  await expectStreamToEnd(other, () => cli(session, 'token rm --other-sessions'));
  expect((await ask(session, 'GET me')).status).toBe(200);
});

it('once a factor is required, a password opens only its setup, and tokens keep working', async () => {
  await dockerLogin(password);
  await expectStreamToEnd(session, () => cli(root, 'setting set sign-in-policy --require-totp'));
  await expect(dockerLogin(password)).rejects.toThrow('personal token');
  const { token, isSetupRequired } = await signIn();
  expect(isSetupRequired).toBe(true);
  await expect(dockerLogin(token)).rejects.toThrow('requires a second factor');
  // The first three take a ticket or a join secret instead of a session. Signing out is tried last.
  const skipped = ['attachShell', 'getJoinArchive', 'getJoinToken', 'deleteSession'];
  const open: string[] = [];
  for (const [path, methods] of Object.entries(openApi.paths)) {
    for (const [method, operation] of Object.entries(methods)) {
      if ('security' in operation || !path.startsWith('/v1/') || skipped.includes(operation.operationId)) continue;
      const { codedDetail } = await ask(token, `${method} ${path.slice(4).replace(/{\w+}/g, 'x')}`);
      if (codedDetail?.code !== 'users.setup-required') open.push(operation.operationId);
    }
  }
  expect(open.sort()).toEqual(['createTotpSecret', 'enableSecondFactor', 'revokeAccessToken']);
  const [{ id }] = (await ask(root, 'GET access-tokens')).items;
  expect((await ask(token, `DELETE access-tokens/${id}`)).status).toBe(404);
  expect((await ask(token, 'DELETE sessions/current')).status).toBe(204);
  expect((await ask(personal, 'GET me')).role).toBe('admin');
});

it('the setup needs a session, the password and a code, and ends the other sessions', async () => {
  const other = (await signIn()).token;
  ({ secret } = await ask(session, 'POST me/second-factor/secret'));
  const body = { secret, password, code: await nextCode() };
  expect((await ask(personal, 'PUT me/second-factor', body)).status).toBe(403);
  expect((await ask(session, 'PUT me/second-factor', { ...body, password: 'x' })).status).toBe(403);
  expect((await ask(session, 'PUT me/second-factor', { ...body, code: 'éééééé' })).code).toBe('code-required');
  await enable();
  expect((await ask(session, 'PUT me/second-factor', body)).code).toBe('already-exists');
  expect((await ask(other, 'GET me')).status).toBe(401);
  expect((await cli(session, 'user ls')).stdout).toContain('password+totp');
});

it('with a factor, a password alone opens neither a session nor the registry', async () => {
  await cli(root, 'setting set sign-in-policy --no-require-totp');
  const login = `login ${url} --user ann --password-stdin`;
  expect(await cli('', login)).toMatchObject({ exitCode: 6, stderr: expect.stringContaining('--code') });
  await expect(dockerLogin(password)).rejects.toThrow('personal token');
  expect(await dockerLogin(personal)).toBe(personal);
  const code = await nextCode();
  expect((await ask('', 'POST sessions', { user, password: 'x', code })).code).toBe('unauthenticated');
  const { tokenFile } = JSON.parse((await cli('', `${login} --code ${code} --json`)).stdout);
  expect((await ask(readFileSync(tokenFile, 'utf8').trim(), 'GET me')).role).toBe('admin');
  expect((await signIn(code)).detail).toContain('already used');
});

it('a reset link needs a code too, and a forged link does not get to try one', async () => {
  const link = await ask(root, 'POST users/ann/password-reset');
  const code = await nextCode();
  expect((await accept(link)).code).toBe('code-required');
  expect((await accept({ secret: 'forged' }, code)).status).toBe(403);
  session = (await accept(link, code)).token;
  expect((await cli(session, 'context whoami')).stdout).toContain('left: 10');
});

it('replacing the recovery codes and turning the factor off each need a code', async () => {
  expect((await cli(session, 'user totp recovery-codes --code wrong')).exitCode).toBe(6);
  const [fresh] = (await cli(session, `user totp recovery-codes --code ${recoveryCodes[0]}`)).stdout.split('\n');
  expect((await cli(session, `user totp rm --code ${recoveryCodes[1]}`)).exitCode).toBe(6);
  await cli(session, `user totp rm --code ${fresh}`);
  expect((await signIn()).status).toBe(201);
});

it('root resets the lost factor of the last admin, who then sets up another', async () => {
  await cli(root, 'setting set sign-in-policy --require-totp');
  await enable();
  const { token } = await ask(session, 'POST access-tokens', { name: 'laptop' });
  for (const line of [
    'user totp rm ann --yes',
    'setting set sign-in-policy --no-require-totp',
    'setting rm sign-in-policy --yes',
    'setting rm oidc --yes',
  ])
    expect((await cli(token, line)).exitCode).toBe(6);
  await expectStreamToEnd(session, () => cli(root, 'user totp rm ann --yes'));
  session = (await signIn()).token;
  await enable();
  expect((await ask(session, 'GET me')).role).toBe('admin');
});

it("suspends a single sign-on user's tokens until the next sign-in, and nobody else's", async () => {
  const signOn = async () => {
    const { token, secretHash } = platform.users.newSecret();
    await mesh.run(1, {
      kind: 'session.create-oidc',
      user: 'sso',
      oidc: { issuer: 'https://id.test', subject: '1' },
      secretHash,
    });
    return token;
  };
  const old = await signOn();
  const { token } = await ask(old, 'POST access-tokens', { name: 'ci' });
  await mesh.advance(61_000);
  await expectStreamToEnd(token, () => cli(root, 'setting set sign-in-policy --sso-max-age 1m'));
  const advice = 'Sign in to the console again';
  expect(await cli(token, 'context whoami')).toMatchObject({ exitCode: 6, stderr: expect.stringContaining(advice) });
  await expect(dockerLogin(token)).rejects.toThrow(advice);
  expect((await ask(session, 'GET settings'))['sign-in-policy']).toMatchObject({
    isSecondFactorRequired: true,
    ssoMaxAgeMs: 60_000,
  });
  await signOn();
  expect([(await ask(token, 'GET me')).status, (await ask(old, 'GET me')).status]).toEqual([200, 401]);
  await mesh.advance(61_000);
  await cli(root, 'setting set sign-in-policy --unset sso-max-age');
  expect((await ask(token, 'GET me')).status).toBe(200);
});
