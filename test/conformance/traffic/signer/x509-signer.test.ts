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
