/** Tests the one-line install against a local server, with an installer that only prints what it gets. */
import { execFile, execFileSync } from 'node:child_process';
import { once } from 'node:events';
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFile,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import { type ReleaseOptions, writeGetScript } from '../../../../scripts/package.d/release.ts';

const ARCHIVE = `shoal-1.2.3-linux-${process.arch}.tar.gz`;
const INSTALLER = 'echo "installed with $*, from" $(ls "$(dirname "$INSTALL_SHOAL_ARCHIVE")"); cat; exit $FAIL';

let out: string;
let address: string;

beforeEach(async () => {
  out = mkdtempSync(join(tmpdir(), 'shoal-get-'));
  mkdirSync(join(out, 'top'));
  writeFileSync(join(out, 'top/install.sh'), INSTALLER);
  execFileSync('tar', ['-czf', ARCHIVE, 'top'], { cwd: out });
  for (const file of ['SHA256SUMS', 'SHA256SUMS.minisig']) writeFileSync(join(out, file), 'text');
  writeGetScript({ out, version: '1.2.3', signKey: 'key' } as ReleaseOptions);
  // Like a forge, it redirects each download.
  const server = createServer(({ url = '' }, response) => {
    if (url.startsWith('/v1/')) return response.writeHead(302, { location: url.slice(3) }).end();
    return readFile(join(out, url), (error, content) => response.writeHead(error ? 404 : 200).end(content));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/v1`;
  return () => {
    server.close().closeAllConnections();
    rmSync(out, { recursive: true });
  };
});

/** Runs the line as root of a user namespace, without a terminal, and with an empty /var/tmp. Fails if it leaves a file there. */
async function install(args: string, env = {}, setup = ':') {
  const left = join(out, 'var-tmp');
  mkdirSync(left);
  const line = `mount --bind ${left} /var/tmp; ${setup}; curl -fsSL ${address}/get-shoal.sh | sh -s -- ${args}`;
  const options = { env: { PATH: process.env.PATH, ...env } };
  const result = await new Promise((resolve) =>
    execFile(
      'setsid',
      ['--wait', 'unshare', '--map-root-user', '--mount', 'sh', '-c', line],
      options,
      (error, stdout, stderr) => resolve({ exitCode: error?.code ?? 0, output: stdout + stderr }),
    ),
  );
  expect(readdirSync(left)).toEqual([]);
  return result;
}

it('runs the installer with its options, the archive and the signature, and gives it no part of the script', async () => {
  expect(await install(`${address}/ --name first`)).toEqual({
    exitCode: 0,
    output: `- download ${ARCHIVE}\ninstalled with --name first, from SHA256SUMS SHA256SUMS.minisig release ${ARCHIVE}\n`,
  });
});

it('fails if the installer does', async () => {
  expect(await install(address, { FAIL: '3' })).toMatchObject({ exitCode: 3 });
});

it.each([
  ['a changed archive', () => appendFileSync(join(out, ARCHIVE), 'x'), 'does not match its checksum'],
  ['a missing archive', () => rmSync(join(out, ARCHIVE)), `cannot download ${ARCHIVE}`],
  ['a missing signature', () => rmSync(join(out, 'SHA256SUMS.minisig')), 'cannot download SHA256SUMS.minisig'],
])('installs nothing with %s', async (_title, change, error) => {
  change();
  const result = await install(address);
  expect(result).toEqual({ exitCode: 1, output: expect.stringContaining(error) });
  expect(result).toMatchObject({ output: expect.not.stringContaining('installed with') });
});

it('does nothing if the script breaks off', async () => {
  const script = readFileSync(join(out, 'get-shoal.sh'), 'utf8');
  writeFileSync(join(out, 'get-shoal.sh'), script.slice(0, script.indexOf('  run_installer "$@"')));
  expect(await install(address)).toMatchObject({ output: expect.not.stringContaining('download') });
});

it('asks for the address', async () => {
  expect(await install('--name first')).toEqual({
    exitCode: 2,
    output: expect.stringContaining('must be the address'),
  });
});

const FILL_DISK = 'mount -t tmpfs -o size=4k full /var/tmp; head -c 4096 /dev/zero >/var/tmp/filler';

it('names a full disk as the cause', async () => {
  expect(await install(address, {}, FILL_DISK)).toEqual({
    exitCode: 1,
    output: expect.stringMatching(/error: cannot write .* to \/var\/tmp\nnext: free 250 MB .*TMPDIR/),
  });
});

it('works in TMPDIR', async () => {
  expect(await install(address, { TMPDIR: '/mnt' }, `mount -t tmpfs large /mnt; ${FILL_DISK}`)).toMatchObject({
    exitCode: 0,
  });
});

it('prints its usage', async () => {
  expect(await install('--help')).toEqual({ exitCode: 0, output: expect.stringMatching(/^usage: .*TMPDIR/s) });
});
