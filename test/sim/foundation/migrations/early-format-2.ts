import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { replaceRecords, storedRecords } from '../../../../agent/foundation/mesh/mesh-disk.ts';
import { copyKey } from '../../../../agent/storage/volumes/core/copies.ts';
import { listDatabases } from '../../../../agent/storage/volumes/core/database-owners.ts';
import { copyRecords, databaseRecords } from '../../../../agent/storage/volumes/records.ts';
import type { VolumeCopy } from '../../../../protocol/schemas/storage/volume.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';

/** Values by key. Undefined removes a record without a trace. */
export type Values = Map<string, object | undefined>;

/** Returns a copy as commit 2a4294e8f has stored it. */
export function earlyCopyOf({ database: _, labelId: _label, writtenAt: _written, ...copy }: VolumeCopy): object {
  const { state, confirmedFor, hadWriter, ...fields }: Record<string, unknown> = copy;
  return { generation: 0, ...fields, ...(state === 'deleted' && { expiresAt: new Date(0).toISOString() }) };
}

/** Returns the copies and databases of a running mesh as that commit has stored them. */
export function earlyValuesOf(mesh: MemoryMesh): Values {
  const view = catalogViewOf(mesh.host(1).services.catalog);
  const values: Values = new Map();
  for (const { value } of view.list(copyRecords.prefix())) values.set(copyKey(value), earlyCopyOf(value));
  for (const database of listDatabases(view))
    values.set(databaseRecords.key(database.stack, database.name), { ...database, keptVolumes: [] });
  return values;
}

/** Kills all agents, and puts these values on their disks. Containers keep running. */
export async function storeOnAllDisks(mesh: MemoryMesh, values: Values): Promise<void> {
  mesh.stop();
  const stored = await mesh.settle(Array.fromAsync(storedRecords(mesh.host(1).disk)));
  const byKey = new Map(stored.map((record) => [record.key, record]));
  const [template] = stored.filter(({ key, deleted }) => key.startsWith('volumes/') && !deleted);
  for (const [key, value] of values) {
    const record = byKey.get(key) ?? template;
    if (value === undefined || record === undefined) byKey.delete(key);
    else byKey.set(key, { ...record, key, deleted: false, value: JSON.stringify(value) });
  }
  for (const { disk } of mesh.hosts) await mesh.settle(replaceRecords(disk, [...byKey.values()]));
}

/** Lists the keys of the records that a host cannot read. */
export const unreadableOn = (mesh: MemoryMesh, number: number): string[] =>
  mesh
    .host(number)
    .services.catalog.unreadable()
    .map(({ key }) => key);

/** Starts the agents that are down, and waits until all can read every record, and have had time to act on it. */
export async function startAll(mesh: MemoryMesh): Promise<void> {
  for (const { number, agent } of mesh.hosts) if (agent === undefined) await mesh.restart(number);
  await mesh.until('the migration', () => mesh.hosts.every(({ number }) => unreadableOn(mesh, number).length === 0));
  await mesh.advance(30_000);
}

/** Lists every container and Docker volume, to show that none was replaced, added or deleted. */
export const onDocker = (mesh: MemoryMesh): string[] =>
  mesh.hosts.flatMap(({ name, engine }) => [
    ...engine.containers.map(({ engineId, state }) => `${name} ${engineId} ${state}`),
    ...engine.volumes.keys().map((volume) => `${name} ${volume}`),
  ]);
