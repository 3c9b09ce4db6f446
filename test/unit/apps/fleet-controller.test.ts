import { describe, expect, it } from 'vitest';
import { AppController, type AppControllerDeps } from '../../../agent/apps/controller/app-controller.ts';
import { FleetController, type FleetControllerDeps } from '../../../agent/apps/controller/fleet-controller.ts';
import type { OperationWriter } from '../../../agent/apps/controller/operation-writer.ts';
import type { RecordKey } from '../../../agent/catalog/core/record-kind.ts';
import { FakeClock } from '../../../agent/lib/clock-fake.ts';
import { silentLog } from '../../../agent/lib/log.ts';
import { rank, stewardOf } from '../../../agent/mesh/core/rendezvous.ts';
import type { ContainerId, HostId } from '../../../protocol/ids.ts';
import type { Container } from '../../../protocol/schemas/host.ts';
import { hostIdOf } from '../../framework/catalog-member.ts';

const self = hostIdOf('self');

interface Step {
  readonly app: string;
  readonly atMs: number;
  end(): void;
}

const nothingToPlace = () => Promise.reject(new Error('nothing to place'));

/** Creates apps that are being deleted, with one container each. A step starts, waits for the test, and asks a host to remove it. */
function world(apps: readonly string[]) {
  const clock = new FakeClock();
  const steps: Step[] = [];
  const state = { isReady: true, isSlow: false, isHostAway: false, isBroken: false, alive: [self] as HostId[] };
  const logged: string[] = [];
  const container = (app: string) => ({ id: `ct_${app}` as ContainerId, hostId: self, hostStatus: 'alive', app });
  const operations: Pick<OperationWriter, 'endConflictLosers'> = {
    endConflictLosers: async (group, app) => {
      const { promise, resolve } = Promise.withResolvers<void>();
      steps.push({ app: `${group}/${app}`, atMs: clock.monotonicMs(), end: resolve });
      if (state.isBroken) throw new Error('broken');
      if (state.isSlow) await promise;
    },
  };
  const deps: Omit<FleetControllerDeps, 'createController'> & Omit<AppControllerDeps, 'signal' | 'requeueAfter'> = {
    clock,
    selfId: self,
    log: { ...silentLog, child: () => ({ ...silentLog, warn: (_, message) => logged.push(message) }) },
    isAppPaused: () => false,
    isReady: () => state.isReady,
    operations: operations as OperationWriter,
    events: { record: () => {} },
    volumePlacement: () => expect.unreachable(),
    cron: { step: async () => undefined },
    catalog: {
      get: <T>(key: RecordKey<T>) =>
        key.startsWith('apps/') ? { key, value: { state: 'deleting' } as T, revision: '' } : undefined,
      list: <T>() => apps.map((app) => ({ key: `apps/${app}` as RecordKey<T>, value: {} as T, revision: '' })),
      record: (key) => ({ key, deleted: true, value: '', hlc: '' as never, author: self, ancestors: [] }),
      keys: () => [],
      fullness: () => 0,
      draft: () => [],
      commit: async () => {},
      onChange: () => () => {},
    },
    view: {
      host: () => undefined,
      containersOf: (_, app) => [{ ...(container(app) as unknown as Container), hostLostMs: 0 }],
      conditions: () => ({
        ...{ isolated: false, majority: true, unseenMs: undefined },
        mustLeave: () => false,
        takesContainers: () => true,
      }),
      aliveIds: () => state.alive,
      memberIds: () => state.alive,
      stewardOf: (key) => stewardOf(key, state.alive),
      appsOn: () => [],
      hosts: () => [],
      nameOf: (hostId) => hostId,
      effectiveStatusOf: () => ({ hostStatus: 'alive', hostLostMs: 0 }),
    },
    auctioneer: { place: nothingToPlace, dryRun: nothingToPlace },
    hosts: { power: () => (state.isHostAway ? Promise.reject(new Error('away')) : Promise.resolve()) },
  };
  const fleet = new FleetController({
    ...deps,
    createController: (group, app, own) => new AppController(group, app, { ...deps, ...own }),
  });
  const seen = () => steps.map(({ app }) => app).sort();
  return { clock, fleet, steps, state, logged, seen };
}

describe('FleetController', () => {
  it('reconciles every app at start and every five seconds', async () => {
    const { clock, fleet, seen } = world(['team/a', 'team/b']);
    fleet.start();
    await clock.advance(4_000);
    expect(seen()).toEqual(['team/a', 'team/b']);
    await clock.advance(1_100);
    expect(seen()).toEqual(['team/a', 'team/a', 'team/b', 'team/b']);
  });

  it('runs one step at a time per app, and one more if something changed during it', async () => {
    const { clock, fleet, steps, state } = world([]);
    state.isSlow = true;
    fleet.wake('team/a');
    await clock.advance(10);
    for (let times = 0; times < 5; times++) fleet.wake('team/a');
    await clock.advance(100);
    expect(steps).toHaveLength(1);
    state.isSlow = false;
    steps[0]?.end();
    await clock.advance(100);
    expect(steps).toHaveLength(2);
  });

  it('runs steps for at most 16 apps at a time', async () => {
    const apps = Array.from({ length: 40 }, (_, index) => `team/app-${index}`);
    const { clock, fleet, steps, state } = world(apps);
    state.isSlow = true;
    fleet.wakeAll();
    await clock.advance(100);
    expect(steps).toHaveLength(16);
    state.isSlow = false;
    for (const { end } of steps) end();
    await clock.advance(100);
    expect(new Set(steps.map(({ app }) => app)).size).toBe(40);
  });

  it('coalesces a burst of changes into one step per app', async () => {
    const { clock, fleet, steps } = world(['team/a']);
    for (let change = 0; change < 200; change++) fleet.wakeAll();
    await clock.advance(100);
    expect(steps).toHaveLength(1);
  });

  it('ignores the apps of other stewards', async () => {
    const { clock, fleet, seen, state } = world([]);
    const other = hostIdOf('other');
    state.alive = [self, other];
    const apps = Array.from({ length: 20 }, (_, index) => `team/app-${index}`);
    for (const app of apps) fleet.wake(app);
    await clock.advance(100);
    const own = apps.filter((app) => rank(`apps/${app}`, state.alive, 1)[0] === self);
    expect(seen()).toEqual(own.sort());
    expect(own.length).toBeLessThan(20);
  });

  it('waits until the member is ready, then handles the queued apps', async () => {
    const { clock, fleet, seen, state } = world([]);
    state.isReady = false;
    fleet.wake('team/a');
    await clock.advance(1_000);
    expect(seen()).toEqual([]);
    state.isReady = true;
    fleet.wake('team/b');
    await clock.advance(10);
    expect(seen()).toEqual(['team/a', 'team/b']);
  });

  it('runs one step for several scheduled retries', async () => {
    const { clock, fleet, steps, state } = world([]);
    state.isHostAway = true;
    fleet.wake('team/a');
    await clock.advance(900);
    fleet.wake('team/a');
    await clock.advance(50);
    state.isHostAway = false;
    await clock.advance(4_000);
    expect(steps.map(({ atMs }) => atMs)).toEqual([0, 900, 1_000]);
    expect(clock.pending).toBe(0);
  });

  it('retries a failed step and logs one warning', async () => {
    const { clock, fleet, steps, state, logged } = world([]);
    state.isBroken = true;
    fleet.wake('team/a');
    await clock.advance(3_500);
    expect(steps).toHaveLength(4);
    expect(logged).toHaveLength(1);
    state.isBroken = false;
    await clock.advance(5_000);
    expect(steps).toHaveLength(5);
  });

  it('stops after the running step finishes, and ignores later changes', async () => {
    const { clock, fleet, steps, state } = world(['team/a']);
    state.isSlow = true;
    fleet.start();
    await clock.advance(10);
    let isStopped = false;
    const stopping = fleet.stop().then(() => {
      isStopped = true;
    });
    fleet.wake('team/b');
    await clock.advance(10);
    expect(isStopped).toBe(false);
    steps[0]?.end();
    await stopping;
    await clock.advance(60_000);
    expect(steps).toHaveLength(1);
    expect(clock.pending).toBe(0);
  });
});
