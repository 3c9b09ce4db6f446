import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { runAgentCommand } from '../../../agent/cli/commands/foundation/agent.ts';
import { shoal } from '../../../protocol/generated/wire.js';
import { fakeIo } from '../../unit/cli/io-fake.ts';

let directory: string;
let other: Server;

/** Runs `shoal agent` with these arguments and returns its exit code and stderr. */
async function agent(...args: string[]): Promise<{ exit: number; error: string }> {
  const io = fakeIo();
  const exit = await runAgentCommand([...args, '--data-dir', directory, '--name', 'h1'], { ...io, env: process.env });
  return { exit, error: io.stderr().trimEnd() };
}

/** An agent that cannot start prints the cause in one line and exits with a specific code. */
describe('shoal agent fails', () => {
  beforeEach(async () => {
    directory = await mkdtemp(join(tmpdir(), 'shoal-agent-'));
    other = createServer().listen(0, '127.0.0.1');
    await once(other, 'listening');
    vi.stubEnv('SHOAL_API_LISTEN', '127.0.0.1:0');
    vi.stubEnv('SHOAL_MESH_LISTEN', '127.0.0.1:0');
    vi.stubEnv('SHOAL_DOCKER_SOCKET', join(directory, 'no-engine.sock'));
    vi.stubEnv('SHOAL_REGISTRY_TLS_LISTEN', 'off');
    vi.stubEnv('SHOAL_LOG_LEVEL', 'silent');
  });
  afterEach(async () => {
    vi.unstubAllEnvs();
    other.close();
    await rm(directory, { recursive: true, force: true });
  });

  const taken = () => `127.0.0.1:${(other.address() as AddressInfo).port}`;

  it('if the API address is in use', async () => {
    await agent('init');
    vi.stubEnv('SHOAL_API_LISTEN', taken());
    const { exit, error } = await agent('run');
    expect(exit).toBe(4);
    expect(error).toMatch(/^error: Cannot start the API server: .*EADDRINUSE.*SHOAL_API_LISTEN/);
    expect(error).not.toContain('\n');
  });

  it('if the mesh address is in use', async () => {
    await agent('init');
    vi.stubEnv('SHOAL_MESH_LISTEN', taken());
    const { exit, error } = await agent('run');
    expect(exit).toBe(4);
    expect(error).toMatch(/^error: Cannot listen on .*another process/);
  });

  it('to init or join if the data directory already belongs to a mesh', async () => {
    expect((await agent('init')).exit).toBe(0);
    for (const args of [['init'], ['join', '--token-file', 'x']]) {
      const { exit, error } = await agent(...args);
      expect(exit).toBe(4);
      expect(error).toMatch(/already belongs to a mesh/);
    }
  });

  it.each([
    { format: 1, mesh: 'abc', name: 'h1' },
    { format: 99, mesh: 'abc', name: 'h1' },
    { format: 99, mesh: { id: 'abc' } },
    { mesh: 'abc', name: 'h1' },
  ])('and changes nothing if mesh.json has an unknown format: %j', async (file) => {
    const [path, tokenFile] = [join(directory, 'mesh.json'), join(directory, 'token')];
    await writeFile(path, JSON.stringify(file));
    await writeFile(tokenFile, 'unused');
    for (const args of [['run'], ['init'], ['join', '--token-file', tokenFile], ['rejoin', '--token-file', tokenFile]])
      expect(await agent(...args)).toEqual({ exit: 9, error: expect.stringContaining('has a data format that') });
    expect([await readdir(directory), await readFile(path, 'utf8')]).toEqual([
      ['mesh.json', 'token'],
      JSON.stringify(file),
    ]);
  });

  it('and changes nothing if the join token has an unknown format', async () => {
    const tokenFile = join(directory, 'token');
    const token = shoal.join.JoinToken.encode({
      meshId: 'abc',
      tokenId: `tk_${'0'.repeat(26)}`,
      secret: new Uint8Array(32),
      addresses: [`/ip4/127.0.0.1/tcp/${(other.address() as AddressInfo).port}/p2p/${'1'.repeat(20)}`],
      expiresAtMs: 1,
      networkRange: '10.0.0.0/8',
      dataFormat: 99,
    }).finish();
    await writeFile(tokenFile, `shoal1.${Buffer.from(token).toString('base64url')}`);
    const result = await agent('join', '--token-file', tokenFile);
    expect(result).toEqual({ exit: 9, error: expect.stringContaining('has a data format that') });
    expect(await readdir(directory)).toEqual(['token']);
  });

  it('to run if the data directory does not belong to a mesh', async () => {
    const { exit, error } = await agent('run');
    expect(exit).toBe(3);
    expect(error).toMatch(/does not belong to a mesh.*shoal agent init/);
  });

  it.each(['identity.key', 'mesh.json'])('if %s is damaged', async (file) => {
    for (const content of ['', 'garbage\n']) {
      await rm(join(directory, 'mesh.json'), { force: true });
      await agent('init');
      await writeFile(join(directory, file), content);
      const { exit, error } = await agent('run');
      expect(exit).toBe(2);
      expect(error).toMatch(new RegExp(`^error: .*${file} is damaged`));
      await rm(join(directory, 'identity.key'));
    }
  });

  it.each([
    ['identity.key', /key or database is missing.*join again/],
    ['store', /damaged or missing.*no other member.*backup/],
  ])('to run if its %s is missing', async (lost, message) => {
    await agent('init');
    await rm(join(directory, lost), { recursive: true });
    const { exit, error } = await agent('run');
    expect(exit).toBe(3);
    expect(error).toMatch(message);
  });

  it('if the token file does not exist or the data directory is a file', async () => {
    expect(await agent('join', '--token-file', '/no/such/file')).toEqual({
      exit: 6,
      error: expect.stringMatching(/^error: cannot read \/no\/such\/file: no such.*\nnext: .*shoal token create/),
    });
    await mkdir(join(directory, 'below'));
    const inner = directory;
    directory = join(directory, 'file');
    await writeFile(directory, '');
    expect(await agent('run')).toEqual({ exit: 1, error: expect.stringMatching(/^error: ENOTDIR/) });
    directory = inner;
  });
});
