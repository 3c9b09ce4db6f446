import { expect, it } from 'vitest';
import { drillProblems } from '../../../../agent/data/backups/drills/core/history.ts';
import { DRILLS_STEWARD_KEY } from '../../../../agent/data/backups/drills/records.ts';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { outsidePauseRecord } from '../../../../agent/foundation/hosts/records.ts';
import { webhookChannel } from '../../../framework/put-command.ts';
import { filesOf } from '../forks/fork-scenario.ts';
import { withBackups } from './stack-scenario.ts';

it('runs on its schedule, reports a failure until the next success, and is not backed up itself', () =>
  withBackups({ hosts: 1, team: 'red' }, async (site, shop) => {
    const { mesh, db } = shop;
    const incidents: string[] = [];
    mesh.postWebhook = async (_url, body) =>
      void incidents.push(...JSON.parse(body).incidents.map(({ kind }: { kind: string }) => kind));
    await mesh.run(1, webhookChannel(shop.platform(), 'https://hooks.test/'));
    const backup = await site.backUp();
    const schedule = (expression: string) =>
      mesh.run(1, { kind: 'drill.schedule', stack: 'shop', schedule: { expression } });
    await expect(schedule('*/5 * * * *')).rejects.toThrow('one hour apart');
    await schedule(`${new Date(mesh.clock.nowMs() + 61_000).getUTCMinutes()} * * * *`);
    const later = drillProblems(
      catalogViewOf(mesh.host(1).services.catalog),
      'shop',
      mesh.clock.nowMs() + 7 * 3_600_000,
    );
    expect([site.problems(), later]).toMatchObject([[], [{ kind: 'drill.missed' }]]);
    db.settings.isDatabaseBroken = true;
    expect(await site.ended()).toMatchObject({ result: 'failed', backup });
    await mesh.advance(90_000);
    expect([site.problems(), [...new Set(incidents)].filter((kind) => kind !== 'resolved')]).toEqual([
      ['drill.failed'],
      ['drill.failed'],
    ]);

    db.settings.isDatabaseBroken = false;
    await site.start();
    const { copy } = site.latest();
    await mesh.until(
      'the data of the copy',
      () =>
        db.created.some(({ app }) => app.startsWith(copy)) &&
        shop.platform().databases.list(copy).length > 0 &&
        shop
          .platform()
          .volumes.list()
          .some(({ stack, hostId }) => stack === copy && hostId),
    );
    await site.backUp();
    const { result, notices, restoreMs } = await site.ended();
    expect([result, site.problems(), site.rows()]).toEqual(['passed', [], ['a', 'a']]);
    expect([notices.at(-1)?.detail, restoreMs]).toEqual([
      expect.stringMatching(/proves little.*web/),
      expect.any(Number),
    ]);
    const backups = shop.platform().offsite.backups({});
    expect(backups.map((each) => [each.provenStacks, each.stacks, each.volumeCount])).toEqual([
      [[], ['shop'], 2],
      [['shop'], ['shop'], 2],
    ]);
  }));

it('fails with the reason, and leaves production as it is', () =>
  withBackups({ hosts: 1, team: 'red' }, async (site, shop) => {
    const { mesh } = shop;
    const { machine, restic } = mesh.host(1);
    const fails = async (reason: RegExp) =>
      expect(await site.drill()).toMatchObject({
        result: 'failed',
        problem: { detail: expect.stringMatching(reason) },
      });
    await expect(site.start()).rejects.toThrow('no such off-site backup');
    await site.backUp();
    for (const [fault, reason] of [
      ['down', /reach|connect/],
      ['damaged', /damaged/],
    ] as const) {
      mesh.backupServer.fault = fault;
      await fails(reason);
    }
    mesh.backupServer.fault = undefined;
    await mesh.run(1, { kind: 'quota.set', team: 'red', containers: 3 });
    await fails(/quota/i);
    await mesh.run(1, { kind: 'quota.set', team: 'red', containers: 30 });
    const { diskFreeBytes } = machine;
    machine.diskFreeBytes = 1024 ** 3;
    await fails(/free/);
    machine.diskFreeBytes = diskFreeBytes;

    const backUp = restic.backUp.bind(restic);
    restic.backUp = (repository, request, signal) =>
      backUp(
        request.path === '/volumes/shop/one' ? { ...repository, passphrase: 'wrong' } : repository,
        request,
        signal,
      );
    await site.backUp();
    await fails(/partial. It lacks: shop\/one/);
    await expect(site.command()).rejects.toThrow('lacks the data of: shop/one');
    restic.backUp = backUp;
    filesOf(mesh, 'team/db').clear();
    await site.backUp();
    await fails(/would prove nothing/);
    expect(shop.rowsOf('shop/web')).toEqual(['a']);
    await mesh.run(1, { kind: 'drill.unschedule', stack: 'shop' });
    expect(site.problems()).toEqual([]);
  }));

it('names the service that is unhealthy, and removes only what it has created', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    const { mesh, stack } = shop;
    await stack.up({ web: 'volumes: ["one:/data"], healthcheck: { test: [CMD, "true"], interval: 1s, retries: 1 }' });
    await site.backUp();
    const { engine } = mesh.host(1);
    const setHealth = engine.setHealth.bind(engine);
    const breakApp = (app: RegExp) => {
      engine.setHealth = (id, health) => {
        const { name = '' } = engine.containers.find(({ engineId }) => engineId === id) ?? {};
        setHealth(id, app.test(name) ? 'unhealthy' : health);
      };
    };
    breakApp(/-drill-.*-db-/);
    expect((await site.drill({ healthyDeadlineMs: 5_000 })).problem?.detail).toMatch(/db-.*health/);
    breakApp(/-drill-.*-web-/);
    const { copy, ...failed } = await site.drill({ healthyDeadlineMs: 5_000 });
    expect(failed).toMatchObject({ result: 'failed', failedApp: 'web' });
    engine.setHealth = setHealth;
    expect(await site.drill()).toMatchObject({ result: 'passed', notices: [] });

    await shop.fork({ name: copy });
    await site.start();
    await mesh.until('the drill to end', () => site.latest().phase === 'done');
    expect([site.latest().problem?.detail, shop.rowsOf(`${copy}/web`)]).toEqual([
      expect.stringContaining('is in use'),
      ['a'],
    ]);
  }));

it('removes its copy after a cancellation and in a paused mesh', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    const { mesh } = shop;
    await site.backUp();
    mesh.host(1).restic.transferMs = 20_000;
    const { catalog } = mesh.host(1).services;
    const pause = { hostId: mesh.host(1).id, hostName: 'h1', pausedAt: new Date(mesh.clock.nowMs()).toISOString() };
    for (const stop of [
      () => mesh.run(1, { kind: 'drill.cancel', stack: 'shop' }),
      () => mesh.settle(catalog.commit(catalog.draft([{ key: outsidePauseRecord.key(), value: pause }]))),
    ]) {
      await site.start();
      await expect(site.start()).rejects.toThrow('already running');
      await mesh.advance(5_000);
      await stop();
      expect(await site.ended()).toMatchObject({ result: 'cancelled', operationId: expect.any(String) });
    }
    await expect(site.start()).rejects.toThrow('shoal backup restore resume');
    expect(site.problems()).toEqual([]);
  }));

it('continues when its steward stops in each phase, or is cut off', () =>
  withBackups({}, async (site, shop) => {
    const { mesh } = shop;
    await site.backUp();
    const steward = mesh.stewardOf(DRILLS_STEWARD_KEY);
    const others = [1, 2, 3].filter((number) => number !== steward);
    shop.via = others[0] ?? 1;
    await mesh.run(1, { kind: 'host.set', hostId: mesh.host(steward).id, cordoned: true });
    const own = () => mesh.host(steward).platform.drills.of('shop').drills[0];
    const moments = [
      () => true,
      () => own()?.phase === 'restoring',
      () => own()?.operationId !== undefined,
      () => own()?.phase === 'removing',
    ];
    for (const isTime of moments) {
      await site.start();
      await mesh.until('the moment', isTime);
      await mesh.stopAgent(steward);
      expect(await site.ended()).toMatchObject({ result: 'passed' });
      await mesh.restart(steward);
      await mesh.advance(5_000);
    }
    await site.start();
    await mesh.until('the fork', () => site.latest().operationId !== undefined);
    mesh.partition([steward], others);
    await site.ended();
    mesh.heal();
    await mesh.advance(30_000);
    expect([await site.ended(), own()]).toMatchObject([{ result: 'passed' }, { result: 'passed', phase: 'done' }]);
    expect(site.rows()).toEqual(['a', 'a']);
  }));
