import { expect, it } from 'vitest';
import { recordKinds } from '../../../../agent/daemon/modules.ts';
import { provenAtOf } from '../../../../agent/data/backups/drills/core/results.ts';
import { findMissedDrills } from '../../../../agent/data/backups/drills/problems.ts';
import { DRILLS_STEWARD_KEY } from '../../../../agent/data/backups/drills/records.ts';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { outsidePauseRecord } from '../../../../agent/foundation/hosts/records.ts';
import type { DrillInput } from '../../../../protocol/schemas/data/backups/schedule.ts';
import { webhookChannel } from '../../../framework/put-command.ts';
import { atEveryStep } from '../../framework/every-step.ts';
import { filesOf, type Shop, withShop } from '../forks/fork-scenario.ts';
import { putTarget } from './scenario.ts';
import { HOUR_MS, scheduleOn } from './schedule-scenario.ts';

function drillsOn(shop: Shop) {
  const { mesh } = shop;
  const schedule = scheduleOn(mesh);
  const catalog = () => mesh.host(shop.via).services.catalog;
  const site = {
    schedule,
    records: () => catalogViewOf(catalog()),
    async backUp(places = ['mesh', 'main']): Promise<string> {
      const id = await shop.begin({ kind: 'backup.create', places });
      await shop.problemOf(id);
      return id.replace('op_', 'bk_');
    },
    rows: () => shop.rowsOf('shop/web', 'team/db'),
    problems: () => schedule.problems().map(({ kind }) => kind),
    /** Lists the records and Docker volumes of copies. */
    copies: () =>
      [
        ...['stacks/', 'apps/', 'volumes/', 'databases/', 'dblinks/'].flatMap((prefix) =>
          catalog().keys(prefix as never),
        ),
        ...mesh.running.flatMap(({ engine }) => [...engine.volumes.keys()]),
      ].filter((key) => key.includes('-drill-')),
    hasCopy: () => mesh.until('the copy', () => site.copies().some((key) => key.startsWith('volumes/'))),
    start: (input: DrillInput = {}) => shop.begin({ kind: 'drill.start', stack: 'shop', ...input }),
    /** Waits until a drill has ended and nothing of its copy is left. */
    async ended(id: string) {
      const { state } = await mesh.finished(shop.via, id, 900_000);
      await mesh.until('its copy to go', () => site.copies().length === 0, 120_000);
      return {
        state,
        ...shop
          .platform()
          .backupSchedules.of('shop')
          .drills.find(({ operationId }) => operationId === id),
      };
    },
    drill: async (input?: DrillInput) => site.ended(await site.start(input)),
  };
  return site;
}

const withBackups = (
  options: Parameters<typeof withShop>[0],
  play: (site: ReturnType<typeof drillsOn>, shop: Shop) => Promise<void>,
) =>
  withShop(options, async (shop) => {
    await putTarget(shop.mesh, shop.mesh.host(1));
    for (const app of ['shop/web', 'team/db']) filesOf(shop.mesh, app).set('row', 'a');
    await play(drillsOn(shop), shop);
  });

it('runs on its schedule, reports a failure until the next success, and is not backed up itself', () =>
  withBackups({ hosts: 1, team: 'red' }, async (site, shop) => {
    const { mesh, db } = shop;
    const incidents: string[] = [];
    mesh.postWebhook = async (_url, body) =>
      void incidents.push(...JSON.parse(body).incidents.map(({ kind }: { kind: string }) => kind));
    await mesh.run(1, webhookChannel(shop.platform(), 'https://hooks.test/'));
    const backup = await site.backUp();
    const schedule = (expression: string) => site.schedule.set({ drill: { schedule: { expression } } });
    await expect(schedule('*/5 * * * *')).rejects.toThrow('one hour apart');
    await schedule(`${new Date(mesh.clock.nowMs() + 61_000).getUTCMinutes()} * * * *`);
    const later = [...findMissedDrills({ records: site.records(), nowMs: mesh.clock.nowMs() + 7 * HOUR_MS })];
    expect([site.problems(), later]).toMatchObject([[], [{ kind: 'drill.missed' }]]);
    db.settings.isDatabaseBroken = true;
    await mesh.until('a result', () => site.schedule.get().drills.length > 0, 900_000);
    expect(site.schedule.get().drills).toMatchObject([{ backup, problem: {} }]);
    await mesh.advance(90_000);
    expect([site.problems(), [...new Set(incidents)].filter((kind) => kind !== 'resolved')]).toEqual([
      ['drill.failed'],
      ['drill.failed'],
    ]);

    db.settings.isDatabaseBroken = false;
    const id = await site.start();
    await site.hasCopy();
    const second = await site.backUp();
    const { state, notices = [], restoreMs, finishedAt } = await site.ended(id);
    expect([state, site.problems(), site.rows()]).toEqual(['succeeded', [], ['a', 'a']]);
    expect([notices.at(-1)?.detail, restoreMs]).toEqual([
      expect.stringMatching(/proves little.*web/),
      expect.any(Number),
    ]);
    expect([backup, second].map((each) => provenAtOf(site.records(), 'shop', each))).toEqual([finishedAt, undefined]);
    expect(
      mesh
        .host(1)
        .services.catalog.keys('backups/' as never)
        .join(),
    ).not.toContain('-drill-');
  }));

it('waits for the first backup if both were missed', () =>
  withBackups({ hosts: 1 }, async (site, { mesh }) => {
    const schedule = { expression: '0 3 * * *' };
    await site.schedule.set({ schedule, drill: { schedule } });
    mesh.clock.sleep(30 * HOUR_MS);
    await site.hasCopy();
    expect(site.problems()).not.toContain('drill.missed');
    await mesh.until('a result', () => site.schedule.get().drills.length > 0, 900_000);
    expect(site.schedule.get().drills.map(({ problem }) => problem)).toEqual([undefined]);
  }));

it('fails with the reason, and leaves production as it is', () =>
  withBackups({ hosts: 1, team: 'red' }, async (site, shop) => {
    const { mesh } = shop;
    const { machine, restic } = mesh.host(1);
    const fails = async (reason: RegExp) =>
      expect(await site.drill()).toMatchObject({
        state: 'failed',
        problem: { detail: expect.stringMatching(reason) },
      });
    await expect(site.start({ place: 'main' })).rejects.toThrow('no such backup');
    await site.backUp();
    for (const [fault, reason] of [
      ['down', /reach|connect/],
      ['damaged', /damaged/],
    ] as const) {
      mesh.backupServer.fault = fault;
      await fails(reason);
    }
    expect(await site.drill({ place: 'mesh' })).toMatchObject({ state: 'succeeded' });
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
    await site.backUp(['main']);
    await fails(/partial. It lacks: shop\/one/);
    restic.backUp = backUp;
    filesOf(mesh, 'team/db').clear();
    await site.backUp();
    await fails(/would prove nothing/);
    expect(shop.rowsOf('shop/web')).toEqual(['a']);
    await site.schedule.set({ drill: null });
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
    const id = await site.start({ healthyDeadlineMs: 5_000 });
    await site.hasCopy();
    const copy = site.copies()[0]?.split('/')[1] ?? '';
    expect((await site.ended(id)).problem?.detail).toContain('web');
    engine.setHealth = setHealth;
    expect(await site.drill()).toMatchObject({ state: 'succeeded', notices: [] });

    await shop.fork({ name: copy });
    expect([await shop.problemOf(await site.start()), shop.rowsOf(`${copy}/web`)]).toEqual([
      expect.stringContaining('is in use'),
      ['a'],
    ]);
  }));

it('shows its copy nowhere, and leaves no operations, events or usage of it', () =>
  withBackups({ hosts: 1, team: 'red' }, async (site, shop) => {
    const { mesh } = shop;
    const { stacks } = shop.platform();
    await site.backUp();
    const id = await site.start();
    await mesh.until('its containers', () =>
      shop
        .platform()
        .containers({})
        .some(({ stack }) => stack.includes('-drill-')),
    );
    const lists = [stacks.list(), shop.platform().containers({}), shop.platform().operations({})];
    for (const items of lists) {
      expect(JSON.stringify(items)).toContain('-drill-');
      expect(JSON.stringify(stacks.present({ items }, false))).not.toMatch(/.{80}-drill-/);
    }
    expect(await site.ended(id)).toMatchObject({ state: 'succeeded' });
    await mesh.advance(60_000);
    const { catalog } = mesh.host(1).services;
    const left = recordKinds
      .flatMap((kind) => catalog.list(`${kind.name}/` as never))
      .filter((record) => JSON.stringify(record).includes('-drill-'));
    // Markers of deletions and of names protect against a partition and against another team, and stay as for any stack.
    const markers = /^(deleted|volumedeletions|secrets|secretversions|idempotency|owners|usednames|certificates)\//;
    expect(left.map(({ key }) => key).filter((key) => !markers.test(key))).toEqual([`operations/${id}`]);
  }));

it('removes its copy in a paused mesh', () =>
  withBackups({ hosts: 1 }, async (site, shop) => {
    const { mesh } = shop;
    await site.backUp();
    mesh.host(1).restic.transferMs = 20_000;
    const { catalog } = mesh.host(1).services;
    const pause = { hostId: mesh.host(1).id, hostName: 'h1', pausedAt: new Date(mesh.clock.nowMs()).toISOString() };
    const id = await site.start();
    await expect(site.start()).rejects.toThrow(id);
    await mesh.until('the copy', () => site.copies().length > 0, 120_000);
    await mesh.settle(catalog.commit(catalog.draft([{ key: outsidePauseRecord.key(), value: pause }])));
    expect(await site.ended(id)).toEqual({ state: 'failed' });
    await expect(site.start()).rejects.toThrow('restore resume');
    expect(site.problems()).toEqual([]);
  }));

/** Keeps copies off the steward of the drills, so that they are not lost with it. */
async function prepareSteward(site: ReturnType<typeof drillsOn>, { mesh }: Shop): Promise<number> {
  await site.backUp();
  const steward = mesh.stewardOf(DRILLS_STEWARD_KEY);
  await mesh.run(1, { kind: 'host.set', hostId: mesh.host(steward).id, cordoned: true });
  return steward;
}

atEveryStep('drill', {
  run: (play) =>
    withBackups({}, async (site, shop) => {
      await prepareSteward(site, shop);
      await play(shop.mesh, async () => ({
        start: () => site.start(),
        async check({ id }) {
          const { state, restoreMs } = await site.ended(id);
          expect(state).toBe(restoreMs === undefined ? 'cancelled' : 'succeeded');
        },
      }));
    }),
});

it('continues when its steward is cut off', () =>
  withBackups({}, async (site, shop) => {
    const { mesh } = shop;
    const steward = await prepareSteward(site, shop);
    const others = [1, 2, 3].filter((number) => number !== steward);
    shop.via = others[0] ?? 1;
    const id = await site.start();
    await site.hasCopy();
    mesh.partition([steward], others);
    await site.ended(id);
    mesh.heal();
    await mesh.advance(30_000);
    shop.via = steward;
    expect([await site.ended(id), site.rows()]).toMatchObject([{ state: 'succeeded' }, ['a', 'a']]);
  }));
