import { expect, it } from 'vitest';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { Databases } from '../../data/databases/scenario.ts';
import { begin, deployed, onMesh } from '../../framework/agent-scenario.ts';
import { stackOn } from './stack-scenario.ts';

const TTL_MS = 40_000;
const withData = { web: 'volumes: ["one:/data"]' };

const statusOf = (mesh: MemoryMesh, host: number) => mesh.host(host).platform.stacks.get('shop')?.item.status;
const volumesOf = (mesh: MemoryMesh, host: number) => mesh.host(host).platform.volumes.list('shop');

/** Deploys a stack with a time to live, and returns its steward, the other hosts, and the time that it has left. */
async function deployTemporary(mesh: MemoryMesh) {
  await stackOn(mesh).up(withData, { ttlMs: TTL_MS });
  const steward = mesh.stewardOf(stackRecords.key('shop'));
  const others = mesh.hosts.map((_, index) => index + 1).filter((host) => host !== steward);
  const expiresAtMs = Date.parse(mesh.host(1).platform.stacks.get('shop')?.item.expiresAt ?? '');
  return { steward, others, leftMs: () => expiresAtMs - mesh.clock.nowMs() };
}

it.each([
  { hosts: 2, cutBeforeMs: 30_000 },
  { hosts: 3, cutBeforeMs: 1_000 },
])('keeps a stack whose time to live a cut-off host has cancelled: %o', ({ hosts, cutBeforeMs }) =>
  onMesh({ hosts, latencyMs: 2 }, async (mesh) => {
    const { steward, others, leftMs } = await deployTemporary(mesh);
    const [alone = 0, ...rest] = others;
    const cancel = await stackOn(mesh).commandOf(withData, { ttlMs: 0 });
    await mesh.advance(leftMs() - cutBeforeMs);
    mesh.partition([alone], [steward, ...rest]);
    await mesh.advance(20_000);
    await begin(mesh, alone, cancel);
    await mesh.advance(20_000);
    expect(statusOf(mesh, steward)).not.toBeOneOf([undefined, 'removing', 'empty']);

    mesh.heal();
    const isPermanent = (host: number) => mesh.host(host).platform.stacks.get('shop')?.item.expiresAt === undefined;
    const isKept = (host: number) => isPermanent(host) && statusOf(mesh, host) === 'deployed';
    await mesh.until('all hosts agree', () => [steward, ...others].every(isKept), 120_000);
    expect(volumesOf(mesh, steward)).toHaveLength(1);
  }),
);

it('does not bring a cancelled time to live back with a later deploy that says nothing about it', () =>
  onMesh({ hosts: 2, latencyMs: 2 }, async (mesh) => {
    const { leftMs } = await deployTemporary(mesh);
    const cancel = await stackOn(mesh).commandOf(withData, { ttlMs: 0 });
    const deploy = await stackOn(mesh).commandOf({ ...withData, cache: '' });
    mesh.partition([1], [2]);
    await mesh.advance(20_000);
    await begin(mesh, 1, cancel);
    await mesh.advance(5_000);
    await begin(mesh, 2, deploy);
    mesh.heal();
    await mesh.advance(leftMs() + 20_000);
    expect(volumesOf(mesh, 1)).toHaveLength(1);
    expect(mesh.host(2).platform.stacks.get('shop')?.item).not.toHaveProperty('expiresAt');
  }));

it('reports an expiry that has waited for a day, and expires when the absent host is removed', () =>
  onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    await stackOn(mesh).up(
      { web: `${withData.web}, deploy: { placement: { constraints: [node.hostname == h1] } }` },
      { ttlMs: TTL_MS },
    );
    const problems = () =>
      mesh
        .host(1)
        .platform.problems.find()
        .filter(({ kind }) => kind === 'stack.expiry-waiting');
    mesh.kill(3);
    await mesh.advance(TTL_MS + 10_000);
    expect([volumesOf(mesh, 1).length, problems()]).toEqual([1, []]);

    mesh.clock.sleep(24 * 3_600_000);
    await mesh.until('a problem', () => problems().length > 0);
    expect(problems()).toMatchObject([
      {
        subject: 'shop',
        lastResort: { action: { operation: 'removeHost', params: { host: 'h3' } } },
        message: { params: { hosts: ['h3'] } },
      },
    ]);

    await mesh.run(1, { kind: 'host.remove', hostId: mesh.host(3).id, force: true });
    await mesh.until('the expiry', () => volumesOf(mesh, 1).length === 0);
    expect(problems()).toEqual([]);
  }));

it('keeps a database that is older than the time to live, also if that ends in the bin', () =>
  onMesh({ hosts: 1, localImages: ['postgres:17'] }, async (mesh) => {
    const { platform } = mesh.host(1);
    await new Databases(mesh).create({ version: '17' });
    const older = platform.volumes.list('team').map(({ name }) => name);
    await stackOn(mesh, 'team').up(withData, { ttlMs: TTL_MS });
    await deployed(mesh, 1, { kind: 'stack.delete', stack: 'team', toBin: true });
    await mesh.until('the expiry', () => [undefined, 'empty'].includes(platform.stacks.get('team')?.item.status));
    expect([older.length, platform.volumes.list('team').map(({ name }) => name)]).toEqual([1, older]);
  }));
