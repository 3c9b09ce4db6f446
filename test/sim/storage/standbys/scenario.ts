import { expect } from 'vitest';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { eventKinds } from '../../../../agent/foundation/events/records.ts';
import { finishedStandbys } from '../../../../agent/storage/volumes/core/standby-copies.ts';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf } from '../../framework/agent-scenario.ts';
import { data, onData, onlyReplica, otherThan, powerOff } from '../volumes/scenario.ts';

export const INTERVAL_MS = 10_000;
export const failover = { kind: 'volume.failover', ...onData } as const;
export const deployDb = deployOf('db', 1, { volumes: [data, { name: 'log', target: '/log' }] });

export const volumeOn = (host: MemoryHost, name = 'data') =>
  host.platform.volumes.list('team').find((volume) => volume.name === name) ?? expect.unreachable();
const hostNamed = (mesh: MemoryMesh, name: string | undefined) =>
  mesh.hosts.find((host) => host.name === name) ?? expect.unreachable();
export const rowsIn = (host: MemoryHost, dockerName = '') =>
  Number(host.engine.volumes.get(dockerName)?.files.get('rows') ?? 0);

/** Returns the rows in the finished standby of each volume, according to the records of its own host. */
export const standbyRows = (host: MemoryHost): number[] =>
  ['data', 'log'].flatMap((name) =>
    finishedStandbys(catalogViewOf(host.services.catalog), 'team', name)
      .filter(({ hostId }) => hostId === host.id)
      .map(({ dockerName }) => rowsIn(host, dockerName)),
  );

export const eventsOn = ({ services: { catalog } }: MemoryHost, kind: string): string[] =>
  eventKinds
    .flatMap((records) => catalog.list(records.prefix()))
    .flatMap(({ value }) => (value.kind === kind ? value.message : []));

/** Lets each running container of `db` add a row to both of its volumes every 100 ms. */
function writeRows(mesh: MemoryMesh): () => void {
  return mesh.clock.every(100, () => {
    for (const { engine } of mesh.hosts)
      for (const { state, volumes = {} } of engine.containers)
        for (const name of state === 'running' ? Object.values(volumes) : []) {
          const files = engine.volumes.get(name)?.files;
          files?.set('rows', String(Number(files.get('rows') ?? 0) + 1));
        }
  });
}

export const hasStandby = (mesh: MemoryMesh, via: MemoryHost, except?: MemoryHost, deadlineMs = 60_000) =>
  mesh.until(
    'a current standby',
    () => {
      const { standby } = volumeOn(via);
      return standby?.state === 'current' && standby.hostName !== except?.name;
    },
    deadlineMs,
  );

/** Deploys `db` with two volumes, starts writing, and waits for the first standby. */
export async function withStandby(mesh: MemoryMesh, autoFailover = false, delay: object = { failoverDelayMs: 30_000 }) {
  await deployed(mesh, 1, deployDb);
  const stopWriting = writeRows(mesh);
  const source = onlyReplica(mesh).host;
  // Staging takes long enough for a row to be written meanwhile, so each update needs a pause.
  for (const { volumeFiles } of mesh.hosts) volumeFiles.cloneMs = { live: 200, final: 200 };
  await mesh.run(1, { kind: 'volume.update', ...onData, standbyIntervalMs: INTERVAL_MS, autoFailover, ...delay });
  await hasStandby(mesh, source);
  const standby = hostNamed(mesh, volumeOn(source).standby?.hostName);
  return { source, standby, third: otherThan(mesh, source, ...(mesh.hosts.length > 2 ? [standby] : [])), stopWriting };
}

export function cutPower(mesh: MemoryMesh, host: MemoryHost): void {
  powerOff(mesh, host);
  host.dataplane.isDown = true;
}

export async function boot(mesh: MemoryMesh, host: MemoryHost): Promise<void> {
  host.engine.recover();
  host.dataplane.isDown = false;
  await mesh.restart(host.number);
}

export function isolate(mesh: MemoryMesh, ...hosts: readonly MemoryHost[]): void {
  const numbersOf = (list: readonly MemoryHost[]) => list.map(({ number }) => number);
  mesh.partition(numbersOf(hosts), numbersOf(mesh.hosts.filter((host) => !hosts.includes(host))));
}

/** Lists the hosts of the containers of `db` to which a host's rules or names can lead. */
export function routedBy({ dataplane: { state } }: MemoryHost): string[] {
  const lost = state?.peers.flatMap(({ hostId, isLost }) => (isLost ? hostId : [])) ?? [];
  return (state?.containers ?? []).flatMap(({ app, phase, hostId }) =>
    app === 'db' && phase === undefined && !lost.includes(hostId) ? hostId : [],
  );
}
