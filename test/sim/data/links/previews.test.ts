import { describe, expect, it } from 'vitest';
import { databaseImages } from '../../../framework/linked-containers.ts';
import { asAdmin } from '../../fleet/whatif/scenario.ts';
import { push as pushImage, testImage } from '../../images/registry/image-scenario.ts';
import { composeOf, withPreviews } from '../previews/preview-scenario.ts';
import { linksOn } from './link-scenario.ts';

const preview = 'shop-pr-1';
const files = { 'compose.yaml': composeOf('x-shoal: { releaseCommand: "echo migrated" }') };

describe.each([{ team: 'red' }, {}])('a preview of a linked stack of %j', (options) => {
  it("gets its own databases before its release command, cannot reach the source's, and takes its own along", () =>
    withPreviews(options, async ({ mesh, repository, push, shows, edit, removed }) => {
      const db = linksOn(mesh);
      if ('team' in options)
        await mesh.run(1, { kind: 'owner.set', type: 'stack', name: 'team', team: 'red', from: null });
      for (const tag of ['17', '8']) await pushImage(mesh, 1, testImage(tag, 10), 'shop/server', tag);
      const live = [
        await db.create('shop/db', { image: 'shop/server:17' }),
        await db.create('team/web', { engine: 'redis', image: 'shop/server:8' }),
      ];
      await db.link('shop/db', 'shop');
      await db.link('team/web', 'shop/web');
      await shows(push(1, files), 'succeeded');
      const own = db.platform().databases.list(preview);
      expect(own).toMatchObject([
        { name: 'db', engine: 'postgres', version: '17', image: 'shop/server:17', volume: 'db-data-1' },
        { engine: 'redis', image: 'shop/server:8' },
      ]);
      const urls = await Array.fromAsync(own, ({ name }) => db.urlOf(`${preview}/${name}`));
      const first = db.created.find(({ app }) => app === `${preview}/web-release-command`);
      expect(first).toMatchObject({ areDatabasesReady: true, env: { DATABASE_URL: urls[0], REDIS_URL: urls[1] } });
      const given = JSON.stringify(db.created.filter(({ app }) => app.startsWith(preview)));
      for (const url of live) expect(given).not.toContain(new URL(url).password);
      const reached = [`${preview}/db`, `${preview}/${own[1]?.name}`, 'shop/db', 'team/web'].map((to) =>
        db.canReach(`${preview}/web`, to),
      );
      expect(reached).toEqual([true, true, false, false]);
      await expect(db.link('shop/db', preview, { env: 'LIVE' })).rejects.toThrow('A preview shares no database');

      const { losses } = await mesh.settle(db.platform().whatIf({}, asAdmin));
      const severitiesOf = (stack: string) =>
        losses.flatMap(({ findings }) => findings.flatMap((each) => (each.stack === stack ? each.severity : [])));
      expect(severitiesOf('shop')).toContain('critical');
      expect(new Set(severitiesOf(preview))).toEqual(new Set(['warning']));

      const server = db.running(`${preview}/db`);
      await shows(push(1), 'succeeded');
      await shows(repository.commit({ 'web/page': 'new' }), 'succeeded');
      expect([db.envOf('shop/web').DATABASE_URL, db.envOf(`${preview}/web`).DATABASE_URL]).toEqual([live[0], urls[0]]);
      expect(db.running(`${preview}/db`)).toEqual(server);
      const hostile = await shows(
        repository.commit({ 'compose.yaml': 'services: { db: { image: "shop/server:17" } }' }),
        'failed',
      );
      expect(hostile.description).toContain('belongs to the database');

      await db.unlink('team/web', 'shop/web');
      await mesh.until('the preview to follow', () => db.envOf(`${preview}/web`).REDIS_URL === undefined);
      edit(1, { isOpen: false });
      await removed();
      expect(
        db
          .platform()
          .databases.list()
          .map(({ health }) => health),
      ).toEqual(['healthy', 'healthy']);
      expect(await db.urlOf('shop/db')).toBe(live[0]);
    }));
});

it('deploys no preview while its database does not start, says so, and tries again with the next commit', () =>
  withPreviews({ hosts: 1, localImages: databaseImages }, async ({ mesh, push, shows }) => {
    const db = linksOn(mesh);
    await db.create('shop/db');
    await db.link('shop/db', 'shop');
    db.settings.isDatabaseBroken = true;
    expect((await shows(push(1, files), 'failed')).description).toContain(
      `${preview}/db of this preview did not start`,
    );
    const attempts = db.created.length;
    await mesh.advance(40_000);
    expect(db.created).toHaveLength(attempts);
    expect(db.created.filter(({ app }) => app.startsWith(`${preview}/web`))).toEqual([]);
    db.settings.isDatabaseBroken = false;
    await shows(push(1), 'succeeded');
  }));
