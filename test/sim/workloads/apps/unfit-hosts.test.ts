import { describe, expect, it } from 'vitest';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { AppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, MiB, onEngines, onMesh, planOf } from '../../framework/agent-scenario.ts';
import {
  asAdmin,
  descriptorOf,
  MANIFEST_TYPE,
  namedBy,
  push,
  putUpstream,
} from '../../images/registry/image-scenario.ts';

// Placement routes around hosts that cannot run a version, and names the real cause.

const three = { hosts: 3, latencyMs: 2, registry: ['slow:1'] };
const volumes = [{ name: 'data', target: '/data' }];
const slow = { image: 'slow:1' };

const hostsOf = (mesh: MemoryMesh, app: string) => new Set(onEngines(mesh, app).map((line) => /h\d/.exec(line)?.[0]));
const refusalsOf = (mesh: MemoryMesh, id: string) =>
  (mesh.host(1).platform.operation(id) as AppOperation).decisions.flatMap(({ refusals }) => refusals);

describe('an image for another CPU', () => {
  const platforms = ['linux/arm64'];

  it('is recognized when it was pushed, and when it comes from an upstream registry', async () => {
    await onMesh(three, async (mesh) => {
      const imageFor = (architecture: string) => {
        const config = Buffer.from(JSON.stringify({ os: 'linux', architecture }));
        const content = { config: descriptorOf(config, 'application/vnd.oci.image.config.v1+json'), layers: [] };
        return namedBy(MANIFEST_TYPE, content, { config, layers: [] });
      };
      await push(mesh, 1, imageFor('arm64'), 'team/web', '1');
      putUpstream(mesh, imageFor('riscv64'), 'team/web', '1');
      const resolve = (image: string) => mesh.settle(mesh.host(2).platform.images.resolve(image, asAdmin));
      expect(await resolve('team/web:1')).toMatchObject({ platforms });
      expect(await resolve('registry.test/team/web:1')).toMatchObject({ platforms: ['linux/riscv64'] });
    });
  });

  it('is refused before the old container stops, and runs on a host that can emulate it', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('db', 1, { volumes }));
      const before = mesh.host(1).platform.containers({ app: 'db' });
      const upgrade = { ...deployOf('db', 1, { volumes, image: 'test:2' }), platforms };
      expect(await planOf(mesh, 1, upgrade)).toMatchObject({ fits: false, removals: [] });
      const { problem } = await mesh.finished(1, await begin(mesh, 1, upgrade));
      expect(problem?.detail).toContain('the image is built for linux/arm64, but the host is linux/amd64');
      expect(mesh.host(1).platform.containers({ app: 'db' })).toEqual(before);

      await mesh.run(1, { kind: 'host.set', hostId: mesh.host(3).id, labels: { emulates: 'arm64' } });
      await mesh.advance(1_000);
      await deployed(mesh, 1, { ...deployOf('web', 3), platforms });
      expect(hostsOf(mesh, 'web')).toEqual(new Set(['h3']));
    });
  });
});

describe('a host with a full disk', () => {
  it('takes only images that it has, so deploys and rollouts go to the others', async () => {
    await onMesh(three, async (mesh) => {
      mesh.host(2).machine.diskFreeBytes = 5 * MiB;
      await deployed(mesh, 1, deployOf('web', 3));
      expect(hostsOf(mesh, 'web').size).toBe(3);
      const id = await begin(mesh, 1, deployOf('web', 3, slow));
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded', failures: [] });
      expect(hostsOf(mesh, 'web')).toEqual(new Set(['h1', 'h3']));
      const detail = "Docker's disk has 5 MiB free, and pulling the image needs at least 256 MiB";
      expect(refusalsOf(mesh, id)).toContainEqual(expect.objectContaining({ rule: 'low-disk', detail }));
    });
  });

  it('is not tried again after a pull failed there, unless no other host is left', async () => {
    await onMesh(three, async (mesh) => {
      mesh.host(2).engine.pull = () => Promise.reject(new ShoalError('disk-full', verbatim('no space left on device')));
      const id = await begin(mesh, 1, deployOf('web', 3, slow));
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'succeeded', failures: [{ code: 'disk-full' }] });
      const detail = expect.stringContaining('no space left on device');
      expect(refusalsOf(mesh, id)).toContainEqual(expect.objectContaining({ rule: 'failed-before', detail }));

      const constraints = [{ label: 'host', op: '==' as const, values: ['h2'] }];
      const pinned = await mesh.finished(1, await begin(mesh, 1, deployOf('one', 1, { ...slow, constraints })));
      expect(pinned).toMatchObject({ state: 'failed', problem: { code: 'disk-full', detail } });
    });
  });
});
