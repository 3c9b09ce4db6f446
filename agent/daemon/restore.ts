import { randomBytes } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ShoalError } from '../../protocol/errors.ts';
import type { HostId, MeshId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import { DEFAULT_NETWORK_RANGE } from '../../protocol/schemas/traffic/network.ts';
import { parseJoinToken } from '../../protocol/token.ts';
import { rejoinedRecords } from '../data/backups/core/rejoined-records.ts';
import { restoredRecords, valuesOf } from '../data/backups/core/restored-records.ts';
import { offsiteRestoreRecord } from '../data/backups/offsite-restore/records.ts';
import { decryptBackup, readBackup } from '../data/backups/read-backup.ts';
import { networkSettingsRecord } from '../foundation/hosts/records.ts';
import { KEYS_FOLDER } from '../foundation/keys/key-ring.ts';
import { DiskFolder } from '../foundation/lib/disk-folder.ts';
import { makePrivateDirectory } from '../foundation/lib/local-files.ts';
import { silentLog } from '../foundation/lib/log.ts';
import { systemClock } from '../foundation/lib/system-clock.ts';
import { encodeJson } from '../foundation/mesh/codec/json.ts';
import type { CatalogRecord } from '../foundation/mesh/core/records/record.ts';
import { LevelStore } from '../foundation/mesh/level/level-store.ts';
import { loadIdentity } from '../foundation/mesh/libp2p/identity.ts';
import { createStartupClient } from '../foundation/mesh/libp2p/startup-client.ts';
import { replaceRecords, storedRecords } from '../foundation/mesh/mesh-disk.ts';
import { DiskStore } from '../images/blobs/blob-store/disk-store.ts';
import { restoreRecord } from '../workloads/apps/records.ts';
import type { AgentConfig } from './config.ts';
import { dataFiles, readMeshFile, readMeshKey, writeMeshFile, writeMeshKey } from './data-dir.ts';
import { checkHostRoutes, enrol, firstMember, peersIn, requestAdmission } from './enrol.ts';
import { writeKnownPeers } from './known-peers.ts';
import { recordKinds } from './modules.ts';
import { catalogPages } from './open-store.ts';

/** Reads a whole backup file and changes nothing. */
export async function checkBackup(path: string, passphrase: string) {
  const { backedUpAt, records, blobs } = await readBackup(decryptBackup(createReadStream(path), passphrase));
  return { backedUpAt, records: records.length, blobs };
}

/** Creates a new mesh from a backup file. The mesh file is written last, so an interrupted run can be repeated. */
export async function restoreMesh(config: AgentConfig, path: string, passphrase: string) {
  const { dataDir } = config;
  const open = () => decryptBackup(createReadStream(path), passphrase);
  const backup = await readBackup(open());
  await checkRange(config, backup.records);
  await makePrivateDirectory(dataDir);
  if (backup.blobs > 0) {
    const store = await openImages(dataDir);
    await readBackup(open(), store).finally(() => store.close());
  }
  await writeKeys(dataDir, backup);
  const { hostId } = await loadIdentity(dataFiles.identity(dataDir));
  const records = restoredRecords(backup, firstMember(config, hostId), recordKinds);
  const meshId = randomBytes(10).toString('hex') as MeshId;
  await rm(dataFiles.store(dataDir), { recursive: true, force: true });
  await enrol(config, meshId, records);
  const missingHosts = valuesOf(records, restoreRecord).flatMap(({ hosts }) => hosts.map(({ name }) => name));
  return { meshId, backedUpAt: backup.backedUpAt, missingHosts: missingHosts.sort() };
}

export async function checkRange(config: AgentConfig, records: readonly CatalogRecord[]): Promise<void> {
  const range = valuesOf(records, networkSettingsRecord)[0]?.range ?? DEFAULT_NETWORK_RANGE;
  await checkHostRoutes(config, range, 'network.range-overlaps-at-join');
}

export const openImages = (dataDir: string) =>
  DiskStore.open({
    directory: dataFiles.images(dataDir),
    quotaBytes: Number.MAX_SAFE_INTEGER,
    clock: systemClock,
    log: silentLog,
  });

export async function writeKeys(dataDir: string, backup: Awaited<ReturnType<typeof readBackup>>): Promise<void> {
  await writeMeshKey(dataDir, backup.firstKey);
  const keys = new DiskFolder(join(dataDir, KEYS_FOLDER));
  for (const key of backup.keys) await keys.put(key.record.id, encodeJson(key));
}

/**
 * Moves this host into a mesh that was restored from a backup of its own. Only the catalog and the mesh id change.
 *
 * @throws ShoalError conflict if the agent is running or the mesh is unrelated, and the errors of a join
 */
export async function rejoinMesh(config: AgentConfig, tokenText: string, newName: string | undefined) {
  const { dataDir } = config;
  const before = await readMeshFile(dataDir);
  const token = parseJoinToken(tokenText);
  if (token.meshId === before.meshId && before.isRejoining !== true) return before;
  const name = newName ?? before.name;
  const path = dataFiles.store(dataDir);
  await using opened = new AsyncDisposableStack();
  const store = opened.adopt(await LevelStore.open(path), (level) => level.close());
  const { meshId, meshKey, records: initial } = await requestAdmission({ ...config, name }, tokenText);
  if (before.isWorker) {
    // The response has the mesh key only if the mesh does not know this host as a worker.
    if (meshKey.length > 0) throw new ShoalError('conflict', msg('backups.unrelated-mesh', { name }));
    await opened.disposeAsync();
    await rm(path, { recursive: true });
    const worker = { name: before.name, isWorker: true, labelMeshId: before.labelMeshId ?? before.meshId };
    await enrol(config, meshId, initial, worker);
    return { meshId, ...worker };
  }
  const own = await Array.fromAsync(storedRecords(store));
  const isRelated = Buffer.compare(meshKey, (await readMeshKey(dataDir)) ?? new Uint8Array()) === 0;
  const downloaded = isRelated ? await downloadCatalog(dataDir, meshId, token.addresses) : [];
  if (valuesOf(downloaded, restoreRecord).length === 0) {
    const isOffsite = valuesOf(downloaded, offsiteRestoreRecord).length > 0;
    throw new ShoalError('conflict', msg(isOffsite ? 'offsite-restore.no-rejoin' : 'backups.unrelated-mesh', { name }));
  }
  const records = rejoinedRecords(own, [...initial, ...downloaded]);
  if (before.isRejoining !== true) await keepCopy(own, `${path}.before-rejoin`);
  await writeMeshFile(dataDir, { ...before, isRejoining: true });
  await replaceRecords(store, records);
  await writeKnownPeers(dataDir, peersIn(records));
  const after = { meshId, name, labelMeshId: before.labelMeshId ?? before.meshId };
  await writeMeshFile(dataDir, after);
  return after;
}

/** The old catalog may be the only one that has the apps and secrets that are newer than the backup. */
async function keepCopy(records: readonly CatalogRecord[], path: string): Promise<void> {
  const copy = await LevelStore.open(path);
  await replaceRecords(copy, records).finally(() => copy.close());
}

/** An agent with containers must not start with a partial catalog. */
async function downloadCatalog(dataDir: string, meshId: MeshId, addresses: readonly string[]) {
  const { privateKey } = await loadIdentity(dataFiles.identity(dataDir));
  await using client = await createStartupClient(privateKey, meshId);
  let failure: unknown;
  for (const pinned of addresses) {
    const [address = '', hostId] = pinned.split('/p2p/');
    if (hostId === undefined) continue;
    try {
      return (await Array.fromAsync(catalogPages(client, { hostId: hostId as HostId, addresses: [address] }))).flat();
    } catch (error) {
      failure = error;
    }
  }
  throw new ShoalError('host-unreachable', msg('backups.rejoin-interrupted'), { cause: failure });
}
