import { expect } from 'vitest';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { copiesMadeBy, handoverOf } from '../../../../agent/storage/volumes/core/copies.ts';
import { readVolumeMove } from '../../../../agent/storage/volumes/core/operations.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';

export const three = { hosts: 3, latencyMs: 2 };
export const data = { name: 'data', target: '/data' };
export const onData = { stack: 'team', volume: 'data' };
export const db = { stack: 'team', app: 'db', cluster: 'default' };

/** Lists the running containers of an app, with the files that each has at /data. */
export const replicasOf = (mesh: MemoryMesh, app = 'db') =>
  mesh.hosts.flatMap((host) =>
    host.engine.containers
      .filter(({ labels, state }) => labels[labelKeys.app] === app && state === 'running')
      .map(({ volumes, labels, engineId }) => ({
        host,
        engineId,
        replica: Number(labels[labelKeys.replica]),
        files: host.engine.volumes.get(volumes?.['/data'] ?? '')?.files ?? new Map<string, string>(),
      })),
  );

export function onlyReplica(mesh: MemoryMesh, app = 'db') {
  const [replica, ...others] = replicasOf(mesh, app);
  if (replica === undefined || others.length > 0) throw new Error(`${app} does not have exactly one running container`);
  return replica;
}

export const otherThan = (mesh: MemoryMesh, ...hosts: readonly MemoryHost[]): MemoryHost =>
  mesh.hosts.find((host) => !hosts.includes(host)) ?? expect.unreachable();

export const volumesOf = (mesh: MemoryMesh) => mesh.running[0]?.platform.volumes.list('team') ?? [];
export const dockerVolumes = (mesh: MemoryMesh): string[] =>
  mesh.hosts.flatMap(({ engine }) => [...engine.volumes.keys()]);

export function powerOff(mesh: MemoryMesh, host: MemoryHost): void {
  mesh.kill(host.number);
  host.engine.crash();
}

/** Lets `db` commit a row every 20 ms while it runs. Returns a check that it never ran twice, nor without all of its rows. */
export function insertRows(mesh: MemoryMesh): () => void {
  let rows = 0;
  const faults = new Set<string>();
  mesh.clock.every(20, () => {
    const replicas = replicasOf(mesh);
    if (replicas.length > 1) faults.add('two writers');
    for (const { files, host } of replicas) {
      if (Number(files.get('rows') ?? 0) !== rows) faults.add(`rows are missing on ${host.name}`);
      rows += 1;
      files.set('rows', String(rows));
    }
  });
  return () => {
    expect([...faults]).toEqual([]);
    expect(onlyReplica(mesh).files.get('rows')).toBe(String(rows));
  };
}

/** Returns how far a running move is, as a host sees it. */
export function stageOf({ services }: MemoryHost, id: string) {
  const records = catalogViewOf(services.catalog);
  const move = readVolumeMove(records, id as OperationId);
  if (move?.state !== 'running') return undefined;
  const isOnlyCopying = move.steps.every(({ path }) => !path[0]?.startsWith('stop'));
  return handoverOf(records, move) ?? (isOnlyCopying ? copiesMadeBy(records, move)[0] && 'copying' : 'stopping');
}
