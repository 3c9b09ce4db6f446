import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { decryptBackup } from '../../protocol/data/backup-file.ts';
import { ShoalError } from '../../protocol/errors.ts';
import type { MeshId } from '../../protocol/ids.ts';
import { formatMessage, msg } from '../../protocol/messages/message.ts';
import type { Repository } from '../../protocol/schemas/data/backup-target.ts';
import { DEFAULT_NETWORK_RANGE } from '../../protocol/schemas/traffic/network.ts';
import { machineNotes } from '../data/backups/mesh-restore/core/restore-notes.ts';
import { valuesOf } from '../data/backups/mesh-restore/core/restored-records.ts';
import { readBackupFile } from '../data/backups/mesh-restore/read-backup-file.ts';
import { listMeshBackups, type Offsite, readOffsiteBackup } from '../data/backups/mesh-restore/read-offsite-backup.ts';
import type { SavedMesh } from '../data/backups/mesh-restore/saved-mesh.ts';
import { problemOfRepository } from '../data/backups/places/restic/address.ts';
import { ContainerRestic } from '../data/backups/places/restic/container-restic.ts';
import type { Restic } from '../data/backups/places/restic/restic.ts';
import { DockerEngine } from '../foundation/docker/dockerode/docker-engine.ts';
import { networkSettingsRecord } from '../foundation/hosts/records.ts';
import { KEYS_FOLDER } from '../foundation/keys/key-ring.ts';
import { DiskFolder } from '../foundation/lib/disk-folder.ts';
import { makePrivateDirectory } from '../foundation/lib/local-files.ts';
import { silentLog } from '../foundation/lib/log.ts';
import { systemClock } from '../foundation/lib/system-clock.ts';
import { encodeJson } from '../foundation/mesh/codec/json.ts';
import { loadIdentity } from '../foundation/mesh/libp2p/identity.ts';
import { DiskStore } from '../images/blobs/blob-store/disk-store.ts';
import { restoreRecord } from '../workloads/apps/records.ts';
import type { AgentConfig } from './config.ts';
import { dataFiles, writeMeshKey } from './data-dir.ts';
import { checkHostRoutes, enrol, firstMember } from './enrol.ts';
import { recordKinds } from './modules.ts';

interface Access {
  /** Without the host key of an SFTP server, the one that it presents is used. The passphrase authenticates the data. */
  readonly repository: Repository;
  readonly signal: AbortSignal;
}

/** A backup of a mesh, in a target or in a file. */
export type MeshSource =
  | (Access & { readonly backupId: string | undefined })
  | { readonly path: string; readonly passphrase: string; readonly signal: AbortSignal };

/** Runs restic in a folder of its own, because an agent may be running on this host. */
async function withRestic<T>(config: AgentConfig, work: (restic: Restic) => Promise<T>) {
  const directory = `${dataFiles.restic(config.dataDir)}-${process.pid}`;
  const engine = new DockerEngine(config.dockerSocket);
  try {
    return await work(new ContainerRestic({ engine, directory, proxies: config.images.proxies }));
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

async function openOffsite(config: AgentConfig, restic: Restic, { repository, signal }: Access): Promise<Offsite> {
  await makePrivateDirectory(config.dataDir);
  const needsKey = repository.address.startsWith('sftp:') && repository.hostKey === undefined;
  const complete = needsKey
    ? { ...repository, hostKey: await restic.scanHostKey(repository.address, signal) }
    : repository;
  const problem = problemOfRepository(complete);
  if (problem !== undefined) throw new ShoalError('invalid-request', problem.message);
  return { restic, repository: complete, signal };
}

const withSaved = <T>(
  config: AgentConfig,
  source: MeshSource,
  work: (saved: SavedMesh, restic: Restic) => T | Promise<T>,
) =>
  withRestic(config, async (restic) => {
    if ('repository' in source)
      return work(await readOffsiteBackup(await openOffsite(config, restic, source), source.backupId), restic);
    const open = async function* () {
      yield* await decryptBackup(ReadableStream.from(createReadStream(source.path)), source.passphrase);
    };
    return work(await readBackupFile(open, source.signal), restic);
  });

/** Lists the backups of whole meshes in a repository, newest first. */
export const listOffsite = async (config: AgentConfig, access: Access) =>
  (await withRestic(config, async (restic) => listMeshBackups(await openOffsite(config, restic, access)))).backups;

/** Reads a whole file, or the catalog in a target, and changes nothing. */
export const checkBackup = (config: AgentConfig, source: MeshSource) => withSaved(config, source, summaryOf);

/** Creates a new mesh from a backup. The mesh file is written last, so an interrupted run can be repeated. */
export const restoreMesh = (config: AgentConfig, source: MeshSource, onProgress: (bytes: number) => void) =>
  withSaved(config, source, async (saved, restic) => {
    const { dataDir } = config;
    const range = valuesOf(saved.records, networkSettingsRecord)[0]?.range ?? DEFAULT_NETWORK_RANGE;
    await checkHostRoutes(config, range, 'network.range-overlaps-at-join');
    await makePrivateDirectory(dataDir);
    const { hostId } = await loadIdentity(dataFiles.identity(dataDir));
    // The old mesh may still run, and would take this host for its own member.
    if ('repository' in source && saved.records.some(({ key }) => key.endsWith(`/${hostId}`)))
      throw new ShoalError('conflict', msg('offsite-restore.host-not-fresh', { dataDir }));
    const store = await DiskStore.open({
      directory: dataFiles.images(dataDir),
      quotaBytes: Number.MAX_SAFE_INTEGER,
      clock: systemClock,
      log: silentLog,
    });
    const host = { member: firstMember(config, hostId), store, restic, kinds: recordKinds, onProgress };
    const records = await saved.restore(host).finally(() => store.close());
    await writeMeshKey(dataDir, saved.firstKey);
    const keys = new DiskFolder(join(dataDir, KEYS_FOLDER));
    for (const key of saved.keys) await keys.put(key.record.id, encodeJson(key));
    const meshId = randomBytes(10).toString('hex') as MeshId;
    await rm(dataFiles.store(dataDir), { recursive: true, force: true });
    await enrol(config, meshId, records);
    const missingHosts = valuesOf(records, restoreRecord).flatMap(({ hosts }) => hosts.map(({ name }) => name));
    const warnings = machineNotes(saved.records).map((note) => formatMessage(note));
    return { ...summaryOf(saved), meshId, missingHosts: missingHosts.sort(), warnings };
  });

function summaryOf({ mesh, stacks, records }: SavedMesh) {
  const sizes = new Map(
    stacks.flatMap(({ volumes }) => volumes.map(({ stack, name, sizeBytes }) => [`${stack}/${name}`, sizeBytes])),
  );
  return {
    backupId: mesh.id,
    backedUpAt: mesh.takenAt,
    records: records.length,
    volumes: sizes.size,
    volumeBytes: sizes.values().reduce((sum, size) => sum + size, 0),
    isPartial: [mesh, ...stacks].some(({ failed }) => failed.length > 0),
  };
}
