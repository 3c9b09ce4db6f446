import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { createServer, get } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { isSameCa } from '../../../../agent/cli/client/read-server-ca.ts';
import { x509Signer } from '../../../../agent/traffic/certificates/x509-signer.ts';

const run = promisify(execFile);
const validity = { notBeforeMs: Date.now() - 86_400_000, notAfterMs: Date.now() + 86_400_000 };
const authority = await x509Signer.createAuthority('Shoal CA 1', validity);
const longName = `${'a'.repeat(60)}.shop.internal`;

it.each([
  { name: 'shop.internal', host: 'shop.internal' },
  { name: '*.shop.internal', host: 'www.shop.internal' },
  { name: longName, host: longName },
  { name: '127.0.0.1', host: '127.0.0.1' },
])('curl, Node.js and strict OpenSSL accept the certificate for $name', async ({ name, host }) => {
  const { certPem: cert, keyPem: key } = await x509Signer.issue(authority, name, validity);
  await using folder = await mkdtempDisposable(join(tmpdir(), 'shoal-signer-'));
  const [caFile, certFile] = [join(folder.path, 'ca.pem'), join(folder.path, 'cert.pem')];
  await writeFile(caFile, authority.certPem);
  await writeFile(certFile, cert);
  await using server = createServer({ cert, key }, (_, response) => response.end('hello')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;

  const curl = ['-sS', '--noproxy', '*', '--cacert', caFile, '--connect-to', `::127.0.0.1:${port}`, `https://${host}/`];
  expect((await run('curl', curl)).stdout).toBe('hello');
  const request = get({ host: '127.0.0.1', port, headers: { host }, ca: authority.certPem, agent: false });
  expect(await text((await once(request, 'response'))[0])).toBe('hello');
  const verify = ['verify', '-x509_strict', '-purpose', 'sslserver', '-CAfile', caFile, certFile];
  expect((await run('openssl', verify)).stdout).toMatch(/: OK/);
});

// rclone verifies with Go's library, as Docker does.
it('lets clients that have either certificate of a renewed CA accept a server', async () => {
  const renewed = await x509Signer.renewAuthority(authority, { ...validity, notAfterMs: Date.UTC(2130, 0) });
  expect(renewed.notAfter).toBe('2130-01-01T00:00:00.000Z');
  const { certPem, keyPem: key } = await x509Signer.issue(renewed, '127.0.0.1', validity);
  const cert = certPem + renewed.certPem;
  await using server = createServer({ cert, key }, (_, response) => response.end('hello')).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  await using folder = await mkdtempDisposable(join(tmpdir(), 'shoal-signer-'));
  const caFile = join(folder.path, 'ca.pem');
  for (const ca of [authority.certPem, renewed.certPem]) {
    await writeFile(caFile, ca);
    expect((await run('curl', ['-sS', '--noproxy', '*', '--cacert', caFile, url])).stdout).toBe('hello');
    expect(await text((await once(get(url, { ca, agent: false }), 'response'))[0])).toBe('hello');
    const copy = ['copyurl', '--config=', '--retries=1', '--ca-cert', caFile, '--stdout', url];
    expect((await run('rclone', copy)).stdout).toBe('hello');
  }
  const other = await x509Signer.createAuthority('Shoal CA 1', validity);
  const forged = await x509Signer.renewAuthority({ ...authority, keyPem: other.keyPem }, validity);
  expect([renewed, other, forged].map((each) => isSameCa(each.certPem, authority.certPem))).toEqual([
    true,
    false,
    false,
  ]);
});
