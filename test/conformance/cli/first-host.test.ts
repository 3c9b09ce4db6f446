import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { shoal } from '../../unit/cli/io-fake.ts';

// Runs the real script and tar. ssh runs its command on this machine, and the installer and the host's CLI are stand-ins.
// No API listens, so each run that works ends as it does behind a firewall. test/cluster/fleet/install has the rest.

const TOKEN = 'token-4711';
const ARCHIVE = 'shoal-1.0.0-linux-x64.tar.gz';
const SSH = `echo "$*" >>"$SHOAL_TEST_ROOT/arguments"
[ "$1" != -G ] || exec echo "hostname \${ADDRESS:-127.0.0.1}"
for command; do :; done
echo 'Welcome'; exec sh -c "$command"`;
const INSTALLER = `cd "$SHOAL_TEST_ROOT"; env >installed; ls "$(dirname "$INSTALL_SHOAL_ARCHIVE")" >uploaded
echo SHOAL_HTTPS_LISTEN=0.0.0.0:1 >etc/shoal/env; echo {} >var/lib/shoal/mesh.json; cp "$0" opt/shoal/current`;

let root: string;

function write(path: string, text: string): void {
  mkdirSync(dirname(join(root, path)), { recursive: true });
  writeFileSync(join(root, path), text, { mode: 0o755 });
}
const read = (path: string) => readFileSync(join(root, path), 'utf8');
const isInstalled = () => existsSync(join(root, 'installed'));

function hostAdd(args: readonly string[], variables = {}) {
  const env = { PATH: `${root}/bin:${process.env.PATH}`, HOME: root, SHOAL_DATA_DIR: root, SHOAL_TEST_ROOT: root };
  return shoal('', ['host', 'add', ...args], { env: { ...env, ...variables } });
}
const withRelease = (...args: string[]) => ['me@h1', '--release', join(root, ARCHIVE), ...args];

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'shoal-first-'));
  for (const path of ['var/tmp', 'var/lib/shoal', 'etc/shoal']) mkdirSync(join(root, path), { recursive: true });
  write('bin/ssh', `#!/bin/sh\n${SSH}`);
  write('bin/id', '#!/bin/sh\necho 0');
  write('opt/shoal/current/bin/shoal', `#!/bin/sh\ncase $1 in token) echo ${TOKEN} ;; cert) echo CA ;; esac`);
  write('release/install.sh', INSTALLER);
  execFileSync('tar', ['-czf', ARCHIVE, 'release'], { cwd: root });
});
afterEach(() => rmSync(root, { recursive: true }));

it("keeps the user's values out of the remote command, and the token out of the output", async () => {
  const zone = `$(touch>${root}/evil)';`;
  const { stdout, stderr } = await hostAdd(withRelease('--zone', zone, '--label', 'a=1', '--label', 'b=2'));
  expect(read('installed').split('\n')).toEqual(expect.arrayContaining([`SHOAL_ZONE=${zone}`, 'SHOAL_LABELS=a=1,b=2']));
  expect(read('arguments') + readdirSync(root)).not.toContain('evil');
  expect(stdout + stderr).not.toContain(TOKEN);
  expect(readdirSync(join(root, 'var/tmp'))).toEqual([]);
});

it('saves the login if the API cannot be reached, and names the port', async () => {
  const { stderr } = await hostAdd(withRelease('--context', 'prod'));
  expect(stderr).toMatch(/the login is saved.*next: open TCP port 1 /s);
  expect(read('.config/shoal/tokens/prod')).toBe(`${TOKEN}\n`);
  expect(read('.config/shoal/config.yaml')).toContain('current: prod');
});

it('makes an address that is not on the machine its public address', async () => {
  // The run ends before the CLI connects to that address.
  write('opt/shoal/current/bin/shoal', '#!/bin/sh\nexit 1');
  await hostAdd(withRelease(), { ADDRESS: '203.0.113.10' });
  expect(read('installed')).toContain('SHOAL_PUBLIC_ADDRESS=203.0.113.10');
});

it('uploads the checksums and the signature, and refuses an archive that differs', async () => {
  write('SHA256SUMS', `${'0'.repeat(64)}  ${ARCHIVE}\n`);
  write('SHA256SUMS.minisig', 'signature');
  expect((await hostAdd(withRelease())).stderr).toContain('does not match its checksum');
  write('SHA256SUMS', `${hash('sha256', readFileSync(join(root, ARCHIVE)))}  ${ARCHIVE}\n`);
  await hostAdd(withRelease());
  expect(read('uploaded')).toContain('SHA256SUMS\nSHA256SUMS.minisig\n');
});

it('does not install on a machine that has a mesh', async () => {
  write('var/lib/shoal/mesh.json', '{"isWorker":true}');
  expect((await hostAdd(withRelease())).stderr).toContain('is a worker of a mesh');
  write('var/lib/shoal/mesh.json', '{}');
  write('etc/shoal/env', 'SHOAL_HTTPS_LISTEN=0.0.0.0:1\n');
  write('opt/shoal/current/install.sh', INSTALLER);
  expect((await hostAdd(withRelease())).stderr).toContain('already has a mesh');
  expect(isInstalled()).toBe(false);
});

it('completes an installation whose agent does not run, with its own installer', async () => {
  write('var/lib/shoal/mesh.json', '{}');
  write('opt/shoal/current/bin/shoal', '#!/bin/sh\nexit 1');
  write('opt/shoal/current/install.sh', 'echo repaired');
  expect((await hostAdd(withRelease())).stderr).toContain('repaired');
  expect(isInstalled()).toBe(false);
});

it('creates no second mesh for a CLI that has a context, even if it is not the current one', async () => {
  write('.config/shoal/config.yaml', 'contexts: { prod: { api: ["http://127.0.0.1:1"] } }');
  expect((await hostAdd(withRelease('--context', 'typo'))).stderr).toContain("context 'typo' not found");
  expect(isInstalled()).toBe(false);
});

it.each([
  [[], 'create one with shoal host add USER@MACHINE'],
  [['me@h1', '--worker'], '--worker needs a mesh'],
  [['me@h1', '--zone', 'a\nPATH=/tmp'], '--zone of the first host'],
  [['me@h1', '--release', 'missing.tar.gz'], '--release: missing.tar.gz is not'],
])('refuses %j before it connects', async (args, text) => {
  expect(await hostAdd(args)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(text) });
  expect(existsSync(join(root, 'arguments'))).toBe(false);
});
