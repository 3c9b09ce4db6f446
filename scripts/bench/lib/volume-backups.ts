import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { Backup } from '../../../protocol/schemas/data/backups/backup.ts';
import { BackupServers } from '../../../test/framework/backup-servers.ts';
import { itemsOf } from '../../../test/framework/deploys.ts';
import type { RealCluster } from '../../../test/framework/real-cluster.ts';
import { isQuick, round, waitForIdle } from './results.ts';

const SIZE_MB = isQuick ? 50 : 1_000;
const FILES = 10;
/** It sorts last, which is the worst case for an archive that is read from its start. */
const SMALL_FILE = 'zz-note';

/**
 * Backs up a volume of random files over SFTP, rewrites 1 % of each file, and backs it up again. Plain restic does the same into a
 * repository of its own. The bytes are the growth of each repository, so Shoal's include its catalog and its manifest.
 * Then it backs the volume up in the mesh, and gets a small file from each place.
 */
export async function measureBackups(cluster: RealCluster) {
  const host = cluster.host(1);
  await using servers = await BackupServers.start(await cluster.script('pid', 'h2'), cluster.host(2).ip);
  const { folder } = servers;
  const { address, hostKey = '', passphrase } = await servers.sftp('shoal');
  await writeFile(join(folder, 'pass'), passphrase);
  const keys = [
    '--ssh-key-file',
    join(folder, 'key'),
    '--host-key',
    hostKey,
    '--passphrase-file',
    join(folder, 'pass'),
  ];
  await host.exec('shoal', 'backup', 'target', 'set', 'bench', '--address', address, ...keys, '--yes');
  await host.exec('shoal', 'volume', 'create', 'backups/data', '--host', host.name);
  await host.exec('shoal', 'backup', 'schedule', 'backups', '--off');
  const { dockerName } = JSON.parse(await host.exec('shoal', 'volume', 'show', 'backups/data', '--json'));
  const { Mountpoint: path } = await host.docker.getVolume(dockerName).inspect();
  const ssh = `ssh -i ${folder}/key -o UserKnownHostsFile=${folder}/known -o StrictHostKeyChecking=no -p 2222 root@${cluster.host(2).ip} -s sftp`;
  const restic = [
    'restic',
    '-r',
    `sftp:h2:${folder}/plain`,
    '-p',
    join(folder, 'pass'),
    '-o',
    `sftp.command=${ssh}`,
    '--cache-dir',
    join(folder, 'cache'),
  ];
  // Each repository cuts files at its own random points, which alone changes the size of a second backup by tens of percent.
  await servers.sh('restic init -r plain -p pass --copy-chunker-params --from-repo shoal --from-password-file pass');

  async function measure(repository: string, command: readonly string[]) {
    const size = async () => Number.parseInt(await servers.sh(`du -sb ${repository}`), 10);
    await host.exec('sync');
    await waitForIdle();
    const [beforeBytes, startMs] = [await size(), performance.now()];
    await host.exec(...command);
    return { ms: performance.now() - startMs, bytes: (await size()) - beforeBytes };
  }

  async function compare(change: string) {
    await host.exec('sh', '-ec', `cd "$1"; for n in $(seq ${FILES}); do ${change}; done`, 'sh', path);
    const plain = await measure('plain', [...restic, 'backup', path]);
    const shoal = await measure('shoal', ['shoal', 'backup', 'create', '--to', 'bench']);
    return {
      resticMs: round(plain.ms),
      backupMs: round(shoal.ms),
      resticMb: round(plain.bytes / 1e6, 1),
      backupMb: round(shoal.bytes / 1e6, 1),
      bytesOverRestic: round(shoal.bytes / plain.bytes, 2),
    };
  }

  const fileBytes = (SIZE_MB * 1e6) / FILES;
  await writeFile(join(path, SMALL_FILE), 'hello');
  const offSite = {
    'first backup': await compare(`head -c ${fileBytes} /dev/urandom >part$n`),
    'second backup': await compare(
      `dd if=/dev/urandom of=part$n bs=${fileBytes / 100} seek=50 count=1 conv=notrunc status=none`,
    ),
  };
  const { ms } = await measure('shoal', ['shoal', 'backup', 'create', 'backups', '--to', 'mesh']);
  const [inMesh, inTarget] = await itemsOf<Backup>(host, '/v1/backups?stack=backups');
  if (inMesh === undefined || inTarget === undefined) throw new Error('the backups are not listed');
  // A host that joins now has no cache of the repository, and no copy unless the mesh wants a third one.
  await cluster.script('up', '3');
  const results = {
    ...offSite,
    'backup in the mesh': { backupMs: round(ms), backupMb: round(inMesh.addedBytes / 1e6, 1) },
    'one file from the mesh': await measureFile(cluster, inMesh),
    'one file from the target': await measureFile(cluster, inTarget),
  };
  await host.exec('shoal', 'backup', 'rm', inMesh.id, '--yes');
  await cluster.script('off', 'h3');
  await host.exec('shoal', 'host', 'rm', 'h3', '--force', '--yes');
  return results;
}

/** Gets one file through h3, and then lists the files. `localCopies` is 1 if that host keeps a copy of the backup. */
async function measureFile(cluster: RealCluster, { id }: Backup) {
  async function time(...args: string[]): Promise<number> {
    const startMs = performance.now();
    await cluster.script('exec', 'h3', '--', 'shoal', 'backup', ...args, '--backup', id);
    return round(performance.now() - startMs);
  }
  await waitForIdle();
  const listed = await itemsOf<Backup>(cluster.host(1), `/v1/backups?id=${id}`);
  return {
    fileMs: await time('get', 'backups/data', `/${SMALL_FILE}`, '-o', '-'),
    listMs: await time('files', 'backups/data'),
    localCopies: Number(listed.some(({ hostNames }) => hostNames.includes('h3'))),
  };
}
