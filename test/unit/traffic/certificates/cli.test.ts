import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { acmeAccountRecord } from '../../../../agent/traffic/certificates/records.ts';
import { x509Signer } from '../../../../agent/traffic/certificates/x509-signer.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { shoal } from '../../cli/io-fake.ts';

// The CLI talks to the real API of a mesh with one simulated member.
const mesh = await MemoryMesh.start({ hosts: 1 });
const { platform, disk } = mesh.host(1);
const authenticate = async () => ({ id: 'admin', role: 'admin' }) as const;
const api = await createApi({ platform: { ...platform, authenticate, isRevoked: () => false }, log: silentLog });
const url = await api.listen({ host: '127.0.0.1', port: 0 });
const folder = await mkdtemp(join(tmpdir(), 'shoal-certificates-'));
const tokenFile = join(folder, 'token');
await writeFile(tokenFile, 'shoal_token');
afterAll(async () => {
  await api.close();
  mesh.stop();
  await rm(folder, { recursive: true });
});

const cli = (line: string, input = '') => shoal(url, line.split(' '), { input, env: { SHOAL_TOKEN_FILE: tokenFile } });

it('uploads, shows and removes a certificate, without ever revealing its key', async () => {
  const validity = { notBeforeMs: mesh.clock.nowMs(), notAfterMs: mesh.clock.nowMs() + 86_400_000 };
  const authority = await x509Signer.createAuthority('Shoal test CA', validity);
  const { certPem, keyPem } = await x509Signer.issue(authority, '*.example.com', validity);
  const file = join(folder, 'combined.pem');
  await writeFile(file, keyPem + certPem);

  const refused = await cli(`cert set shop --cert-file ${file} --key-file -`, authority.keyPem);
  expect(refused.stderr).toMatch(/--key-file.*does not match/);
  expect((await cli(`cert set shop --cert-file ${file} --key-file -`, keyPem)).stderr).toContain(
    'added for *.example.com',
  );
  expect((await cli('cert ls')).stdout).toMatch(/shop +\*\.example\.com +uploaded +Shoal test CA +unused/);
  expect((await cli('cert show shop')).stdout).toContain(new Date(validity.notAfterMs).toISOString().slice(0, 19));
  expect((await cli('cert show shop --json')).stdout).not.toMatch(/key/i);
  expect(await disk.text()).toContain('BEGIN CERTIFICATE');
  expect(await disk.text()).not.toContain('PRIVATE KEY');
  const metrics = await api.inject({ url: '/metrics', headers: { authorization: 'Bearer shoal_token' } });
  expect(metrics.body).toContain('shoal_certificate_expiry_timestamp_seconds{name="shop",source="uploaded"}');

  expect((await cli('cert rm www.example.com --yes')).stderr).toContain('no uploaded certificate');
  expect((await cli('cert rm shop --yes')).exitCode).toBe(0);
  expect((await cli('cert show shop')).stderr).toContain('shoal cert ls');
});

it("keeps the ACME account for ever, and a server's CA until the directory changes", async () => {
  const account = () => mesh.host(1).services.catalog.get(acmeAccountRecord.key())?.value.thumbprint;
  expect((await cli('setting set acme')).stderr).toContain('--email is required');
  expect((await cli('cert retry')).exitCode).not.toBe(0);
  expect((await cli('setting set acme --email a@example.com --ca-file -', 'junk')).stderr).toContain('--ca-file');
  const { certPem: ca } = await x509Signer.createAuthority('ACME CA', { notBeforeMs: 0, notAfterMs: 86_400_000 });
  const enabled = await cli('setting set acme --email ops@example.com --ca-file -', ca);
  expect(enabled.stderr).toContain('Accepted terms of service: acme-v02.api.letsencrypt.org');
  await mesh.until('the account', () => account() !== undefined);
  const first = account();
  expect((await cli('setting show acme --json')).stdout).not.toMatch(/encrypted|thumbprint/i);
  expect((await cli('setting set acme --email ops@example.com')).stderr).toContain('unchanged');
  expect((await cli('cert retry')).exitCode).toBe(0);
  const moved = await cli('setting set acme --directory https://ca.example/dir');
  expect(moved.stderr).toContain('CA of the ACME server: removed');
  await cli('setting rm acme --yes');
  await cli('setting set acme --email ops@example.com');
  await mesh.advance(2_000);
  expect(account()).toBe(first);
});

it('exports the same CA every time', async () => {
  const { stdout } = await cli('cert ca');
  const file = join(folder, 'ca.crt');
  await cli(`cert ca -o ${file}`);
  expect(stdout).toContain('Shoal CA');
  expect((await cli('cert ca --fingerprint')).stdout).toMatch(/^sha256:\w{64}\n$/);
  expect(await readFile(file, 'utf8')).toBe(stdout.trimEnd());
});
