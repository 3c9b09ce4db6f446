import { drainMoves } from '../../../agent/workloads/apps/core/drains.ts';
import type { ContainerState } from '../../../protocol/schemas/foundation/host.ts';
import type { CreatedToken } from '../../../protocol/schemas/foundation/join-token.ts';
import { dnsZones } from '../../../protocol/schemas/traffic/dns-zone.ts';
import type { MemoryMesh } from '../../framework/memory-mesh.ts';
import { putCommand } from '../../framework/put-command.ts';
import { begin } from './agent-scenario.ts';
import { DAY_MS } from './passing-time.ts';

/** Only ends a drain that hangs. */
const DRAIN_MS = 30 * 60_000;

/**
 * Replaces members by the steps of docs/hosts/replacing.md, and switches the old machines off. Afterwards, send commands through one of the
 * `fresh` hosts. For a slow link, start the mesh with `zones`, `zoneLatencyMs` and `linkBytesPerS`.
 *
 * @param fresh hosts that the mesh was started with as `newcomers`
 * @throws Error if a drain fails, or a removal is refused
 */
export async function replaceHosts(mesh: MemoryMesh, old: readonly number[], fresh: readonly number[]): Promise<void> {
  const [via = 0] = fresh;
  await joinHosts(mesh, old[0] ?? 0, fresh);
  for (const number of old) await mesh.run(via, { kind: 'host.set', hostId: mesh.host(number).id, cordoned: true });
  await moveNameServers(mesh, via, [...old, ...fresh]);
  await moveNameServers(mesh, via, fresh);
  for (const number of old) {
    const { problem } = await drainWithVolumes(mesh, via, number);
    if (problem) throw new Error(`the drain of h${number} failed: ${problem.detail}`);
  }
  for (const number of old) await mesh.run(via, { kind: 'host.remove', hostId: mesh.host(number).id });
  for (const number of old) {
    const { engine, dataplane } = mesh.host(number);
    mesh.kill(number);
    engine.crash();
    dataplane.isDown = true;
  }
}

/** Admits newcomers with one token, starts their agents, and waits until they are ready. */
export async function joinHosts(mesh: MemoryMesh, via: number, numbers: readonly number[]): Promise<void> {
  const { body } = await mesh.run(via, { kind: 'token.create', maxUses: numbers.length, expiresInMs: 3_600_000 });
  for (const number of numbers) {
    await mesh.settle(mesh.join(number, via, (body as CreatedToken).token));
    await mesh.settle(mesh.boot(number));
  }
  const isReady = (number: number) =>
    mesh.host(number).platform.readiness().ready &&
    numbers.every((other) => mesh.host(number).platform.host(mesh.host(other).id)?.health === 'healthy');
  await mesh.until('the new hosts are ready', () => numbers.every(isReady));
}

/** Runs `shoal host drain --move-volumes --wait`, and returns the operation. */
export async function drainWithVolumes(mesh: MemoryMesh, via: number, number: number) {
  const { platform } = mesh.host(via);
  const hostId = mesh.host(number).id;
  const isGlobal = ({ stack, app }: ContainerState) => platform.app(stack, app)?.item.mode === 'global';
  const moves = drainMoves(hostId, platform.containers({ host: hostId }), isGlobal);
  const id = await begin(mesh, via, { kind: 'host.drain', hostId, moves, moveVolumes: true, deadlineMs: DAY_MS });
  return mesh.finished(via, id, DRAIN_MS);
}

/** Makes these hosts the name servers of a zone, and creates their records in the parent zone. */
export async function setNameServers(mesh: MemoryMesh, via: number, name: string, numbers: readonly number[]) {
  const { platform } = mesh.host(via);
  const hosts = numbers.map((number) => mesh.host(number).name);
  const chosen = platform.dnsZones.chooseNameServers(name, hosts, true);
  await mesh.run(via, putCommand(platform, dnsZones, { name }, { provider: 'mesh', keepDomain: true, ...chosen }));
  const { records = [] } = platform.dnsZones.list().find((zone) => zone.name === name) ?? {};
  const others = mesh.dnsClient.records.filter((record) => !`.${record.name}`.endsWith(`.${name}`));
  mesh.dnsClient.records = [...others, ...records];
}

async function moveNameServers(mesh: MemoryMesh, via: number, numbers: readonly number[]): Promise<void> {
  for (const { name, nameServers } of mesh.host(via).platform.dnsZones.list())
    if (nameServers.length > 0) await setNameServers(mesh, via, name, numbers);
}
