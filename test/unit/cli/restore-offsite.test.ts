import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { shoal } from './io-fake.ts';

it('goes on without a bundle of all public CAs in the environment, but refuses one in --ca-file', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'shoal-ca-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const bundle = join(folder, 'bundle.crt');
  writeFileSync(bundle, 'x'.repeat(200_000));
  const env = { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'key', AWS_CA_BUNDLE: bundle };
  const args = ['agent', 'restore', 's3:https://s3.test/backups', '--passphrase-file', join(folder, 'no-passphrase')];
  const errorsOf = async (...more: string[]) => (await shoal('http://127.0.0.1:1', [...args, ...more], { env })).stderr;
  expect(await errorsOf()).toMatch(/this host's CAs are used.*\nerror: .*no-passphrase/);
  expect(await errorsOf('--ca-file', bundle)).toContain('bundle.crt is larger than the limit');
});
