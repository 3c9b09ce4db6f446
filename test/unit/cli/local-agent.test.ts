import { mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createApi } from '../../../agent/daemon/api.ts';
import { listenSocket } from '../../../agent/foundation/http/socket-listener.ts';
import { silentLog } from '../../../agent/foundation/lib/log.ts';
import { ADMIN_TOKEN, FakePlatform, GUEST_TOKEN } from '../../framework/platform-fake.ts';
import { shoal } from './io-fake.ts';

/** Starts an API with a port and a socket, and counts the connections to the port. */
async function host() {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-local-'));
  const path = (name: string) => join(folder, name);
  writeFileSync(path('admin.token'), ADMIN_TOKEN);
  writeFileSync(path('guest.token'), GUEST_TOKEN);
  const app = await createApi({ platform: new FakePlatform(), log: silentLog });
  const url = new URL(await app.listen({ host: '127.0.0.1', port: 0 }));
  const socket = await listenSocket(app.server, path('api.sock'), silentLog);
  const seen = { onPort: 0 };
  app.server.on('connection', ({ localPort }) => localPort && seen.onPort++);
  onTestFinished(async () => {
    socket[Symbol.dispose]();
    await app.close();
    rmSync(folder, { recursive: true });
  });
  const env = { SHOAL_DATA_DIR: folder, SHOAL_API_LISTEN: url.host, XDG_CONFIG_HOME: folder };
  return { path, url, seen, cli: (line: string, api = '') => shoal(api, line.split(' '), { env }) };
}

it('uses a private socket for root, on which a given token decides the rights', async () => {
  const { path, seen, cli } = await host();
  expect(statSync(path('api.sock')).mode & 0o777).toBe(0o600);
  for (const result of await Promise.all([cli('token ls'), cli('token ls')])) expect(result.exitCode).toBe(0);
  expect(await cli(`token create --token-file ${path('guest.token')}`)).toMatchObject({ exitCode: 6 });
  expect(seen.onPort).toBe(0);
});

it('never falls back to the port, under any of its names', async () => {
  const { path, url, seen, cli } = await host();
  rmSync(path('api.sock'));
  for (const result of await Promise.all(['', url.origin, `localhost:${url.port}`].map((api) => cli('host ls', api))))
    expect(result).toMatchObject({
      exitCode: 5,
      stderr: expect.stringContaining('api.sock: the agent is not running'),
    });
  expect(seen.onPort).toBe(0);
});

it("does not send root's token to another plain address", async () => {
  const { cli } = await host();
  expect((await cli('host ls', '127.0.0.1:1')).stderr).toContain("root's token is not sent to http://127.0.0.1:1");
});

it("uses the port for an account that cannot read root's token", async () => {
  const { path, seen, cli } = await host();
  rmSync(path('admin.token'));
  expect(await cli(`host ls --token-file ${path('guest.token')}`)).toMatchObject({ exitCode: 0 });
  expect(seen.onPort).toBeGreaterThan(0);
});
