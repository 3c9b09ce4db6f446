import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { get as getPlain, globalAgent, type IncomingMessage } from 'node:http';
import { get, type RequestOptions } from 'node:https';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { readConfig } from '../../../agent/daemon/config.ts';
import { initMesh } from '../../../agent/daemon/enrol.ts';
import { type Agent, startAgent } from '../../../agent/daemon/start.ts';
import { x509Signer } from '../../../agent/traffic/certificates/x509-signer.ts';
import type { MeshAuthority } from '../../../protocol/schemas/traffic/certificate.ts';
import { waitFor } from '../../framework/wait.ts';
import { shoal } from '../../unit/cli/io-fake.ts';

// One real agent without Docker. The tests run in order.
vi.setConfig({ testTimeout: 60_000, hookTimeout: 60_000 });
const ip = `127.42.${process.pid % 250}.1`;
const [plain, api, registry] = [`http://${ip}:17420`, `https://${ip}:17443`, `https://${ip}:15443`];
let root: string;
let agent: Agent;
let token: string;
let authority: MeshAuthority;

async function call<T>(method: string, path: string, body?: object): Promise<T> {
  const headers = { authorization: `Bearer ${token}`, connection: 'close', 'content-type': 'application/json' };
  const response = await fetch(`${plain}/v1/${path}`, { method, headers, body: body ? JSON.stringify(body) : null });
  if (!response.ok) throw new Error(await response.text());
  return (await response.json()) as T;
}

/** Returns the status of a GET request, or the error of its connection. */
const status = (url: string, options: RequestOptions = {}) =>
  once(
    (url.startsWith('https') ? get : getPlain)(url, { agent: false, ca: authority.certPem, ...options }),
    'response',
  ).then(([response]: IncomingMessage[]) => response?.resume().statusCode, String);

async function bothServe(options: RequestOptions = {}): Promise<void> {
  await waitFor('the API', async () => (await status(`${api}/livez`, options)) === 200);
  expect(await status(`${registry}/v2/`, options)).toBe(401);
}

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'shoal-https-'));
  const config = readConfig(
    {
      SHOAL_API_LISTEN: `${ip}:17420`,
      SHOAL_SSH_LISTEN: 'off',
      SHOAL_HTTPS_LISTEN: `${ip}:17443`,
      SHOAL_REGISTRY_TLS_LISTEN: `${ip}:15443`,
      SHOAL_MESH_LISTEN: `${ip}:17421`,
      SHOAL_PIECES_LISTEN: `${ip}:0`,
      SHOAL_REGISTRY_LISTEN: 'off',
      SHOAL_MIRROR_LISTEN: 'off',
      SHOAL_NETWORK: 'off',
      SHOAL_DOCKER_SOCKET: join(root, 'no-engine.sock'),
      SHOAL_SECRETS_DIR: join(root, 'secrets'),
      SHOAL_LOG_LEVEL: 'silent',
    },
    { name: 'h1', dataDir: root },
  );
  await initMesh(config);
  agent = await startAgent(config);
  token = (await readFile(join(root, 'admin.token'), 'utf8')).trim();
  authority = await call('GET', 'ca');
});

afterAll(async () => {
  await agent?.stop();
  await rm(root, { recursive: true, force: true });
});

it("the API and the registry have a certificate for the host's address and name", async () => {
  await bothServe();
  await bothServe({ servername: 'h1' });
  expect(await status(`${api}/livez`, { servername: 'h2' })).toContain('does not match');
  expect(await status(`http://${ip}:17443/livez`)).toContain('Error');
});

it.each([
  ['HTTP', { host: 'localhost:9000', origin: 'http://localhost:9000' }, 200],
  ['HTTP', { host: '127.0.0.1.evil.example' }, 403],
  ['HTTP', { host: 'localhost:9000', origin: 'http://localhost:9001' }, 403],
  ['HTTP', { host: 'shoal.localhost:7480', origin: 'http://shoal.localhost:7480' }, 200],
  ['HTTP', { host: 'shoal.localhost:7480', origin: 'http://web-shop.shoal.localhost:7480' }, 403],
  ['HTTP', { host: 'shoal.localhost.evil.example' }, 403],
  ['HTTP', { host: 'evillocalhost' }, 403],
  ['HTTP', { origin: 'null' }, 403],
  ['HTTPS', { host: 'h1:7443', origin: 'https://h1:7443' }, 200],
  ['HTTPS', { host: 'h1:7443', origin: 'https://h1' }, 403],
  ['HTTPS', { host: 'h1', origin: 'http://h1' }, 403],
])('%s with %j returns %d', async (scheme, headers, expected) => {
  expect(await status(`${scheme === 'HTTP' ? plain : api}/livez`, { headers })).toBe(expected);
});

it("the console's name is served with the mesh's CA, and then with an uploaded certificate", async () => {
  const servername = 'shoal.example.com';
  await call('PUT', 'settings/console', { domain: servername });
  await bothServe({ servername });
  const validity = { notBeforeMs: Date.now() - 60_000, notAfterMs: Date.now() + 86_400_000 };
  const other = await x509Signer.createAuthority('Other CA', validity);
  const { certPem, keyPem } = await x509Signer.issue(other, '*.example.com', validity);
  await call('PUT', 'certificates/wildcard', { certPem, keyPem });
  await bothServe({ servername, ca: other.certPem });
  await bothServe();
});

const cli = (line: string, input = '') => shoal('', line.split(' '), { env: { HOME: root }, input });

it('shoal login needs the right fingerprint, and pins the CA', async () => {
  const login = `login ${api} --token-stdin`;
  expect(await cli(login, token)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringContaining(authority.fingerprint),
  });
  expect((await cli(`${login} --ca-fingerprint sha256:00`, token)).stderr).toContain('does not match');
  expect((await cli('login http://h1:7420')).stderr).toContain('only for localhost');
  expect((await cli(`${login} --ca-fingerprint ${authority.fingerprint}`, token)).stderr).toContain(
    'signed in as admin',
  );
  expect((await cli('context whoami')).stdout).toContain('admin');
});

it('the CLI reaches a forwarder by a name under .localhost, and doctor leaves this machine alone', async () => {
  await using forwarder = createServer((client) => {
    const server = connect(17_420, ip);
    pipeline(client, server, client, () => {});
  }).listen(0, '127.0.0.1');
  await once(forwarder, 'listening');
  const url = `http://shoal.localhost:${(forwarder.address() as AddressInfo).port}`;
  const env = { HOME: join(root, 'forwarded') };
  const login = await shoal('', ['login', url, '--token-stdin'], { env, input: token });
  expect(login.stderr).toContain('signed in as admin');
  const { stdout } = await shoal('', ['doctor'], { env });
  expect(stdout).toContain(`${url} is not ready: This host's Docker engine`);
  expect(stdout).not.toMatch(/local Docker|Docker engine at/);
  globalAgent.destroy();
});

it('a new CA is served without a restart, and a client must confirm it', async () => {
  authority = JSON.parse((await cli('mesh key rotate --ca --yes --json')).stdout).ca;
  await bothServe();
  expect((await cli(`login ${api} --token-stdin`, token)).stderr).toContain('not the pinned one');
  expect((await cli('logout')).stderr).toContain('signed out');
  expect(JSON.parse((await cli('context ls --json')).stdout)).toEqual([]);
});
