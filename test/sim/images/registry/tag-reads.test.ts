import { expect, it } from 'vitest';
import { repositoryRecords } from '../../../../agent/images/registry/records.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { onMesh } from '../../framework/agent-scenario.ts';
import { pulling, push, putUpstream, testImage } from './image-scenario.ts';

const [older, newer] = [testImage('older', 1_000), testImage('newer', 1_000)];
const UPSTREAM = 'registry.test/team/app';
const { signal } = new AbortController();

const read = async (mesh: MemoryMesh, via: number, repository: string) =>
  (await mesh.host(via).services.registry.resolve(repository, '1', signal))?.digest;

it.each([
  { change: 'moved', repository: 'team/app', expected: newer.digest },
  { change: 'deleted', repository: 'team/app', expected: undefined },
  { change: 'moved upstream', repository: UPSTREAM, expected: newer.digest },
])('a tag that was $change does not go back when its steward returns', ({ change, repository, expected }) =>
  onMesh({ hosts: 3, latencyMs: 20 }, async (mesh) => {
    const steward = mesh.stewardOf(repositoryRecords.key(repository));
    const via = (steward % 3) + 1;
    const set = async (image: typeof older) => {
      if (repository === UPSTREAM) putUpstream(mesh, image, 'team/app', '1');
      else await push(mesh, via, image, repository, '1');
      await mesh.settle(read(mesh, via, repository));
    };
    await set(older);
    await mesh.advance(2_000);
    mesh.kill(steward);
    await mesh.advance(20_000);
    if (change === 'deleted') await mesh.run(via, { kind: 'image.untag', repository, tag: '1' });
    else await set(newer);
    mesh.upstream.setDown('https://registry.test', true);
    const reads: Promise<string | undefined>[] = [];
    const stop = mesh.clock.every(20, () => void reads.push(read(mesh, via, repository)));
    await mesh.restart(steward);
    await mesh.advance(5_000);
    stop();
    expect(new Set(await mesh.settle(Promise.all(reads)))).toEqual(new Set([expected]));
  }),
);

it('a slow upstream is waited for, and a very slow one updates a known tag in the background', () =>
  onMesh({ hosts: 3 }, async (mesh) => {
    mesh.upstream.delayMs = 15_000;
    for (const image of [older, newer]) {
      putUpstream(mesh, image, 'team/app', '1');
      expect(await mesh.settle(read(mesh, 1, UPSTREAM))).toBe(image.digest);
      await mesh.settle(pulling(mesh.host(1), UPSTREAM, image.digest));
    }
    mesh.upstream.delayMs = 40_000;
    putUpstream(mesh, older, 'team/app', '1');
    expect(await mesh.settle(read(mesh, 1, UPSTREAM))).toBe(newer.digest);
    await mesh.advance(25_000);
    expect(await mesh.settle(read(mesh, 1, UPSTREAM))).toBe(older.digest);
  }));
