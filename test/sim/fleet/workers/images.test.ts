import { afterAll, beforeAll, expect, it } from 'vitest';
import { locateCall, readStream } from '../../../../agent/images/blobs/blob-calls.ts';
import { manifestCall } from '../../../../agent/images/registry/worker-pulls.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import { upstreams } from '../../../../protocol/schemas/images/upstream.ts';
import { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { putCommand } from '../../../framework/put-command.ts';
import { deployed, deployOf, MiB } from '../../framework/agent-scenario.ts';
import {
  asAdmin,
  blobsOf,
  descriptorOf,
  holdersOf,
  MANIFEST_TYPE,
  namedBy,
  pulling,
  push,
  putUpstream,
  replicaCountOf,
  sha256,
  testImage,
} from '../../images/registry/image-scenario.ts';

const W = 3;
const UPSTREAM = 'registry.test/side';
const app = testImage('app', 1_000, 4 * MiB);
const other = testImage('other', 1_000);
const side = testImage('side', 600_000);
const index = namedBy(
  'application/vnd.oci.image.index.v1+json',
  { manifests: [{ ...descriptorOf(side.manifest, MANIFEST_TYPE), platform: { os: 'linux', architecture: 'amd64' } }] },
  side,
);
let mesh: MemoryMesh;

beforeAll(async () => {
  const registry = [`team/app@${app.digest}`, `${UPSTREAM}@${index.digest}`].map((name) => `127.0.0.1:5000/${name}`);
  mesh = await MemoryMesh.start({ hosts: 3, workers: [W], latencyMs: 1, registry });
  await mesh.run(1, { kind: 'stack.put', stack: 'team' });
  await push(mesh, 1, app, 'team/app', 'v1');
  await push(mesh, 1, other, 'team/app', 'other');
  putUpstream(mesh, side, 'side', 'amd64');
  putUpstream(mesh, index, 'side', 'v1');
  mesh.upstream.requireLogin('https://registry.test', { username: 'bot', password: 'marker' });
  const { images } = mesh.host(1).platform;
  const login = { username: 'bot', password: 'marker' };
  await mesh.run(1, putCommand(mesh.host(1).platform, upstreams, { name: 'registry.test' }, login));
  await mesh.settle(images.resolve(`${UPSTREAM}:v1`, asAdmin));
  await deployed(mesh, 1, {
    ...deployOf('web', 1, {
      image: 'team/app:v1',
      allowWorkers: true,
      networkMode: 'none',
      constraints: [{ label: 'host', op: '==', values: [`h${W}`] }],
      sidecars: [{ name: 'side', image: `${UPSTREAM}:v1` }],
    }),
    resolvedImage: `team/app@${app.digest}`,
    extraImages: { side: `${UPSTREAM}@${index.digest}` },
  });
});
afterAll(() => mesh.stop());

const read = (digest: Digest, request: object = {}) =>
  mesh.settle(mesh.host(W).services.calls.open(mesh.host(1).id, readStream, { digest, firstPiece: 0, ...request }));

it("pulls one platform of a sidecar's upstream image, without the upstream's login", async () => {
  await mesh.settle(pulling(mesh.host(W), UPSTREAM, index.digest).catch(() => undefined));
  await mesh.settle(pulling(mesh.host(W), UPSTREAM, side.digest));
  expect(holdersOf(mesh, side)).toContain(W);
  expect(await mesh.host(W).disk.text()).not.toMatch(/upstreams\/|marker/);
});

it('resumes a layer from another uplink, and never counts as its holder', async () => {
  const worker = mesh.host(W);
  const layer = sha256(app.layers[1] ?? new Uint8Array());
  const uplink = mesh.hosts.find(({ id }) => id === worker.services.view.stewardOf('any'))?.number ?? 0;
  const pulled = pulling(worker, 'team/app', app.digest);
  const readPiece = mesh.host(uplink).layers.readPiece.bind(mesh.host(uplink).layers);
  mesh.host(uplink).layers.readPiece = (digest, piece) =>
    piece < 8 ? readPiece(digest, piece) : new Promise(() => {});
  await mesh.until('half of the layer', () => worker.layers.stat(layer)?.heldBytes === 2 * MiB);
  const asked: number[] = [];
  const next = mesh.host(3 - uplink).layers;
  const readNext = next.readPiece.bind(next);
  next.readPiece = (digest, piece) => {
    if (digest === layer) asked.push(piece);
    return readNext(digest, piece);
  };
  mesh.kill(uplink);
  await mesh.settle(pulled);
  expect(asked).toEqual([8, 9, 10, 11, 12, 13, 14, 15]);
  mesh.host(uplink).layers.readPiece = readPiece;
  await mesh.restart(uplink);
  await mesh.advance(10_000);
  const locations = await mesh.settle(mesh.host(1).platform.images.locations('team/app', app.digest));
  for (const { holders } of locations) expect(holders.map(({ hostName }) => hostName).sort()).toEqual(['h1', 'h2']);
  for (const digest of blobsOf(app)) expect(replicaCountOf(mesh, digest)).toBe(2);
});

it('is refused, and audited, when it asks for any other image or blob', async () => {
  const { calls } = mesh.host(W).services;
  const [repository, layer] = ['team/app', sha256(other.layers[0] ?? new Uint8Array())];
  const attempts = [
    () => read(layer, { repository }),
    () => read(layer, { repository: UPSTREAM }),
    () => read(layer, { repository, tickets: [`${Number.MAX_SAFE_INTEGER} ${repository}@${other.digest}`] }),
    () => read(layer),
    () => mesh.settle(calls.call(mesh.host(1).id, manifestCall, { repository, digest: other.digest, tickets: [] })),
    () => mesh.settle(calls.call(mesh.host(1).id, locateCall, { digests: [layer] })),
  ];
  for (const attempt of attempts) await expect(attempt()).rejects.toMatchObject({ code: 'forbidden' });
  await expect(mesh.settle(pulling(mesh.host(W), repository, 'other'))).rejects.toThrow('unknown');
  await mesh.advance(2_000);
  const { items } = await mesh.settle(mesh.host(1).platform.audit.search({ limit: 50 }, asAdmin.actor));
  expect(JSON.stringify(items)).toContain('images.worker-read');
});
