import { expect, it } from 'vitest';
import { withBackups } from '../../data/backups/stack-scenario.ts';
import { type Shop, services } from '../../data/forks/fork-scenario.ts';
import { boot, cutPower, INTERVAL_MS } from './scenario.ts';

const standby = { standbyIntervalMs: INTERVAL_MS, autoFailover: true, failoverDelayMs: 30_000 };
const volumeOf = (shop: Shop, fullName: string) =>
  shop
    .platform()
    .volumes.list()
    .find(({ stack, name }) => `${stack}/${name}` === fullName);
const update = (shop: Shop, stack: string, volume: string, settings: object = standby) =>
  shop.mesh.run(1, { kind: 'volume.update', stack, volume, ...settings });
const hasStandbys = (shop: Shop, ...names: string[]) =>
  shop.mesh.until('standbys', () => names.every((name) => volumeOf(shop, name)?.standby?.state === 'current'));

it('gives the standbys of a stack to its restore, but not to its fork', () =>
  withBackups({}, async (site, shop) => {
    const { mesh, stack } = shop;
    await stack.up({ ...services, cache: 'volumes: ["two:/data"]' });
    await update(shop, 'shop', 'one');
    await update(shop, 'team', 'db-data-1');
    await update(shop, 'shop', 'two', { backup: false });
    await hasStandbys(shop, 'shop/one', 'team/db-data-1');
    await site.backUp();
    await shop.fork();
    expect(volumeOf(shop, 'copy/one')).not.toHaveProperty('standby');
    await shop.succeeds({ kind: 'stack.delete', stack: 'copy', volumes: true });
    await site.removeStack();
    await site.removeDatabase();
    await mesh.until('all copies to go', () => mesh.hosts.every(({ engine }) => engine.volumes.size === 0));

    expect(await site.restore({ allowMissing: true })).toBeUndefined();
    expect(['shop/one', 'team/db-data-1', 'shop/two'].map((name) => volumeOf(shop, name))).toMatchObject([
      standby,
      standby,
      { backup: false },
    ]);
    await hasStandbys(shop, 'shop/one', 'team/db-data-1');
  }));

it('fails over a host that is lost during a restore, which its return does not finish', () =>
  withBackups({}, async (site, shop) => {
    const { mesh } = shop;
    await site.backUp();
    site.write('b');
    await update(shop, 'shop', 'one');
    await hasStandbys(shop, 'shop/one');
    const source = mesh.hosts.find(({ id }) => id === volumeOf(shop, 'shop/one')?.hostId) ?? expect.unreachable();
    shop.via = mesh.hosts.find((host) => host !== source)?.number ?? 0;
    source.restic.transferMs = 5_000;
    const id = await shop.begin(await site.command());
    await mesh.advance(2_000);
    cutPower(mesh, source);
    await mesh.until('the failover', () => volumeOf(shop, 'shop/one')?.hostId !== source.id, 60_000);
    expect(await shop.problemOf(id)).toContain('No volume was changed');
    await boot(mesh, source);
    await mesh.advance(30_000);
    await update(shop, 'shop', 'one', { standbyIntervalMs: 0 });
    await mesh.advance(5_000);
    expect(site.rows()).toEqual(['b', 'b']);
  }));
