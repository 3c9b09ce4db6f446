import { vi } from 'vitest';
import { assemble } from '../../../../agent/daemon/assemble.ts';
import { recordKinds } from '../../../../agent/daemon/modules.ts';
import { readOffsiteBackup } from '../../../../agent/data/backups/mesh-restore/read-offsite-backup.ts';
import { resticError } from '../../../../agent/data/backups/places/restic/restic-errors.ts';
import { memberRecords } from '../../../../agent/foundation/access/records.ts';
import { encodeJson } from '../../../../agent/foundation/mesh/codec/json.ts';
import { replaceRecords, storedRecords } from '../../../../agent/foundation/mesh/mesh-disk.ts';
import { backupIdOf, type MeshId } from '../../../../protocol/ids.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import { type AgentBuild, MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin } from '../../framework/agent-scenario.ts';
import { repository } from './scenario.ts';

export const { signal } = new AbortController();

/** Makes a backup, and returns its id. The upload of the volume `failed` fails. */
export async function backUp(mesh: MemoryMesh, failed?: string): Promise<string> {
  await mesh.advance(4_000);
  const faults = mesh.hosts.map(({ restic }) => {
    const working = restic.backUp.bind(restic);
    return vi
      .spyOn(restic, 'backUp')
      .mockImplementation((target, request, aborted) =>
        request.path === `/volumes/team/${failed}`
          ? Promise.reject(resticError(target.address, 'no space left on device'))
          : working(target, request, aborted),
      );
  });
  const id = await begin(mesh, 1, { kind: 'backup.create', places: ['main'] });
  await mesh.finished(1, id, 300_000);
  for (const fault of faults) fault.mockRestore();
  await mesh.advance(500);
  return backupIdOf(id);
}

export const restoredAgent: AgentBuild = (adapters) => assemble({ ...adapters, meshId: 'restored' as MeshId });

export const memberOf = (mesh: MemoryMesh, { id, name }: MemoryHost) => ({
  hostId: id,
  name,
  addresses: [`/memory/${name}`],
  joinedAt: new Date(mesh.clock.nowMs()).toISOString(),
  joinedWith: 'init',
});

/** Restores a backup on h1 of another world, whose hosts have the names of the old ones. Its h2 can `join` later. */
export async function onRestored(
  old: MemoryMesh,
  options: {
    readonly backupId?: string;
    readonly memoryBytes?: number;
    readonly address?: string;
    readonly localImages?: string[];
  },
  play: (mesh: MemoryMesh) => Promise<void>,
): Promise<void> {
  const { backupId, address, ...size } = options;
  const mesh = await MemoryMesh.start({ hosts: 2, seed: 2, latencyMs: 2, backupServer: old.backupServer, ...size });
  try {
    mesh.stop();
    await mesh.clock.advance(Math.max(0, old.clock.nowMs() - mesh.clock.nowMs()));
    const fresh = mesh.host(1);
    const offsite = { restic: fresh.restic, repository, signal };
    const backup = await mesh.settle(readOffsiteBackup(offsite, backupId));
    const member = memberOf(mesh, fresh);
    if (address !== undefined) member.addresses.push(`/ip4/${address}/tcp/7421`);
    await replaceRecords(
      fresh.disk,
      await mesh.settle(backup.restore({ member, store: fresh.layers, restic: fresh.restic, kinds: recordKinds })),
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
