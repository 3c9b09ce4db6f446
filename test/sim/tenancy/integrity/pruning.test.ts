import { expect, it } from 'vitest';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, MiB, onMesh } from '../../framework/agent-scenario.ts';
import { alertsOn } from '../../health/notifications/alert-scenario.ts';
import { push, testImage } from '../../images/registry/image-scenario.ts';

const web = { stack: 'team', app: 'web' };
const versionsOf = (mesh: MemoryMesh) => mesh.host(1).platform.versions('team', 'web');
const numbersOf = (mesh: MemoryMesh) => versionsOf(mesh).map(({ number }) => number);
const specOf = (number: number) => ({ image: 'test:1', files: [{ path: '/number', content: String(number) }] });

it('keeps the newest versions, the deployed one and its rollback target, and counts past 1,000', { tags: 'long' }, () =>
  onMesh({ hosts: 1 }, async (mesh) => {
    for (const number of [1, 2, 3]) await deployed(mesh, 1, deployOf('web', 1, specOf(number)));
    const firstFile = versionsOf(mesh)[0]?.spec.files?.[0]?.sha256 ?? expect.unreachable();
    for (let number = 4; number <= 1_001; number++) {
      await mesh.run(1, { kind: 'version.create', ...web, spec: specOf(number) });
      await mesh.advance(20);
    }
    await mesh.until('52 versions', () => numbersOf(mesh).length === 52);
    expect(mesh.host(1).platform.file('team', 'web', firstFile)).toBeUndefined();
    await mesh.run(1, { kind: 'app.put', ...web, keepVersions: 1 });
    await mesh.until('3 versions', () => numbersOf(mesh).join() === '2,3,1001');
    await deployed(mesh, 1, { kind: 'app.deploy', ...web, cluster: 'default', version: 1_001 });
  }),
);

it('deletes a version only if it is not in use, and rolls back past it', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    for (const number of [1, 2, 3]) await deployed(mesh, 1, deployOf('web', 1, specOf(number)));
    const remove = (version: number) => mesh.run(1, { kind: 'version.delete', ...web, version });
    for (const version of [2, 3]) await expect(remove(version)).rejects.toMatchObject({ code: 'conflict' });
    await mesh.advance(61_000);
    await remove(2);
    await expect(remove(2)).rejects.toMatchObject({ code: 'not-found' });
    await deployed(mesh, 1, { kind: 'app.rollback', ...web, cluster: 'default' });
    expect(numbersOf(mesh)).toEqual([1, 3]);
  }));

it('reports an image that was deleted by force, and does not restore it', () =>
  onMesh({ hosts: 2 }, async (mesh) => {
    const image = testImage('one', MiB);
    await push(mesh, 1, image, 'team/app', '1');
    const resolvedImage = `team/app@${image.digest}`;
    await deployed(mesh, 1, { ...deployOf('web', 0, { image: 'team/app:1' }), resolvedImage });
    await mesh.run(1, { kind: 'image.delete', repository: 'team/app', digest: image.digest, force: true });
    await mesh.advance(5_000);
    expect(mesh.host(2).platform.danglingReferences()).toEqual([{ ...web, kind: 'image', name: resolvedImage }]);
    expect(alertsOn(mesh.host(2))).toMatchObject([{ kind: 'app.missing-reference', app: 'web' }]);
  }));
