import { existsSync } from 'node:fs';
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { readConfig } from '../../../agent/daemon/config.ts';
import { initMesh, joinMesh } from '../../../agent/daemon/enrol.ts';
import { type Agent, startAgent } from '../../../agent/daemon/start.ts';
import { newIdentity } from '../../../agent/foundation/mesh/libp2p/identity.ts';
import { dialJoin } from '../../../agent/foundation/mesh/libp2p/join.ts';
import type { MeshId } from '../../../protocol/ids.ts';
import { waitFor } from '../../framework/wait.ts';

// Real agents without Docker. Each machine is a loopback address, and the tests run in order.
const TEST_MS = 90_000;
const ip = (machine: number) => `127.41.${process.pid % 250}.${machine}`;
const agents = new Map<string, Agent>();
let root: string;

const configOf = (name: string, machine: number, peers = '') =>
  readConfig(
    {
      SHOAL_API_LISTEN: `${ip(machine)}:17420`,
      SHOAL_MESH_LISTEN: `${ip(machine)}:17421`,
      SHOAL_PIECES_LISTEN: `${ip(machine)}:0`,
      SHOAL_REGISTRY_LISTEN: 'off',
      SHOAL_SSH_LISTEN: 'off',
      SHOAL_HTTPS_LISTEN: `${ip(machine)}:17443`,
      SHOAL_REGISTRY_TLS_LISTEN: `${ip(machine)}:15443`,
      SHOAL_MIRROR_LISTEN: 'off',
      SHOAL_NETWORK: 'off',
      SHOAL_DOCKER_SOCKET: join(root, 'no-engine.sock'),
      SHOAL_SECRETS_DIR: join(root, 'secrets'),
      SHOAL_LOG_LEVEL: 'silent',
      SHOAL_PEERS: peers,
    },
    { name, dataDir: join(root, name) },
  );

async function start(name: string, machine: number, peers?: string): Promise<void> {
  agents.set(name, await startAgent(configOf(name, machine, peers)));
}

async function stop(...names: string[]): Promise<void> {
  for (const name of names) await agents.get(name)?.stop();
}

async function send(machine: number, path: string, method = 'GET', body = {}, as = 'a'): Promise<Response> {
  const token = (await readFile(join(root, as, 'admin.token'), 'utf8')).trim();
  const headers = { authorization: `Bearer ${token}`, connection: 'close', 'content-type': 'application/json' };
  return fetch(`http://${ip(machine)}:17420/v1/${path}`, {
    method,
    headers,
    body: method === 'GET' ? null : JSON.stringify(body),
  });
}

const call = async (...request: Parameters<typeof send>) => (await send(...request)).text();

const seesAddress = (machine: number, other: number) =>
  waitFor('the new address', async () => (await call(machine, 'hosts')).includes(`${ip(other)}:17443`), TEST_MS);

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'shoal-recovery-'));
  await initMesh(configOf('a', 1));
  await start('a', 1);
  const { token } = JSON.parse(await call(1, 'tokens', 'POST', { maxUses: 1, expiresInMs: 600_000 }));
  await joinMesh(configOf('b', 2), token);
  await cp(join(root, 'b'), join(root, 'clone'), { recursive: true });
  await start('b', 2);
  await call(1, 'stacks/precious', 'PATCH');
}, TEST_MS);

afterAll(async () => {
  await stop(...agents.keys());
  await rm(root, { recursive: true, force: true });
});

it('a damaged database is set aside, and restored before the agent starts', { timeout: TEST_MS }, async () => {
  const hostId = agents.get('b')?.hostId;
  await stop('b');
  await writeFile(join(root, 'b/store/CURRENT'), 'garbage');
  await start('b', 2);
  expect(agents.get('b')?.hostId).toBe(hostId);
  expect(await call(2, 'stacks')).toContain('precious');
  expect(await readFile(join(root, 'b/store.damaged/CURRENT'), 'utf8')).toBe('garbage');
});

it('a corrupt write-ahead log stops every start until a peer can restore it', { timeout: TEST_MS }, async () => {
  await stop('b', 'a');
  const store = join(root, 'b/store');
  for (const name of (await readdir(store)).filter((each) => each.endsWith('.log')))
    await writeFile(join(store, name), 'junk', { flag: 'r+' });
  await expect(start('b', 2)).rejects.toThrow(/damaged.*LOST-WRITES/);
  await expect(start('b', 2)).rejects.toThrow(/damaged.*LOST-WRITES/);
  await start('a', 1);
  await waitFor(
    'the restore',
    () =>
      start('b', 2).then(
        () => true,
        () => false,
      ),
    TEST_MS,
  );
  expect(await call(2, 'stacks')).toContain('precious');
});

it('SHOAL_PEERS reunites hosts whose addresses have all changed', { timeout: TEST_MS }, async () => {
  await stop('a', 'b');
  await start('a', 11, `${ip(11)}:17421`);
  await start('b', 12, `${ip(11)}:17421`);
  await seesAddress(11, 12);
  await seesAddress(12, 11);
});

it('a clone is reported and does not start, even after the original stops', { timeout: TEST_MS }, async () => {
  // The copy is older than the original's address, so only the peer knows where the original is.
  const refusal = `already running at ${ip(12)}:17421`;
  await expect(start('clone', 3, `${ip(11)}:17421`)).rejects.toThrow(refusal);
  await waitFor('the event', async () => (await call(11, 'events')).includes('host.twin'));
  await stop('b');
  await expect(start('clone', 3)).rejects.toThrow(refusal);
});

it('a response warns if no second member could store the change', { timeout: TEST_MS }, async () => {
  await waitFor('the other host to be dead', async () => (await call(11, 'hosts')).includes('"dead"'), TEST_MS);
  expect((await send(11, 'stacks/lonely', 'PATCH')).headers.get('x-shoal-warning')).toBe('single-copy');
});

it('without a reachable peer, a damaged database stops the agent and stays in place', async () => {
  await stop('a', 'b');
  await rm(join(root, 'a/store/CURRENT'));
  await expect(start('a', 11)).rejects.toThrow(new RegExp(`damaged.*${ip(12)}:17421.*SHOAL_PEERS`));
  expect(existsSync(join(root, 'a/store'))).toBe(true);
});

it('root has its own token on every host, until that host is evicted', { timeout: TEST_MS }, async () => {
  await initMesh(configOf('c', 21));
  await start('c', 21);
  const invited = await call(21, 'tokens', 'POST', { maxUses: 1, expiresInMs: 600_000 }, 'c');
  await joinMesh(configOf('d', 22), JSON.parse(invited).token);
  await start('d', 22);
  await waitFor(
    'the token to replicate',
    async () => (await call(21, 'me', 'GET', {}, 'd')).includes('root-d'),
    TEST_MS,
  );
  await waitFor(
    'the eviction',
    async () => {
      await call(22, `hosts/${agents.get('c')?.hostId}`, 'DELETE', { reason: 'stolen' }, 'd');
      return !(await send(22, 'me', 'GET', {}, 'c')).ok;
    },
    TEST_MS,
  );
  expect(await call(22, 'me', 'GET', {}, 'd')).toContain('root-d');
});

it('a failed join names the address and port, and does not blame the token', async () => {
  const addresses = [`/ip4/${ip(9)}/tcp/17421/p2p/${(await newIdentity()).hostId}`];
  const { privateKey } = await newIdentity();
  const options = { meshId: 'mesh' as MeshId, request: new Uint8Array(), timeoutMs: 5_000, retryForMs: 0 };
  const failure = await dialJoin({ ...options, privateKey, addresses }).catch(String);
  expect(failure).toContain(`Cannot reach a member at ${ip(9)}:17421`);
  expect(failure).not.toContain('token');
});
