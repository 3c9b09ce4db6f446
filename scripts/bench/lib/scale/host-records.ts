import type { ContainerId, HostId } from '../../../../protocol/ids.ts';
import type { ContainerState, HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import { intBetween, type Rng } from '../../../../test/sim/framework/rng.ts';

const MiB = 1024 ** 2;

const text = (rng: Rng, alphabet: string, length: number): string =>
  Array.from({ length }, () => alphabet[intBetween(rng, 0, alphabet.length - 1)]).join('');
const hex = (rng: Rng, length: number): string => text(rng, '0123456789abcdef', length);
const ulid = (rng: Rng): string => text(rng, '0123456789ABCDEFGHJKMNPQRSTVWXYZ', 26);
const word = (rng: Rng): string => text(rng, 'abcdefghijklmnopqrstuvwxyz', 10);
const time = (rng: Rng): string => new Date(Date.UTC(2026, 0, 1) - rng() * 30 * 86_400_000).toISOString();

/** Creates a running container that shares no name, id or digest with any other, which is the worst case for compression. */
export function randomContainer(rng: Rng): ContainerState {
  const [stack, app, replica] = [word(rng), word(rng), intBetween(rng, 0, 9)];
  const repository = `registry.example.com/${stack}/${app}`;
  return {
    id: `ct_${ulid(rng)}` as ContainerId,
    engineId: hex(rng, 64),
    name: `${stack}-${app}-${replica}-${hex(rng, 4)}`,
    stack,
    app,
    appUid: ulid(rng),
    cluster: 'default',
    version: intBetween(rng, 1, 200),
    replica,
    specHash: hex(rng, 64),
    operationId: `op_${ulid(rng)}`,
    image: `${repository}:${hex(rng, 12)}`,
    resolvedImage: `${repository}@sha256:${hex(rng, 64)}`,
    memoryBytes: intBetween(rng, 1, 16) * 64 * MiB,
    memoryLimitBytes: intBetween(rng, 16, 32) * 64 * MiB,
    cpuMilli: intBetween(rng, 1, 8) * 100,
    ports: [{ container: 8080, host: intBetween(rng, 20_000, 30_000), protocol: 'tcp' }],
    address: `10.210.${intBetween(rng, 0, 255)}.${intBetween(rng, 2, 254)}`,
    phase: 'running',
    wanted: 'running',
    health: 'healthy',
    ready: true,
    restarts: 0,
    createdAt: time(rng),
    startedAt: time(rng),
  };
}

/** Builds the record of a host that runs these containers and has their images. */
export function hostRecordOf(hostId: HostId, containers: readonly ContainerState[]): HostRecord {
  return {
    hostId,
    name: `host-${hostId.slice(-3)}`,
    addresses: ['/ip4/192.0.2.1/tcp/7946'],
    agentVersion: '1.0.0',
    protocolVersion: 1,
    zone: 'zone-a',
    labels: { arch: 'amd64', os: 'linux', cores: '32', engine: '28.0.0' },
    engine: { state: 'ready', version: '28.0.0' },
    capacity: {
      memoryBytes: 65_536 * MiB,
      reserveBytes: 1_024 * MiB,
      unmanagedBytes: 0,
      allocatableBytes: 64_512 * MiB,
      promisedBytes: containers.reduce((sum, { memoryBytes }) => sum + memoryBytes, 0),
      heldBytes: 0,
      cpuMilli: 32_000,
      promisedCpuMilli: containers.reduce((sum, { cpuMilli }) => sum + cpuMilli, 0),
    },
    containers: containers.toSorted((a, b) => (a.id < b.id ? -1 : 1)),
    unmanaged: [],
    images: containers.flatMap(({ image, resolvedImage }) => [image, resolvedImage ?? image]).sort(),
  };
}
