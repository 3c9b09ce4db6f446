import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { ShoalError } from '../../protocol/errors.ts';
import type { MeshId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { Repository } from '../../protocol/schemas/data/backup-target.ts';
import { problemOfRepository } from '../data/backups/offsite/core/address.ts';
import { listBackups } from '../data/backups/offsite/manifests.ts';
import { ContainerRestic } from '../data/backups/offsite/restic/container-restic.ts';
import {
  type Offsite,
  readOffsiteBackup,
  restoreFromOffsite,
} from '../data/backups/offsite-restore/read-offsite-backup.ts';
import { DockerEngine } from '../foundation/docker/dockerode/docker-engine.ts';
import { makePrivateDirectory } from '../foundation/lib/local-files.ts';
import { loadIdentity } from '../foundation/mesh/libp2p/identity.ts';
import type { AgentConfig } from './config.ts';
import { dataFiles } from './data-dir.ts';
import { enrol, firstMember } from './enrol.ts';
import { recordKinds } from './modules.ts';
import { checkRange, openImages, writeKeys } from './restore.ts';

export interface OffsiteRestore {
  /** Without the host key of an SFTP server, the one that it presents is used. The passphrase authenticates the data. */
  readonly repository: Repository;
  readonly backupId: string | undefined;
  readonly signal: AbortSignal;
  readonly onImages: (bytes: number, totalBytes: number) => void;
}

type Access = Pick<OffsiteRestore, 'repository' | 'signal'>;

/** Runs restic in a folder of its own, because an agent may be running on this host. */
async function withRestic<T>(
  config: AgentConfig,
  { repository, signal }: Access,
  work: (offsite: Offsite) => Promise<T>,
) {
  await makePrivateDirectory(config.dataDir);
  const directory = `${dataFiles.restic(config.dataDir)}-${process.pid}`;
  const engine = new DockerEngine(config.dockerSocket);
  const restic = new ContainerRestic({ engine, directory, proxies: config.images.proxies });
  try {
    const needsKey = repository.address.startsWith('sftp:') && repository.hostKey === undefined;
    const complete = needsKey
      ? { ...repository, hostKey: await restic.scanHostKey(repository.address, signal) }
      : repository;
    const problem = problemOfRepository(complete);
    if (problem !== undefined) throw new ShoalError('invalid-request', problem.message);
    return await work({ restic, repository: complete, signal });
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Lists the backups in a repository, newest first. */
export const listOffsite = (config: AgentConfig, access: Access) =>
  withRestic(config, access, ({ restic, repository, signal }) => listBackups(restic, repository, signal));

/** Reads the catalog of an off-site backup and changes nothing. */
export const checkOffsite = (config: AgentConfig, restore: OffsiteRestore) =>
  withRestic(config, restore, async (offsite) => summaryOf(await readOffsiteBackup(offsite, restore.backupId)));

/**
 * Creates a new mesh from an off-site backup, with its images. Its agent then restores the volumes. The mesh file is written last, so
 * an interrupted run can be repeated.
 */
export const restoreOffsite = (config: AgentConfig, restore: OffsiteRestore) =>
  withRestic(config, restore, async (offsite) => {
    const { dataDir } = config;
    const backup = await readOffsiteBackup(offsite, restore.backupId);
    await checkRange(config, backup.records);
    const { hostId } = await loadIdentity(dataFiles.identity(dataDir));
    // The old mesh would take this host for its own member.
    if (backup.records.some(({ key }) => key.endsWith(`/${hostId}`)))
      throw new ShoalError('conflict', msg('offsite-restore.host-not-fresh', { dataDir }));
    const store = await openImages(dataDir);
    const member = firstMember(config, hostId);
    const records = await restoreFromOffsite(offsite, backup, member, store, recordKinds, restore.onImages).finally(
      () => store.close(),
    );
    await writeKeys(dataDir, backup);
    const meshId = randomBytes(10).toString('hex') as MeshId;
    await rm(dataFiles.store(dataDir), { recursive: true, force: true });
    await enrol(config, meshId, records);
    return { ...summaryOf(backup), meshId };
  });

function summaryOf({ manifests: [manifest], records }: Awaited<ReturnType<typeof readOffsiteBackup>>) {
  return {
    backupId: manifest.id,
    backedUpAt: manifest.startedAt,
    records: records.length,
    volumes: manifest.volumes.length,
    volumeBytes: manifest.volumes.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0),
    isPartial: manifest.failed.length > 0,
  };
}
