import { expect, it, vi } from 'vitest';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { replicatedTagRecords, replicationRecords } from '../../../../agent/images/registry/records.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { onMesh } from '../../framework/agent-scenario.ts';
import { asAdmin, descriptorOf, MANIFEST_TYPE, namedBy, push, testImage } from './image-scenario.ts';

const url = 'https://target.test';
const login = { username: 'ann', password: 'hunter2' };
const { signal } = asAdmin;

async function setTarget(mesh: MemoryMesh, password = login.password, actor: Actor = asAdmin.actor) {
  const request = { url, targetRepository: 'copy', username: 'ann', password };
  const command = await mesh.settle(mesh.host(1).platform.replications.prepare('red/app', request, actor, signal));
  await mesh.run(1, command, { actor });
}

const shown = (mesh: MemoryMesh) => mesh.host(1).platform.replications.list(() => true)[0];
const copied = (mesh: MemoryMesh, count: number) =>
  mesh.until(`${count} copied tags`, () => shown(mesh)?.copiedTags === count, 600_000);
const atTarget = (mesh: MemoryMesh, reference: string) =>
  mesh.settle(mesh.upstream.resolve({ url, login }, 'copy', reference, signal));

it('copies existing and new tags, indexes and later signatures with their digests', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    mesh.upstream.requireLogin(url, login);
    const [amd, arm] = [testImage('amd', 1_000), testImage('arm', 1_000)];
    await push(mesh, 1, amd, 'red/app', '1');
    await expect(setTarget(mesh, 'wrong')).rejects.toThrow(/does not accept pushes.*401/);
    await setTarget(mesh);
    await copied(mesh, 1);
    expect(
      JSON.stringify([shown(mesh), mesh.host(1).services.catalog.list(replicationRecords.prefix())]),
    ).not.toContain('hunter2');
    await push(mesh, 2, arm, 'red/app', 'arm');
    const manifests = [amd, arm].map(({ manifest }) => descriptorOf(manifest, MANIFEST_TYPE));
    const index = namedBy('application/vnd.oci.image.index.v1+json', { manifests }, amd);
    await push(mesh, 2, index, 'red/app', '1');
    await mesh.run(1, { kind: 'image.untag', repository: 'red/app', tag: 'arm' });
    await mesh.advance(5_000);
    expect(await atTarget(mesh, '1')).toBe(index.digest);
    const content = {
      config: descriptorOf(amd.config),
      layers: [],
      subject: descriptorOf(index.manifest, index.mediaType),
    };
    const { manifest: bytes, digest, mediaType } = namedBy(MANIFEST_TYPE, content, amd);
    await mesh.settle(
      mesh
        .host(1)
        .services.registry.putManifest({ repository: 'red/app', tag: undefined, digest, mediaType, bytes }, asAdmin),
    );
    await mesh.advance(5_000);
    expect(await atTarget(mesh, digest)).toBe(digest);
    await mesh.run(1, { kind: 'repository.delete', repository: 'red/app' });
    await mesh.until(
      'no records',
      () => mesh.host(1).services.catalog.keys(replicatedTagRecords.prefix()).length === 0,
    );
    expect(shown(mesh)).toBeUndefined();
  }));

it('shows failures, backs off while the target is down, and is not blocked by a refused tag', () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    await push(mesh, 1, testImage('1', 1_000), 'red/app', '1');
    await setTarget(mesh);
    await copied(mesh, 1);
    mesh.upstream.setDown(url, true);
    mesh.upstream.refusedTags.add('3');
    for (const tag of ['2', '3']) await push(mesh, 1, testImage(tag, 1_000), 'red/app', tag);
    const before = mesh.upstream.requests.length;
    await mesh.advance(300_000);
    expect(mesh.upstream.requests.length - before).toBeLessThan(10);
    expect(shown(mesh)).toMatchObject({ state: 'failing', pendingTags: 2 });
    mesh.upstream.setDown(url, false);
    await copied(mesh, 2);
    await mesh.advance(1_000);
    expect(shown(mesh)?.failures).toMatchObject([{ tag: '3', detail: expect.stringContaining('HTTP 400') }]);
    mesh.upstream.refusedTags.clear();
    await copied(mesh, 3);
    expect(shown(mesh)).toMatchObject({ state: 'synced', failures: [] });
  }));

it("treats a team's target as untrusted, and stops when the repository gets another owner", () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    for (const team of ['red', 'blue']) await mesh.run(1, { kind: 'team.put', team });
    await push(mesh, 1, testImage('1', 1_000), 'red/app', '1');
    const stored = vi.spyOn(mesh.upstream, 'addManifest');
    await setTarget(mesh, login.password, { id: 'ann', role: 'member', teams: [{ team: 'red', role: 'admin' }] });
    await copied(mesh, 1);
    expect(mesh.upstream.requests.every(({ isUntrusted }) => isUntrusted)).toBe(true);
    await mesh.run(1, { kind: 'owner.set', type: 'namespace', name: 'red', team: 'blue', from: 'red' });
    await push(mesh, 1, testImage('2', 1_000), 'red/app', '2');
    await mesh.advance(30_000);
    expect(stored).toHaveBeenCalledTimes(1);
    expect(shown(mesh)?.failures).toMatchObject([{ codedDetail: { code: 'storage.owner-changed' } }]);
  }));
