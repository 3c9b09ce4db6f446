import { expect, it } from 'vitest';
import { isSequential } from '../../../../protocol/schemas/foundation/operation.ts';
import { onEngines } from '../../framework/agent-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { onlyReplica } from '../volumes/scenario.ts';
import { type Shop, services, take, withShop } from './stack-scenario.ts';

const withReleaseCommand = (command: string, setting = '{ keep: 2 }') => ({
  ...services,
  web: `x-shoal: { releaseCommand: "${command}", releaseCommandSnapshot: ${setting} }`,
});
const releaseCommandRuns = ({ via }: Shop) => via.platform.runs({ stack: 'shop' });

it('takes a snapshot before each release command, and keeps the one from before the first failure', () =>
  withShop(async (shop) => {
    const { mesh, stack } = shop;
    const fresh = stackOn(mesh, 'fresh');
    await fresh.up({
      cache: 'volumes: ["one:/data"]',
      web: 'depends_on: [cache], x-shoal: { releaseCommand: "true", releaseCommandSnapshot: true }',
    });
    expect(shop.members()).toEqual([]);
    expect(JSON.stringify(await stack.plan(withReleaseCommand('true', '{ kept: 2 }')))).toContain('from 1 to 50');

    const problems: (string | undefined)[] = [];
    for (let attempt = 0; attempt < 4; attempt++) {
      problems.push(await shop.problemOf(await shop.begin(await stack.commandOf(withReleaseCommand('exit 1')))));
      await mesh.advance(500);
      shop.write('half migrated');
    }
    const ids = problems.map((problem) => /shoal stack restore shop (ss_\w+)/.exec(problem ?? '')?.[1]);
    expect(shop.list().map(({ id }) => id)).toEqual([ids[0], ids[2], ids[3]]);
    await shop.succeeds(await shop.restoreOf({}, ids[0]));
    await shop.runs('saved');

    shop.second.volumeFiles.freeBytes = 0;
    const runs = releaseCommandRuns(shop).length;
    const problem = await shop.problemOf(await shop.begin(await stack.commandOf(withReleaseCommand('true'))));
    expect(problem).toMatch(/not started, because the snapshot before it failed.*No space left/s);
    expect(problem).not.toContain('shoal stack restore');
    expect([releaseCommandRuns(shop).length, shop.list().length]).toEqual([runs, 3]);
  }));

it.for(['snapshot', 'command'] as const)(
  "waits for a busy volume, and takes one snapshot if the stack's steward restarts during the %s",
  (moment) =>
    withShop(async (shop) => {
      const { mesh, stack, second } = shop;
      const steward = mesh.host(mesh.stewardOf('stacks/shop'));
      shop.via = mesh.hosts.find((host) => host !== steward) ?? expect.unreachable();
      const deploy = await stack.commandOf(withReleaseCommand('sleep 20'));
      second.volumeFiles.passMs = 5_000;
      await shop.begin({ kind: 'volume.move', stack: 'shop', volume: 'two', toHostId: shop.first.id });
      const id = await shop.begin(deploy);
      const step = () => {
        const operation = shop.via.platform.operation(id);
        return operation && isSequential(operation)
          ? operation.steps.find(({ name }) => name === 'release-command web')
          : undefined;
      };
      await mesh.until('the wait', () => step()?.detail?.startsWith('waiting to take a snapshot') === true);
      await mesh.until(moment, () =>
        moment === 'snapshot' ? shop.list().length > 0 : onEngines(mesh, 'web-release-command').length > 0,
      );
      mesh.kill(steward.number);
      await mesh.restart(steward.number);
      expect(await shop.problemOf(id)).toBeUndefined();
      expect(shop.list()).toMatchObject([{ releaseCommandOf: 'web', revision: { number: 1 } }]);
      expect(step()?.detail).toContain(`after snapshot ${shop.list()[0]?.id}`);
      expect(releaseCommandRuns(shop)).toHaveLength(1);
    }),
);

it('keeps the last snapshot with data, and deletes the automatic ones when the stack expires', () =>
  withShop(async (shop) => {
    const { mesh, stack } = shop;
    await shop.succeeds(take);
    for (const number of [1, 2, 3, 4]) {
      if (number === 3) onlyReplica(mesh).files.clear();
      await stack.up(withReleaseCommand(`echo ${number}`, '{ keep: 1 }'), { ttlMs: 60_000 });
    }
    await mesh.advance(500);
    expect(
      shop.list().map(({ releaseCommandOf, revision, lastBefore }) => [releaseCommandOf, revision?.number, lastBefore]),
    ).toEqual([
      [undefined, 1, undefined],
      ['web', 2, 'emptied'],
      ['web', 4, undefined],
    ]);
    await mesh.until('the expiry', () => shop.via.platform.stacks.get('shop')?.item.status === 'empty', 120_000);
    await mesh.advance(500);
    expect([shop.list().length, shop.members().length]).toEqual([1, 2]);
  }));
