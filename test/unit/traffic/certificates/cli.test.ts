import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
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

  const refused = await cli(`cert add shop --cert ${file} --key -`, authority.keyPem);
  expect(refused.stderr).toMatch(/--key.*does not match/);
  expect((await cli(`cert add shop --cert ${file} --key -`, keyPem)).stderr).toContain('added for *.example.com');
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

it('enables and disables ACME', async () => {
  expect((await cli('cert acme enable')).stderr).toContain('--email is required');
  expect((await cli('cert acme enable --email a@example.com --ca-file -', 'junk')).stderr).toContain('--ca-file');
  const enabled = await cli('cert acme enable --email ops@example.com');
  expect(enabled.stderr).toContain('accepts the terms of service of acme-v02.api.letsencrypt.org');
  expect((await cli('cert acme show --json')).stdout).not.toMatch(/key|account/i);
  await cli('cert acme disable');
  expect((await cli('cert acme show')).stdout).toMatch(/state +disabled\nemail +ops@example.com/);
});

it('exports the same CA every time', async () => {
  const { stdout } = await cli('cert ca export');
  const file = join(folder, 'ca.crt');
  await cli(`cert ca export -o ${file}`);
  expect(stdout).toContain('Shoal CA');
  expect(await readFile(file, 'utf8')).toBe(stdout.trimEnd());
});
