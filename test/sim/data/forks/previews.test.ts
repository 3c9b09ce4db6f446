import { expect, it } from 'vitest';
import { push as pushImage, testImage } from '../../images/registry/image-scenario.ts';
import { linksOn } from '../links/link-scenario.ts';
import { composeOf, withPreviews } from '../previews/preview-scenario.ts';
import { filesOf } from './fork-scenario.ts';

const as = (role: 'developer' | 'admin') => ({
  actor: { id: 'al', role: 'member' as const, teams: [{ team: 'red', role }] },
});

it('gives new previews a copy of the data once an admin asks for it, but never those of forked repositories', () =>
  withPreviews({ team: 'red' }, async ({ mesh, push, shows, edit, removed, envOf, specOf, previews }) => {
    const db = linksOn(mesh);
    const { platform, proxy } = mesh.host(1);
    await pushImage(mesh, 1, testImage('17', 10), 'shop/server', '17');
    await db.create('shop/db', { image: 'shop/server:17' });
    await db.link('shop/db', 'shop');
    for (const app of ['shop/web', 'shop/db']) filesOf(mesh, app).set('row', 'live');
    const rowsOf = (stack: string) => ['web', 'db'].map((app) => filesOf(mesh, `${stack}/${app}`).get('row'));
    const setting = platform.previews.setCommand('shop', { copiesData: true });
    await expect(mesh.run(1, setting, as('developer'))).rejects.toThrow('Only a team admin');
    await mesh.run(1, setting, as('admin'));

    await shows(push(1), 'succeeded');
    expect([rowsOf('shop-pr-1'), envOf('shop-pr-1')?.MODE]).toEqual([['live', 'live'], 'default']);
    expect(db.canReach('shop-pr-1/web', 'shop/db')).toBe(false);
    expect(platform.stacks.list().find(({ name }) => name === 'shop-pr-1')?.fork?.limits).toEqual([
      'cron',
      'network',
      'url',
    ]);
    expect(proxy.state?.routes.find(({ host }) => host === 'shop-pr-1.apps.test')?.policies).toMatchObject([
      { teamOnly: { team: 'red' } },
    ]);
    filesOf(mesh, 'shop-pr-1/web').set('row', 'tested');
    await shows(push(1, { 'compose.yaml': composeOf('x-shoal: { allowWorkers: true }') }), 'succeeded');
    expect([rowsOf('shop-pr-1'), specOf('shop-pr-1')?.allowWorkers]).toEqual([['tested', 'live'], undefined]);

    const commit = push(2, {}, true);
    await mesh.until('the pull request', () => previews().items.length === 2);
    await mesh.run(1, { kind: 'preview.approve', stack: 'shop', number: 2, commit });
    await shows(commit, 'succeeded');
    expect(rowsOf('shop-pr-2')).toEqual([undefined, undefined]);
    expect(previews().items[0]?.detail).toContain('never gets a copy');

    db.settings.isDatabaseBroken = true;
    expect((await shows(push(3), 'failed')).description).toContain('could not be copied');
    db.settings.isDatabaseBroken = false;
    await shows(push(3), 'succeeded');
    expect(rowsOf('shop-pr-3')).toEqual(['live', 'live']);
    for (const number of [1, 2, 3]) edit(number, { isOpen: false });
    await removed();
  }));
