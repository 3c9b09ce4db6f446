import { rm } from 'node:fs/promises';
import { ShoalError } from '../../protocol/errors.ts';
import { parseJoinToken } from '../../protocol/foundation/token.ts';
import type { HostId, MeshId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import { rejoinedRecords } from '../data/backups/mesh-restore/core/rejoined-records.ts';
import { valuesOf } from '../data/backups/mesh-restore/core/restored-records.ts';
import { offsiteRestoreRecord } from '../data/backups/mesh-restore/records.ts';
import type { CatalogRecord } from '../foundation/mesh/core/records/record.ts';
import { LevelStore } from '../foundation/mesh/level/level-store.ts';
import { loadIdentity } from '../foundation/mesh/libp2p/identity.ts';
import { createStartupClient } from '../foundation/mesh/libp2p/startup-client.ts';
import { replaceRecords, storedRecords } from '../foundation/mesh/mesh-disk.ts';
import { restoreRecord } from '../workloads/apps/records.ts';
import type { AgentConfig } from './config.ts';
import { dataFiles, readMeshFile, readMeshKey, writeMeshFile } from './data-dir.ts';
import { enrol, peersIn, requestAdmission } from './enrol.ts';
import { writeKnownPeers } from './known-peers.ts';
import { catalogPages } from './open-store.ts';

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
