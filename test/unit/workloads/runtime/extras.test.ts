import { describe, expect, it } from 'vitest';
import { pauseArchive } from '../../../../agent/workloads/runtime/pause-image.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { ResolvedSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { MiB } from './auctioneer-fake.ts';
import { HostWorld } from './host-world.ts';

const signal = new AbortController().signal;
const extra = (name: string, script?: string) => ({
  name,
  image: 'app:1',
  memoryBytes: 16 * MiB,
  ...(script === undefined ? {} : { command: ['sh', '-c', script] }),
});
const scratch = [{ name: 'logs', target: '/logs' }];
const usual = {
  ports: [{ container: 80, host: 8080 }],
  scratch,
  initContainers: [extra('first', 'echo ran; sleep 2'), extra('second', 'echo ran')],
  sidecars: [{ ...extra('tail'), scratch }],
};

async function replica(spec: Partial<ResolvedSpec> = usual, afterMs = 10_000) {
  const world = await new HostWorld().started();
  const [id] = await world.run(spec);
  if (id === undefined) throw new Error('no container was awarded');
  await world.clock.advance(afterMs);
  const nameOf = (name: string) => `${world.state(id)?.name}${name === 'main' ? '' : `.${name}`}`;
  const find = (name: string) => world.engine.containers.find((each) => each.name === nameOf(name));
  return {
    world,
    id,
    nameOf,
    find,
    state: () => world.state(id),
    phases: () => world.state(id)?.extras?.map(({ phase }) => phase),
    runsOf: async (name: string) => (await world.engine.logsTail(nameOf(name), 100, signal)).split('\n').length,
    running: () =>
      world.engine.containers.flatMap(({ name, state }) => (state === 'running' ? (name.split('.')[1] ?? 'main') : [])),
  };
}

describe('a replica with extra containers', () => {
  it('costs nothing if it has none', async () => {
    const { world, state } = await replica({});
    expect(world.engine.containers).toHaveLength(1);
    expect(world.engine.calls.get('importImage')).toBeUndefined();
    expect(state()).not.toHaveProperty('extras');
  });

  it('runs its init containers in order, then its sidecars and its main container', async () => {
    const { world, state, phases, running, find } = await replica(usual, 1_000);
    expect([state()?.phase, phases(), running()]).toEqual([
      'starting',
      ['running', 'waiting', 'waiting'],
      ['pause', 'first'],
    ]);
    await world.clock.advance(10_000);
    expect([phases(), running()]).toEqual([
      ['completed', 'completed', 'running'],
      ['pause', 'tail', 'main'],
    ]);
    expect(state()).toMatchObject({ ready: true, memoryBytes: 80 * MiB, memoryLimitBytes: 80 * MiB });
    expect(world.agent.record()).toMatchObject({ unmanaged: [], capacity: { promisedBytes: 80 * MiB } });
    expect(find('main')?.volumes).toEqual({ '/logs': find('pause')?.volumes?.['/scratch0'] });
    expect(find('tail')?.volumes).toEqual(find('main')?.volumes);
  });

  it('fails with the output of a failing init container, which runs only once', async () => {
    const { world, state } = await replica({ initContainers: [extra('migrate', 'echo no database; exit 3')] });
    const detail = 'init container migrate exited with code 3; last output: no database';
    expect(state()).toMatchObject({ phase: 'failed', reason: { code: 'container-exited', detail } });
    expect(world.engine.calls.get('start')).toBe(2);
    expect(world.engine.containers).toEqual([]);
  });

  it('never becomes ready with a sidecar that crash-loops, and fails with its output', async () => {
    const { world, state } = await replica({ sidecars: [extra('tail', 'echo bad config; exit 2')] }, 0);
    for (let round = 0; round < 100; round++) {
      await world.clock.advance(100);
      expect(state()?.ready).toBe(false);
    }
    expect(state()?.reason?.detail).toMatch(/^sidecar tail keeps exiting.*code 2; last output: bad config/);
    expect(world.engine.containers).toEqual([]);
  });

  it('stays ready while a sidecar that worked before crash-loops, with growing delays', async () => {
    const { world, state } = await replica({ sidecars: [extra('tail', 'sleep 3; exit 1')] }, 600_000);
    expect(state()).toMatchObject({ phase: 'running', ready: true, restarts: 0 });
    expect(state()?.extras?.[0]?.restarts).toBeGreaterThan(10);
    expect(state()?.extras?.[0]?.restarts).toBeLessThan(25);
    expect(world.kinds()).toContain('container.exited');
  });

  it("reports why a sidecar's restart is refused, until it runs again", async () => {
    const { world, state, nameOf, phases } = await replica({ sidecars: [extra('tail')], confinedTo: ['path:/srv/a'] });
    world.machine.grantProblems.set('path:/srv/a', msg('grants.is-link', { path: '/srv/a' }));
    world.engine.exit(nameOf('tail'), 1);
    await world.clock.advance(10_000);
    expect(state()).toMatchObject({ ready: true, reason: { detail: expect.stringMatching(/^tail: The grant.*link/) } });
    world.machine.grantProblems.clear();
    await world.clock.advance(120_000);
    expect([phases(), state()?.reason]).toEqual([['running'], undefined]);
  });

  it('restarts only the main container if that crashes, even after finished containers were pruned', async () => {
    const { world, state, find, nameOf } = await replica();
    const before = [find('pause'), find('tail')];
    await world.engine.remove(nameOf('first'), signal);
    await world.replaceAgent();
    world.engine.exit(nameOf('main'), 1);
    await world.clock.advance(5_000);
    expect(state()).toMatchObject({ ready: true, restarts: 1 });
    expect([find('pause'), find('tail')]).toEqual(before);
  });

  it('is recovered unchanged by a new agent', async () => {
    const { world, state } = await replica();
    const [before, containers] = [state(), world.engine.containers];
    await world.replaceAgent();
    expect(state()).toEqual({ ...before, createdAt: expect.anything(), startedAt: expect.anything() });
    await world.clock.advance(60_000);
    expect(world.engine.containers).toEqual(containers);
  });

  it.each(Array.from({ length: 32 }, (_, step) => step * 100 + 5))(
    'runs each init container once, or leaves nothing, if the agent restarts after %i ms',
    async (afterMs) => {
      const { world, state, runsOf } = await replica(usual, afterMs);
      await world.replaceAgent();
      await world.clock.advance(15_000);
      if (state() === undefined) return expect(world.engine.containers).toEqual([]);
      expect([state()?.ready, await runsOf('first'), await runsOf('second')]).toEqual([true, 1, 1]);
    },
  );

  it.each(['host', 'engine', 'pause container'])('starts over after its %s was restarted', async (what) => {
    const { world, state, running, runsOf, nameOf, find } = await replica();
    if (what === 'pause container') world.engine.exit(nameOf('pause'), 137);
    else {
      if (what === 'host') world.agent.stop();
      world.engine.crash();
      await world.clock.advance(5_000);
      world.engine.recover();
      if (what === 'host') await world.replaceAgent();
    }
    await world.clock.advance(20_000);
    expect([state()?.ready, running(), await runsOf('first')]).toEqual([true, ['pause', 'tail', 'main'], 2]);
    for (const name of ['tail', 'main']) expect(`${find(name)?.startedAt}` > `${find('pause')?.startedAt}`).toBe(true);
    expect(state()?.ports).toEqual([{ container: 80, host: 8080, protocol: 'tcp' }]);
  });

  it.each([1_000, 10_000])('is stopped and started as a whole after %i ms', async (afterMs) => {
    const { world, id, state, running } = await replica(usual, afterMs);
    await world.agent.power(id, 'stop');
    await world.clock.advance(5_000);
    expect([state()?.phase, running()]).toEqual(['stopped', []]);
    await world.agent.power(id, 'start');
    await world.clock.advance(10_000);
    expect([state()?.ready, running()]).toEqual([true, ['pause', 'tail', 'main']]);
  });

  it('stops its sidecars when the main container completes', async () => {
    const { state, running } = await replica({ ...usual, restart: 'never', command: ['sh', '-c', 'sleep 0.2'] });
    expect([state()?.phase, running()]).toEqual(['completed', []]);
  });

  it.each([0, 25, 300, 1_000, 2_600, 10_000])('leaves nothing if it is removed after %i ms', async (afterMs) => {
    const { world, id } = await replica(usual, afterMs);
    await world.agent.remove(id, 'surplus');
    await world.clock.advance(5_000);
    expect([world.engine.containers, world.agent.record().capacity.promisedBytes]).toEqual([[], 0]);
  });

  it.each(['main', 'tail', 'pause'])('leaves nothing if %s is removed by hand', async (name) => {
    const { world, nameOf } = await replica();
    await world.engine.remove(nameOf(name), signal);
    await world.clock.advance(60_000);
    expect([world.engine.containers, world.agent.record().capacity.promisedBytes]).toEqual([[], 0]);
  });

  it("names a sidecar's image if that cannot be pulled", async () => {
    const { state } = await replica({ sidecars: [{ name: 'tail', image: 'missing:1' }] });
    expect(state()?.reason?.detail).toMatch(/^cannot pull missing:1: /);
  });
});

describe('the pause image', () => {
  it.each([
    ['amd64', 62],
    ['arm64', 183],
  ])('has an executable for %s', (arch, machine) => {
    const archive = Buffer.from(pauseArchive(arch));
    expect(archive.length % 512).toBe(0);
    expect(archive.readUInt16LE(archive.indexOf('\x7fELF') + 18)).toBe(machine);
  });

  it('names an architecture that it does not support', () => expect(() => pauseArchive('s390x')).toThrow(/s390x/));
});
