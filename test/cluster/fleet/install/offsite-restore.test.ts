/** @module-tag long */
import { execFile } from 'node:child_process';
import { cp, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { BackupServers, minioProgram } from '../../../framework/backup-servers.ts';
import { RealCluster, TEST_IMAGES } from '../../../framework/real-cluster.ts';
import { rootShell } from '../../../framework/root-shell.ts';

const PACKAGE = join(import.meta.dirname, '../../../../scripts/package');

let cluster: RealCluster | undefined;
let servers: BackupServers | undefined;
const { on } = rootShell(() => cluster ?? expect.unreachable());

if (minioProgram === undefined) it.todo('install.sh --restore from S3: it needs minio, or micromamba to install it');

beforeAll(async () => {
  if (minioProgram === undefined) return;
  await using release = await mkdtempDisposable(join(tmpdir(), 'shoal-release-'));
  await promisify(execFile)(PACKAGE, ['--fast', '--target', 'linux-x64', '--out', release.path]);
  cluster = await RealCluster.up({ purpose: 'ir', hosts: 1, systemd: true });
  servers = await BackupServers.start(await cluster.script('pid', 'h1'), cluster.host(1).ip);
  const { passphrase, secretAccessKey = '', caCertificate = '' } = await servers.s3('shoal');
  await cp(release.path, cluster.sharedFolder, { recursive: true });
  await cp(TEST_IMAGES, join(cluster.sharedFolder, 'images.tar'));
  for (const [name, text] of Object.entries({ pass: passphrase, secret: secretAccessKey, 'ca.crt': caCertificate }))
    await writeFile(join(cluster.sharedFolder, name), text);
}, 600_000);
afterAll(async () => {
  await servers?.[Symbol.asyncDispose]();
  await cluster?.down();
});

it.runIf(minioProgram)('restores a mesh from S3 with one command', { timeout: 600_000 }, async () => {
  const { address } = (await servers?.s3('shoal')) ?? expect.unreachable();
  const install = 'INSTALL_SHOAL_ARCHIVE=$(echo /mnt/shoal-[0-9]*-linux-x64.tar.gz) sh shoal-*/install.sh';
  await on('h1', `tar -xf /mnt/shoal-[0-9]*-linux-x64.tar.gz; ${install}`);
  await on('h1', 'docker load -i /mnt/images.tar; docker tag shoal-test:1 127.0.0.1:5000/shop/web:1');
  await on('h1', 'docker push 127.0.0.1:5000/shop/web:1; shoal deploy shop/web --image shop/web:1 -v data:/data');
  await on('h1', "shoal exec shop/web -- sh -c 'echo kept >/data/note'");
  const keys = '--ca-file /mnt/ca.crt --access-key-id shoal --secret-key-file /mnt/secret --passphrase-file /mnt/pass';
  await on('h1', `shoal backup target set main --address ${address} ${keys} --yes; shoal backup create --to main`);
  await on('h1', `${install} uninstall --purge --yes; docker volume rm shop.data; docker image prune -af`);

  const env = 'AWS_ACCESS_KEY_ID=shoal AWS_SECRET_ACCESS_KEY="$(cat /mnt/secret)" AWS_CA_BUNDLE=/mnt/ca.crt';
  const restore = `${env} ${install} --restore ${address} </mnt/pass`;
  expect(await on('h1', `${restore} --backup list`)).toMatch(/^bk_\w+ /m);
  expect(await on('h1', restore)).toMatch(/volumes +1 of 1 restored/);
  expect(await on('h1', 'shoal exec shop/web -- cat /data/note')).toBe('kept');
  expect(await on('h1', restore)).toMatch(/nothing to change.*1 of 1 restored/s);
});
