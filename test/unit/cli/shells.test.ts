import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { run } from '../../../agent/cli/run.ts';
import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import { openApi } from '../../framework/api-fixture.ts';
import { shellsOfHost } from '../../framework/memory-shells.ts';
import { ADMIN_TOKEN } from '../../framework/platform-fake.ts';
import { waitFor } from '../../framework/wait.ts';
import { fakeIo } from './io-fake.ts';

// Each test starts its own API and waits for retries.
vi.setConfig({ testTimeout: 30_000 });

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'shoal-shells-'));
  writeFileSync(join(folder, 'token'), ADMIN_TOKEN);
});
afterEach(() => rmSync(folder, { recursive: true }));

/** Starts one member with one container, and returns a function that runs the CLI against it. */
async function meshOfOne() {
  const { app, platform } = await openApi();
  const host = shellsOfHost();
  platform.shells = host.platform;
  platform.allContainers.push(host.container);
  const env = { SHOAL_API: await app.listen({ port: 0, host: '127.0.0.1' }), SHOAL_TOKEN_FILE: join(folder, 'token') };
  const shoal = (...args: string[]) => {
    // The user types Ctrl-\, which only `shell attach` treats as the detach key.
    const io = fakeIo({ env, isTty: true, input: '\u001c' });
    return { io, exit: run(args, io) };
  };
  const sessions = () => host.shells.list('ct_1');
  const watched = () => waitFor('a viewer', () => sessions().find(({ viewers }) => viewers === 1));
  return { app, platform, host, shoal, sessions, watched };
}

describe('shoal exec', () => {
  test('reconnects after the only member was down for longer than the request retries last', async () => {
    const { app, host, shoal, watched } = await meshOfOne();
    const { exit } = shoal('exec', '-t', 'ct_1', 'sh');
    const { id } = await watched();
    let refused = 0;
    const refuse = (socket: { destroy(): unknown }) => {
      refused += 1;
      socket.destroy();
    };
    app.server.on('connection', refuse);
    app.server.closeAllConnections();
    for (const socket of app.websocketServer.clients) socket.terminate();
    await waitFor('it to try again and again', () => refused > 3);
    app.server.off('connection', refuse);
    await watched();
    await host.shells.close(id);
    expect(await exit).toBe(129);
  });

  test('exits with 7 when --timeout expires', async () => {
    const { shoal } = await meshOfOne();
    expect(await shoal('--timeout', '1s', 'exec', '-t', 'ct_1', 'sh').exit).toBe(7);
  });

  test('closes the shell on Ctrl-C', async () => {
    const { shoal, sessions, watched } = await meshOfOne();
    const { exit, io } = shoal('exec', '-t', 'ct_1', 'sh');
    await watched();
    io.interrupt();
    expect(await exit).toBe(129);
    expect(sessions()).toMatchObject([{ state: 'ended' }]);
  });
});

describe('shoal container shell', () => {
  test('lists, attaches to and ends shells; detaching leaves the shell running', async () => {
    const { host, shoal, sessions } = await meshOfOne();
    const { id } = await host.open();
    const list = shoal('container', 'shell', 'ls', 'ct_1');
    expect([await list.exit, list.io.stdout()]).toEqual([0, expect.stringContaining(id)]);
    expect(await shoal('container', 'shell', 'attach', 'ct_1', id).exit).toBe(0);
    expect(sessions()).toMatchObject([{ id, state: 'open' }]);
    expect(await shoal('container', 'shell', 'rm', 'ct_1', id).exit).toBe(0);
    await waitFor('its end', () => sessions()[0]?.state === 'ended');
    expect(await shoal('container', 'shell', 'rm', 'ct_1', 'sh_none').exit).toBe(3);
  });
});

test('host usage prints one line per sample, or JSON', async () => {
  const { platform, shoal } = await meshOfOne();
  const [cpuMilli, memoryBytes, rate] = [
    [1_500, 250],
    [2 ** 30, 2 ** 20],
    [0, 0],
  ];
  platform.allHosts.push({ id: platform.hostId, name: 'h1' } as Host);
  platform.usageHistory = async () => ({
    stepMs: 300_000,
    atMs: [0, 300_000],
    cpuMilli,
    memoryBytes,
    receivedBytesPerS: rate,
    sentBytesPerS: rate,
    readBytesPerS: rate,
    writtenBytesPerS: rate,
  });
  const { exit, io } = shoal('top', '--host', 'h1', '--since', '10m');
  expect(await exit).toBe(0);
  expect(io.stdout()).toMatch(/1970-01-01T00:05:00.000Z +0.25 +1/);
  const json = shoal('top', '--host', 'h1', '--since', '1h', '--json');
  await json.exit;
  expect(JSON.parse(json.io.stdout())).toMatchObject([{ cpuMilli: 1_500 }, { cpuMilli: 250 }]);
});
