import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { Command, CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Move } from '../../../protocol/schemas/foundation/operation.ts';
import type { DeploymentPlan } from '../../../protocol/schemas/workloads/plan.ts';
import type { VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import { MemoryMesh, type MemoryMeshOptions } from '../../framework/memory-mesh.ts';
import { seedCount } from './seeds.ts';

export const MiB = 1024 ** 2;
const spec: VersionSpec = { image: 'test:1', memoryBytes: 64 * MiB };

/** Returns the seeds of a scenario. `SIM_SEED=n` runs only seed n, and `SIM_SEEDS=n` runs n seeds. */
export function seeds(count: number): number[] {
  const { SIM_SEED, SIM_SEEDS } = process.env;
  if (SIM_SEED !== undefined) return [Number(SIM_SEED)];
  return Array.from({ length: Number(SIM_SEEDS ?? seedCount(count)) }, (_, index) => index + 1);
}

/** Runs a scenario on a new mesh that has the stack `team`, and always stops the mesh afterwards. */
export async function onMesh(options: MemoryMeshOptions, play: (mesh: MemoryMesh) => Promise<void>): Promise<void> {
  const mesh = await MemoryMesh.start(options);
  try {
    await mesh.run(1, { kind: 'stack.put', stack: 'team' });
    await mesh.advance(500);
    await play(mesh);
  } finally {
    mesh.stop();
  }
}

/** Builds a deploy command for an app in the stack `team`. The default image is already on every engine. */
export const deployOf = (
  app: string,
  replicas: number,
  change: Partial<VersionSpec> = {},
): CommandOf<'app.deploy'> => ({
  kind: 'app.deploy',
  stack: 'team',
  app,
  cluster: 'default',
  replicas,
  spec: { ...spec, ...change },
});

export const scaleOf = (app: string, replicas: number): Command => ({
  kind: 'app.scale',
  stack: 'team',
  app,
  cluster: 'default',
  replicas,
});

/** Starts an operation through a host and returns its id. */
export async function begin(mesh: MemoryMesh, via: number, command: Command): Promise<string> {
  const { operationId } = await mesh.run(via, command);
  if (operationId === undefined) throw new Error(`${command.kind} began no operation`);
  return operationId;
}

/** Deploys and waits for the operation to succeed. @throws Error if it fails */
export async function deployed(mesh: MemoryMesh, via: number, command: Command): Promise<void> {
  const operation = await mesh.finished(via, await begin(mesh, via, command));
  if (operation.state !== 'succeeded')
    throw new Error(`${command.kind} ${operation.state}: ${operation.problem?.detail}`);
}

/** Returns the dry run of a deploy. */
export const planOf = (mesh: MemoryMesh, via: number, command: CommandOf<'app.deploy'>): Promise<DeploymentPlan> => {
  const context = { actor: { id: 'admin', role: 'admin' as const }, signal: new AbortController().signal };
  return mesh.settle(mesh.host(via).platform.plan(command, context));
};

/** Lists the app's running containers directly from the engines, as sorted `replica@host vVERSION` strings. */
export function onEngines(mesh: MemoryMesh, app: string, hosts = mesh.hosts): string[] {
  return hosts
    .flatMap(({ engine, name }) =>
      engine.containers
        .filter(({ labels, state }) => labels[labelKeys.app] === app && state === 'running')
        .map(({ labels }) => `${labels[labelKeys.replica]}@${name} v${labels[labelKeys.version]}`),
    )
    .sort();
}

/** Lists the replica numbers of the app's running containers, sorted. A repeated number is a duplicate replica. */
export const replicasOn = (mesh: MemoryMesh, app: string, hosts = mesh.hosts): number[] =>
  onEngines(mesh, app, hosts)
    .map((line) => Number(line.split('@')[0]))
    .sort((a, b) => a - b);

/** Waits until the engines run exactly `count` replicas of an app, without duplicates. */
export const settledAt = (mesh: MemoryMesh, app: string, count: number, hosts = mesh.hosts, deadlineMs = 60_000) =>
  mesh.until(
    `${count} replicas of ${app}; there are ${onEngines(mesh, app, hosts).join(', ')}`,
    () => {
      const replicas = replicasOn(mesh, app, hosts);
      return replicas.length === count && new Set(replicas).size === count;
    },
    deadlineMs,
  );

/** Lists the moves that a drain of the host needs, as h1 sees them. */
export function movesOff(mesh: MemoryMesh, hostId: HostId): Move[] {
  return mesh
    .host(1)
    .platform.containers({ host: hostId })
    .map((c) => ({ containerId: c.id, stack: c.stack, app: c.app, cluster: c.cluster, replica: c.replica, hostId }));
}

export const drain = (mesh: MemoryMesh, via: number, number: number, deadlineMs?: number) => {
  const { id: hostId } = mesh.host(number);
  const deadline = deadlineMs === undefined ? {} : { deadlineMs };
  return begin(mesh, via, { kind: 'host.drain', hostId, moves: movesOff(mesh, hostId), ...deadline });
};

/** Removes a stack's source, and returns why the stack still exists, if it does. */
export async function keptBy(mesh: MemoryMesh, via: number, stack: string): Promise<string | undefined> {
  const operation = await mesh.finished(via, await begin(mesh, via, { kind: 'stack.delete', stack, others: 'keep' }));
  if (operation.problem !== undefined) throw new Error(operation.problem.detail);
  return operation.warnings?.[0]?.detail;
}
