import { execFile, execFileSync } from 'node:child_process';
import { hash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parse } from 'yaml';
import { accessPolicyOf } from '../../../../agent/daemon/access-policy.ts';
import { Bootstrap, type BootstrapDeps } from '../../../../agent/fleet/bootstrap/bootstrap.ts';
import { joinDownloadRoutes } from '../../../../agent/fleet/bootstrap/routes.ts';
import { listenHttps } from '../../../../agent/foundation/http/https-listener.ts';
import { createServer } from '../../../../agent/foundation/http/server.ts';
import { silentLog as log } from '../../../../agent/foundation/lib/log.ts';
import { x509Signer } from '../../../../agent/traffic/certificates/x509-signer.ts';
import { encodeJoinToken } from '../../../../protocol/foundation/token.ts';
import type { TokenRecord } from '../../../../protocol/schemas/foundation/join-token.ts';
import { FakePlatform } from '../../../framework/platform-fake.ts';

/** Runs join commands with real shells, curl and TLS. The release's installer only prints what it was given. */

const ADDRESS = '127.0.0.2';
const HOUR_MS = 3_600_000;

/** Creates a directory that stands for the new machine. It logs the arguments of the programs that could see the secret. */
function newMachine() {
  const root = mkdtempSync(join(tmpdir(), 'shoal-join-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  const write = (path: string, text: string) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode: 0o755 });
  };
  mkdirSync(join(root, 'var/tmp'), { recursive: true });
  write('bin/sudo', '#!/bin/sh\nexec "$@"');
  write('bin/uname', '#!/bin/sh\necho Linux x86_64');
  for (const program of ['/usr/bin/curl', '/bin/sh'])
    write(`bin/${program.split('/').at(-1)}`, `#!/bin/sh\necho "$*" >>${root}/arguments\nexec ${program} "$@"`);
  const run = (line: string, shell = 'dash') =>
    new Promise<{ isOk: boolean; output: string }>((resolve) => {
      const env = { PATH: `${root}/bin:/usr/bin:/bin`, SHOAL_TEST_ROOT: root };
      execFile(shell, { env }, (error, out, err) => resolve({ isOk: error === null, output: out + err })).stdin?.end(
        line,
      );
    });
  return { root, write, run };
}

async function setUp({ isImpostor = false } = {}) {
  const machine = newMachine();
  machine.write(
    'release/install.sh',
    '[ "$INSTALL_SHOAL_FROM_MESH" = true ] && echo "INSTALLED $* $(cat "$SHOAL_TOKEN_FILE")"',
  );
  const archive = execFileSync('tar', ['-czC', machine.root, 'release']);
  const sha256 = hash('sha256', archive);
  const validity = { notBeforeMs: Date.now() - HOUR_MS, notAfterMs: Date.now() + HOUR_MS };
  const ca = await x509Signer.createAuthority('mesh', validity);
  const issuer = isImpostor ? await x509Signer.createAuthority('mesh', validity) : ca;
  const { certPem: cert, keyPem: key } = await x509Signer.issue(issuer, ADDRESS, validity);
  const platform = new FakePlatform();
  const app = await createServer({ platform, routes: [joinDownloadRoutes], policy: accessPolicyOf(platform), log });
  const certificates = { host: { cert, key } };
  const https = await listenHttps(
    app.server,
    { address: ADDRESS, port: 0 },
    { certificates: async () => certificates },
    log,
  );
  onTestFinished(async () => {
    https[Symbol.dispose]();
    await app.close();
  });
  const secret = randomBytes(32);
  const record: TokenRecord = {
    id: `tk_${'0'.repeat(26)}`,
    secretHash: hash('sha256', secret),
    createdAt: new Date(0).toISOString(),
    expiresAt: new Date(HOUR_MS).toISOString(),
    maxUses: 1,
    usedBy: [],
    revoked: false,
  };
  const { meshId, hostId } = platform;
  const addresses = [`/memory/1/p2p/${'A'.repeat(20)}`];
  const token = encodeJoinToken({
    meshId,
    tokenId: record.id,
    secret,
    addresses,
    expiresAtMs: HOUR_MS,
    networkRange: '10.0.0.0/12',
  });
  const bootstrap = new Bootstrap({
    meshId,
    hostId,
    clock: { nowMs: () => 0 },
    catalog: { listReadable: () => [{ value: record }] } as unknown as BootstrapDeps['catalog'],
    view: {
      aliveIds: () => [],
      isBehindNat: () => false,
      nameOf: () => 'h1',
      apiAddressOf: () => `${ADDRESS}:${https.port}`,
    },
    joinTokens: { encode: () => token },
    meshCa: { authority: async () => ca },
    releases: {
      archives: async () => [{ platform: 'linux-x64', version: '1.0.0', sha256, sizeBytes: archive.length }],
      open: async () => Readable.from([archive]),
    },
  });
  platform.bootstrap = bootstrap;
  const { command } = await bootstrap.createCommand(async () => ({ ...record, token }), new AbortController().signal);
  return { ...machine, app, archive, bootstrap, command, meshId, record, token, secret: secret.toString('base64url') };
}

type Setup = Awaited<ReturnType<typeof setUp>>;

it.each(['dash', 'bash'])('installs from %s, with the secret in no arguments, and leaves no files', async (shell) => {
  const { run, command, token, secret, root } = await setUp();
  expect(await run(`${command} --name h2`, shell)).toEqual({
    isOk: true,
    output: expect.stringContaining(`INSTALLED --join --name h2 ${token}`),
  });
  expect(readFileSync(join(root, 'arguments'), 'utf8')).not.toContain(secret);
  expect(existsSync(join(root, 'opt/shoal'))).toBe(false);
  expect(readdirSync(join(root, 'var/tmp'))).toEqual([]);
});

it('installs with a curl that may not use files in /opt, as under AppArmor 5', async () => {
  const { run, command, write } = await setUp();
  write('bin/curl', '#!/bin/sh\ncase $* in */opt/*) exit 23 ;; esac\nexec /usr/bin/curl "$@"');
  expect(await run(command)).toMatchObject({ isOk: true });
});

it("needs no quoting in cloud-init's YAML", async () => {
  const { command } = await setUp();
  expect(parse(`runcmd:\n  - ${command}\n`)).toEqual({ runcmd: [command] });
});

const changeScript =
  (change: (text: string) => string) =>
  ({ bootstrap }: Setup) => {
    const original = bootstrap.script.bind(bootstrap);
    bootstrap.script = async (...request) => change(await original(...request));
  };

function truncateArchive({ bootstrap, archive }: Setup): void {
  bootstrap.archive = async () => ({
    content: Readable.from([archive.subarray(0, -1)]),
    sizeBytes: archive.length - 1,
  });
}

it.each<[string, (setup: Setup) => unknown, string]>([
  ['a tampered script', changeScript((text) => `echo INSTALLED\n${text}`), 'Cannot get a verified installer'],
  ['a truncated script', changeScript((text) => text.slice(0, -1)), 'Cannot get a verified installer'],
  ['a tampered release', ({ archive }) => archive.fill(1, 4, 8), 'does not match its checksum'],
  ['a truncated release', truncateArchive, 'does not match its checksum'],
  ['an expired token', ({ record }) => Object.assign(record, { expiresAt: record.createdAt }), 'token expired at'],
  ['a revoked token', ({ record }) => Object.assign(record, { revoked: true }), 'token was revoked'],
  ['a used token', ({ record }) => record.usedBy.push('other'), 'limit of 1 use'],
  [
    'a missing architecture',
    ({ write }) => write('bin/uname', 'echo Linux aarch64'),
    'shoal mesh release add shoal-VERSION-linux-arm64',
  ],
  ['a member of another mesh', ({ write }) => write('var/lib/shoal/mesh.json', '{}'), 'member of another mesh'],
])('runs nothing with %s', async (_, arrange, message) => {
  const setup = await setUp();
  arrange(setup);
  const result = await setup.run(setup.command);
  expect(result).toEqual({ isOk: false, output: expect.stringContaining(message) });
  expect(result.output).not.toContain('INSTALLED');
});

it('does not send the secret to an impostor that relays the genuine script', async () => {
  const { run, command, bootstrap } = await setUp({ isImpostor: true });
  const received = vi.spyOn(bootstrap, 'token');
  expect(await run(command)).toEqual({ isOk: false, output: expect.stringContaining('cannot verify the certificate') });
  expect(received).not.toHaveBeenCalled();
});

it('completes after a run that used the token and was killed', async () => {
  const { run, command, record, write, meshId } = await setUp();
  record.usedBy.push('this host');
  write('var/lib/shoal/identity.key', '');
  write('var/lib/shoal/mesh.json', JSON.stringify({ meshId }));
  write('opt/shoal/.join/release/install.sh', 'exit 1');
  expect(await run(command)).toEqual({ isOk: true, output: expect.stringContaining('INSTALLED') });
});

it('serves nothing without a value from the command', async () => {
  const { app, archive } = await setUp();
  for (const path of ['token', `scripts/${'0'.repeat(40)}`, `archives/${hash('sha256', archive)}`])
    expect((await app.inject({ url: `/v1/join/${path}` })).statusCode).toBe(403);
});
