import { paths, tagsOf } from '../../../agent/backups/offsite/core/layout.ts';
import { backupOwnerOf } from '../../../agent/backups/offsite/core/owners.ts';
import { writeManifest } from '../../../agent/backups/offsite/manifests.ts';
import { targetRecords } from '../../../agent/backups/offsite/records.ts';
import { encryptKeys } from '../../../agent/backups/offsite/target-keys.ts';
import { readOffsiteBackup, recoverMesh } from '../../../agent/backups/recovery/read-offsite-backup.ts';
import { catalogViewOf } from '../../../agent/catalog/catalog.ts';
import { SecretCipher } from '../../../agent/catalog/secret-cipher.ts';
import { assemble } from '../../../agent/daemon/assemble.ts';
import { memberRecords } from '../../../agent/hosts/records.ts';
import { encodeJson } from '../../../agent/mesh/codec/json.ts';
import { replaceRecords, storedRecords } from '../../../agent/mesh/mesh-disk.ts';
import { type MeshId, newId, type OperationId } from '../../../protocol/ids.ts';
import type { BackupManifest } from '../../../protocol/schemas/backup-manifest.ts';
import type { MemoryHost } from '../../framework/memory-host.ts';
import { type AgentBuild, MemoryMesh } from '../../framework/memory-mesh.ts';

export const { signal } = new AbortController();
export const repository = {
  address: 's3:https://s3.test/backups',
  passphrase: 'correct horse battery',
  accessKeyId: 'id',
  secretAccessKey: 'secret',
};

export async function addTarget(mesh: MemoryMesh): Promise<void> {
  const { restic, services } = mesh.host(1);
  await restic.init(repository);
  const value = {
    name: 'main',
    address: repository.address,
    repositoryId: await restic.open(repository, false, signal),
    encryptedKeys: encryptKeys(new SecretCipher(new Uint8Array(32).fill(7)), repository),
    createdAt: new Date(mesh.clock.nowMs()).toISOString(),
  };
  await mesh.settle(services.catalog.commit(services.catalog.draft([{ key: targetRecords.key('main'), value }])));
}

/** Makes a backup, and returns its id. */
export async function backUp(
  mesh: MemoryMesh,
  { failed = [] as string[], leftOut = [] as string[] } = {},
): Promise<string> {
  await mesh.advance(4_000);
  const { restic, platform, services } = mesh.host(1);
  const at = new Date(mesh.clock.nowMs()).toISOString();
  const id = newId('operation', mesh.clock.nowMs(), () => 0) as OperationId;
  const tags = tagsOf({ meshId: platform.meshId, backupId: id });
  const catalog = await mesh.settle(
    restic.backUp(
      repository,
      { source: { chunks: platform.exportBackup({}, signal) }, path: paths.catalog, tags },
      signal,
    ),
  );
  const volumes: BackupManifest['volumes'] = [];
  for (const { group, name, dockerName, hostName, sharing, createdAt } of platform.volumes.list()) {
    const host = mesh.hosts.find((each) => each.name === hostName);
    if (!host || !dockerName || [...failed, ...leftOut].includes(name)) continue;
    const stored = await mesh.settle(
      host.restic.backUp(repository, { source: { dockerName }, path: paths.volume(group, name), tags }, signal),
    );
    const owner = backupOwnerOf(catalogViewOf(services.catalog), group);
    volumes.push({
      group,
      name,
      ...stored,
      takenAt: at,
      hostName: host.name,
      isEmpty: false,
      copyId: '',
      settings: { sharing, createdAt },
      ...(owner && { owner }),
    });
  }
  const manifest: BackupManifest = {
    version: 1,
    id,
    meshId: platform.meshId,
    startedAt: at,
    finishedAt: at,
    catalog,
    images: [],
    volumes,
    hostPaths: [],
    leftOut: [],
    failed: failed.map((name) => ({ kind: 'volume', group: 'team', name, detail: 'down' })),
  };
  await mesh.settle(writeManifest(restic, repository, manifest, signal));
  return id;
}

export const restoredAgent: AgentBuild = (adapters) => assemble({ ...adapters, meshId: 'restored' as MeshId });

const memberOf = (mesh: MemoryMesh, { id, name }: MemoryHost) => ({
  hostId: id,
  name,
  addresses: [`/memory/${name}`],
  joinedAt: new Date(mesh.clock.nowMs()).toISOString(),
  joinedWith: 'init',
});

/** Restores a backup on h1 of another world, whose hosts have the names of the old ones. Its h2 can `join` later. */
export async function onRestored(
  old: MemoryMesh,
  options: { readonly backupId?: string; readonly memoryBytes?: number },
  play: (mesh: MemoryMesh) => Promise<void>,
): Promise<void> {
  const { backupId, ...size } = options;
  const mesh = await MemoryMesh.start({ hosts: 2, seed: 2, latencyMs: 2, backupServer: old.backupServer, ...size });
  try {
    mesh.stop();
    await mesh.clock.advance(Math.max(0, old.clock.nowMs() - mesh.clock.nowMs()));
    const fresh = mesh.host(1);
    const offsite = { restic: fresh.restic, repository, signal };
    const backup = await mesh.settle(readOffsiteBackup(offsite, backupId));
    await replaceRecords(
      fresh.disk,
      await mesh.settle(recoverMesh(offsite, backup, memberOf(mesh, fresh), fresh.layers)),
    );
    for (const key of backup.keys) await fresh.folder('keys').put(key.record.id, encodeJson(key));
    await mesh.restart(1, restoredAgent);
    await play(mesh);
  } finally {
    mesh.stop();
  }
}

export async function join(mesh: MemoryMesh): Promise<void> {
  const [{ services, disk }, host] = [mesh.host(1), mesh.host(2)];
  const writes = [{ key: memberRecords.key(host.id), value: memberOf(mesh, host) }];
  await mesh.settle(services.catalog.commit(services.catalog.draft(writes)));
  await replaceRecords(host.disk, await Array.fromAsync(storedRecords(disk)));
  await mesh.restart(2, restoredAgent);
}
