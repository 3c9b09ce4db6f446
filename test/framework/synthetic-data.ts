import { ulid } from '../../protocol/ids.ts';
import type { Descriptor } from '../../protocol/schemas/images/image.ts';
import { upstreams } from '../../protocol/schemas/images/upstream.ts';
import type { LogForward } from '../../protocol/schemas/inspection/log-forward.ts';
import { digestOf, factsOf } from '../unit/images/registry/fixtures.ts';
import { putCommand } from './put-command.ts';
import type { SyntheticMesh } from './synthetic-mesh.ts';
import { addSampleNetwork } from './synthetic-network.ts';
import { addSampleStack } from './synthetic-stacks.ts';
import { addSampleVolumes } from './synthetic-volumes.ts';

const MiB = 1024 ** 2;
const GiB = 1024 * MiB;

const images = [
  { repository: 'shop/web', tags: ['1.4.0', '1.4.1', 'latest'] },
  { repository: 'shop/api', tags: ['2.0.3'] },
  { repository: 'pay/worker', tags: ['7', '8'] },
  { repository: 'docker.io/library/nginx', tags: ['1.27'] },
];

const layer = (number: number, sizeBytes: number): Descriptor => ({
  digest: digestOf(number),
  sizeBytes,
  mediaType: 'application/vnd.oci.image.layer.v1.tar+gzip',
});

/** Returns two log forwards: a healthy one, and one whose hosts are behind, dropping lines or not reporting. */
function forwardsOf(mesh: SyntheticMesh): readonly LogForward[] {
  const [silent, ...others] = mesh.allHosts.slice(0, 5);
  const hosts = others.map(({ id: hostId, name: hostName }, index): LogForward['hosts'][number] => ({
    hostId,
    hostName,
    state: 'connected',
    sentLines: 48_112 * (index + 1),
    droppedLines: 0,
    waitingBytes: 0,
    detail: '',
  }));
  const updatedAt = new Date(Date.now() - 7_200_000).toISOString();
  const changed = { createdAt: updatedAt, updatedAt, updatedBy: 'admin', isVerified: true };
  return [
    {
      name: 'shop',
      url: 'https://logs.example.com/ingest',
      stack: 'shop',
      ...changed,
      headerName: 'Authorization',
      secrets: ['headerValue'],
      hosts,
      missing: [],
    },
    {
      name: 'siem',
      url: 'syslog+tls://siem.example.com:6514',
      ...changed,
      secrets: [],
      hosts: hosts.map((host, index) =>
        index === 1
          ? { ...host, state: 'behind', waitingBytes: 3 * MiB, detail: 'connect ECONNREFUSED 10.0.4.9:6514' }
          : index === 2
            ? {
                ...host,
                state: 'dropped',
                droppedLines: 1_204,
                waitingBytes: 64 * MiB,
                detail: 'no response within 10 s',
              }
            : host,
      ),
      missing: silent === undefined ? [] : [{ hostId: silent.id, hostName: silent.name, code: 'host-unreachable' }],
    },
  ];
}

/** Adds sample data for the other screens to a synthetic mesh: images, clusters, registries, routes and planned work. */
export function addSampleData(mesh: SyntheticMesh): void {
  addSampleNetwork(mesh);
  addSampleVolumes(mesh);
  addSampleStack(mesh);
  for (const [at, { repository, tags }] of images.entries()) {
    for (const [index, tag] of tags.entries()) {
      const number = 100 * (at + 1) + index;
      const layers = [layer(1, 31 * MiB), layer(10 * (at + 1), 84 * MiB), layer(number + 50, 3 * MiB + 41 * index)];
      const manifest = factsOf(number, { layers, revision: '9f3c1e7ab2d4'.repeat(3) });
      mesh.world.do({ kind: 'image.push', repository, tag, manifest });
    }
  }
  mesh.world.do({
    kind: 'cluster.put',
    cluster: 'fast-disks',
    description: 'For databases',
    selector: [{ label: 'disk', op: '==', values: ['ssd'] }],
  });
  mesh.world.do({
    kind: 'cluster.put',
    cluster: 'south',
    selector: [
      { label: 'zone', op: 'in', values: ['zone-a', 'zone-b'] },
      { label: 'cores', op: '>=', values: ['8'] },
    ],
  });
  mesh.world.do({ kind: 'stack.put', stack: 'pay' });
  for (const { name, url } of forwardsOf(mesh)) mesh.world.do({ kind: 'log-forward.put', name, url });
  mesh.withForwardProgress = async () => forwardsOf(mesh);
  mesh.world.do({ kind: 'namespace.put', namespace: 'shop', quotaBytes: 20 * GiB });
  mesh.world.do(putCommand(mesh, upstreams, { name: 'registry.example.com' }, { username: 'ci', password: 'x' }));
  mesh.world.do({ kind: 'image-limits.put', originBytesPerS: 40 * MiB });
  mesh.world.do({ kind: 'token.create', description: 'new racks', expiresInMs: 86_400_000, maxUses: 12 });
  for (const { id: hostId, name: hostName } of mesh.allHosts.slice(0, 8)) {
    mesh.images.allUsage.push({
      hostId,
      hostName,
      usedBytes: 3 * GiB + hostName.charCodeAt(3) * 17 * MiB,
      pinnedBytes: GiB,
      quotaBytes: 20 * GiB,
      diskFreeBytes: 160 * GiB,
    });
  }
  const [first, second, third] = mesh.allHosts;
  if (first === undefined || second === undefined || third === undefined) return;
  for (const [to, doneBytes] of [[second, 21 * MiB] as const, [third, 60 * MiB] as const]) {
    mesh.images.allTransfers.push({
      hostId: to.id,
      hostName: to.name,
      digest: digestOf(10),
      sizeBytes: 84 * MiB,
      doneBytes,
      bytesPerS: 11 * MiB,
      peers: [{ hostId: first.id, hostName: first.name, doneBytes }],
      originBytes: 0,
    });
  }
  for (const { id: containerId, stack, app, cluster, replica, hostId } of mesh.allContainers.slice(0, 4)) {
    mesh.moves.push({
      containerId,
      stack,
      app,
      cluster,
      replica,
      hostId,
      why: 'two replicas share this host, one zone has none',
    });
  }
}

/** Starts a rollout that is holding after its canaries: two replicas run the new version. */
export function rollOut(mesh: SyntheticMesh, stack: string, app: string): void {
  const spec = {
    image: `127.0.0.1:5000/${stack}/${app}:2`,
    memoryBytes: 256 * MiB,
    env: { MODE: 'live', CACHE: 'on' },
  };
  const rollout = { minHealthyMs: 10_000 };
  mesh.world.do({ kind: 'app.deploy', stack, app, cluster: 'default', spec, canary: { count: 2 }, rollout });
  const found = mesh.app(stack, app)?.item;
  const [deployment] = found?.deployments ?? [];
  if (found === undefined || deployment?.rollout === undefined) return;
  const { operationId, version } = deployment;
  mesh.world.change(`apps/${stack}/${app}`, {
    deployments: [{ ...deployment, rollout: { ...deployment.rollout, open: 2, proven: 2 } }],
  });
  for (const [at, container] of mesh.allContainers.entries()) {
    if (container.stack !== stack || container.app !== app) continue;
    const image = `127.0.0.1:5000/${stack}/${app}:${version}`;
    const isNew = container.replica < 2;
    mesh.allContainers[at] = { ...container, appUid: found.uid, ...(isNew ? { version, image, operationId } : {}) };
  }
}

/** Returns the place of a named route's screen. */
export function aRoute(mesh: SyntheticMesh): string {
  const [route] = mesh.ingress.routes({ stack: 'shop' }).filter(({ host }) => host !== undefined);
  return `network/${route?.stack}/${route?.app}/${route?.id}`;
}

/** Returns the id of any operation, for the operation screen. */
export const anOperation = (mesh: SyntheticMesh): string => mesh.operations()[0]?.id ?? `op_${ulid(0, () => 0)}`;
