import { expect, it, vi } from 'vitest';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, onMesh } from '../../framework/agent-scenario.ts';
import { onShop, url } from './git-scenario.ts';
import { scenario, stackOn } from './stack-scenario.ts';

const toBin = { kind: 'stack.delete', stack: 'shop', toBin: true } as const;
const undelete = { kind: 'stack.undelete', stack: 'shop' } as const;
const withData = { web: 'volumes: ["one:/data"]' };
const BIN_MS = 60_000;

const statusOf = (mesh: MemoryMesh, host = 1) => mesh.host(host).platform.stacks.get('shop')?.item.status;
const containersOf = (mesh: MemoryMesh) => mesh.hosts.flatMap(({ engine }) => engine.containers);
const volumesOf = (mesh: MemoryMesh) => mesh.host(1).platform.volumes.list('shop');
/** Seven days of gossip would take too long. */
const shortenBin = () => vi.spyOn(limits, 'stackBinMs', 'get').mockReturnValue(BIN_MS);

it(
  'stops and starts in dependency order, and runs no job, release command or missed tick',
  scenario(async (stack, mesh) => {
    const { platform } = mesh.host(1);
    await stack.up({ db: '', web: 'depends_on: [db]' });
    const spec = { image: 'test:1', command: ['true'] };
    const job = { kind: 'app.deploy', stack: 'shop', cluster: 'default', spec } as const;
    await deployed(mesh, 1, { ...job, app: 'task', mode: 'job' });
    await deployed(mesh, 1, { ...job, app: 'tick', mode: 'cron', schedule: '* * * * *' });
    const states = new Set<string>();
    const follow = async (id: string) => {
      await mesh.until('the end', () => {
        const apps = platform.containers({ stack: 'shop' }).map(({ app }) => app);
        states.add(`${apps.filter((app) => app === 'db' || app === 'web').sort()}`);
        return platform.operation(id)?.state === 'succeeded';
      });
    };
    await follow(await begin(mesh, 1, toBin));
    const runs = platform.runs({ stack: 'shop' }).length;
    await mesh.advance(130_000);
    expect(containersOf(mesh)).toEqual([]);
    await follow(await begin(mesh, 1, undelete));
    expect(states.has('web')).toBe(false);
    expect([statusOf(mesh), platform.runs({ stack: 'shop' }).length]).toEqual(['deployed', runs]);
    await mesh.until('a tick', () => platform.runs({ stack: 'shop' }).length > runs, 70_000);
  }),
);

it(
  'supersedes a deploy, and the stack can be deployed again after its undelete',
  scenario(async (stack, mesh) => {
    const { platform } = mesh.host(1);
    await stack.up({ web: '' });
    const id = await begin(mesh, 1, await stack.commandOf({ web: 'image: "other:1"' }));
    await mesh.until('a rollout', () => platform.app('shop', 'web')?.item.deployments[0]?.rollout !== undefined);
    await deployed(mesh, 1, toBin);
    expect([platform.operation(id)?.state, containersOf(mesh)]).toEqual(['superseded', []]);
    await deployed(mesh, 1, undelete);
    expect(containersOf(mesh).map(({ image }) => image)).toEqual(['test:1']);
    await stack.up({ web: 'image: "other:1"' });
    expect(statusOf(mesh)).toBe('deployed');
  }),
);

it('cancels a push, does not follow git in the bin, and deploys the head afterwards', () =>
  onShop(async (shop) => {
    await shop.connect();
    const release = shop.holdBuilds();
    const { commit } = await shop.push({ 'web/code': 'new' }, ['building']);
    expect(await shop.perform(toBin)).toBe('succeeded');
    release();
    await shop.mesh.advance(70_000);
    expect([shop.git().push?.state, shop.containers()]).toEqual(['superseded', []]);
    expect(shop.builds().map(({ state }) => state)).toContain('cancelled');
    expect(await shop.perform(undelete)).toBe('succeeded');
    await shop.reached(commit, ['succeeded']);
  }));

it('deploys what its webhook was told in the bin after an undelete, also without polling', () =>
  onShop(async (shop) => {
    await shop.connect({ url, pollIntervalMs: 0 });
    await shop.deliver();
    await shop.perform(toBin);
    const commit = shop.repository.commit({ 'web/code': 'new' });
    await shop.deliver();
    await shop.mesh.advance(20_000);
    expect(shop.builds()).toHaveLength(2);
    expect(await shop.perform(undelete)).toBe('succeeded');
    await shop.reached(commit, ['succeeded']);
  }, 1));

it.each([false, true])('expires, and deletes the volumes only if that was asked: %s', (volumes) =>
  scenario(async (stack, mesh) => {
    using _short = shortenBin();
    await stack.up(withData);
    await deployed(mesh, 1, { ...toBin, volumes });
    await mesh.advance(BIN_MS / 2);
    expect(statusOf(mesh)).toBe('in-bin');
    await mesh.until('the expiry', () => statusOf(mesh) === (volumes ? undefined : 'empty'), BIN_MS);
    expect([volumesOf(mesh).length, containersOf(mesh)]).toEqual([volumes ? 0 : 1, []]);
  })(),
);

it('does not expire while a member that may have undeleted it is cut off', () =>
  onMesh({ hosts: 3, latencyMs: 2 }, async (mesh) => {
    using _short = shortenBin();
    await stackOn(mesh).up(withData);
    await deployed(mesh, 1, { ...toBin, volumes: true });
    const alone = (mesh.stewardOf(stackRecords.key('shop')) % 3) + 1;
    mesh.partition(
      [alone],
      [1, 2, 3].filter((host) => host !== alone),
    );
    await mesh.advance(20_000);
    await mesh.run(alone, undelete);
    await mesh.advance(BIN_MS);
    mesh.heal();
    await mesh.until('it runs', () => [1, 2, 3].every((host) => statusOf(mesh, host) === 'deployed'), 120_000);
    expect(volumesOf(mesh)).toHaveLength(1);
  }));
