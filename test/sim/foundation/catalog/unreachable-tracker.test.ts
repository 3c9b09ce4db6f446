import { describe, expect, it } from 'vitest';
import { rendezvousKey } from '../../../../agent/images/blobs/core/holders.ts';
import { repositoryRecords } from '../../../../agent/images/registry/records.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { MiB, onMesh, seeds } from '../../framework/agent-scenario.ts';
import { holdersOf, pulling, push, putUpstream, sha256, testImage } from '../../images/registry/image-scenario.ts';

/** These tests show that a host gets an image even if it cannot reach a member that all other hosts can. */

const image = testImage('apart', 2 * MiB);
const layer = sha256(image.layers[0] ?? new Uint8Array());
const upstreamName = 'registry.test/library/thing';

/** Disconnects one host that lacks the image from the tracker of its layer, and returns that host. */
function cutFromTracker(mesh: MemoryMesh) {
  const tracker = mesh.stewardOf(rendezvousKey(layer));
  const lacking = mesh.hosts.find(({ number, layers }) => number !== tracker && !layers.stat(layer));
  if (lacking === undefined) throw new Error('all have it');
  mesh.partition([lacking.number], [tracker]);
  return lacking;
}

const layerRequests = (mesh: MemoryMesh) => mesh.upstream.requests.filter(({ name }) => name.endsWith(layer));

describe.each(seeds(3))('a host that cannot reach a tracker (seed %i)', (seed) => {
  it('pulls a pushed image from the hosts that have it', async () => {
    await onMesh({ hosts: 6, seed }, async (mesh) => {
      await push(mesh, 1, image, 'team/app', '1');
      await mesh.advance(2_000);
      const host = cutFromTracker(mesh);
      await mesh.settle(pulling(host, 'team/app', '1'));
      expect(holdersOf(mesh, image)).toContain(host.number);
    });
  });

  it('gets an upstream layer from other pulling hosts, and the upstream sends it once', async () => {
    await onMesh({ hosts: 5, seed }, async (mesh) => {
      putUpstream(mesh, image, 'library/thing', '1');
      cutFromTracker(mesh);
      await mesh.settle(Promise.all(mesh.hosts.map((host) => pulling(host, upstreamName, '1'))));
      expect(layerRequests(mesh)).toHaveLength(1);
    });
  });

  it('gets a layer that no other host pulls through the next tracker', async () => {
    await onMesh({ hosts: 5, seed }, async (mesh) => {
      putUpstream(mesh, image, 'library/thing', '1');
      await mesh.settle(pulling(cutFromTracker(mesh), upstreamName, '1'));
      expect(layerRequests(mesh)).toHaveLength(1);
    });
  });
});

it.each(seeds(3))(
  'a host that cannot reach the only holder of a manifest has it fetched again (seed %i)',
  async (seed) => {
    await onMesh({ hosts: 3, seed }, async (mesh) => {
      putUpstream(mesh, image, 'library/thing', '1');
      const holder = mesh.stewardOf(repositoryRecords.key(upstreamName));
      const other = holder === 1 ? 2 : 1;
      await mesh.settle(pulling(mesh.host(holder), upstreamName, '1'));
      mesh.partition([holder], [other]);
      await mesh.settle(pulling(mesh.host(other), upstreamName, '1'));
      expect(holdersOf(mesh, image)).toContain(other);
    });
  },
);
