import { Check } from 'typebox/value';
import { beforeEach, describe, expect, it, vi } from 'vitest';
import { canonicalJson } from '../../../../agent/foundation/lib/core/canonical-json.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import { MiB } from './auctioneer-fake.ts';
import { HostWorld, RESOLVED } from './host-world.ts';

const neverAborted = new AbortController().signal;

describe('awarded containers', () => {
  let world: HostWorld;
  beforeEach(async () => {
    world = await new HostWorld().started();
  });

  it('start concurrently, with one create and one start each and one shared image lookup', async () => {
    const ids = await world.run({}, 3);
    await world.clock.advance(160);
    expect(ids.map((id) => world.state(id)?.phase)).toEqual(['running', 'running', 'running']);
    expect(world.engine.calls.get('findImage')).toBe(1); // for the ask
    expect(world.engine.calls.get('inspect')).toBeUndefined();
  });

  it('start one per CPU at a time', async () => {
    const ids = await world.run({}, 6);
    await world.clock.advance(160);
    const running = () => ids.filter((id) => world.state(id)?.phase === 'running').length;
    expect(running()).toBe(4);
    await world.clock.advance(150);
    expect(running()).toBe(6);
  });

  it('are not blocked by slow starts', async () => {
    const slow = await new HostWorld({ startMs: 8_000 }).started();
    await slow.run({}, 5);
    await slow.clock.advance(1_900);
    expect(slow.engine.calls.get('start')).toBe(4);
    await slow.clock.advance(200);
    expect(slow.engine.calls.get('start')).toBe(5);
  });

  it('are ready after a second without a health check, and reserve their memory', async () => {
    const [id] = await world.run();
    await world.clock.advance(160);
    expect(world.state(id)?.ready).toBe(false);
    await world.clock.advance(1_000);
    expect(world.state(id)?.ready).toBe(true);
    expect(world.agent.record().capacity.promisedBytes).toBe(64 * MiB);
  });

  it('are ready once healthy when they have a health check', async () => {
    const [id] = await world.run({ health: { command: ['true'], intervalMs: 500 } });
    await world.clock.advance(400);
    expect(world.state(id)).toMatchObject({ phase: 'running', health: 'starting', ready: false });
    await world.clock.advance(500);
    expect(world.state(id)).toMatchObject({ health: 'healthy', ready: true });
  });

  it('that crash restart in less than a second', async () => {
    const [id] = await world.run();
    await world.clock.advance(2_000);
    world.engine.exit(world.engineIdOf(id), 1);
    await world.clock.advance(0);
    expect(world.state(id)).toMatchObject({ phase: 'backoff', ready: false, exitCode: 1 });
    await world.clock.advance(500);
    expect(world.state(id)).toMatchObject({ phase: 'running', restarts: 1 });
    expect(world.kinds()).toContain('container.restarting');
  });

  it('that keep exiting fail with their last output, and are cleaned up', async () => {
    const [id] = await world.run({ command: ['sh', '-c', 'echo no database; exit 3'] });
    await world.clock.advance(3_000);
    const state = world.state(id);
    expect(state).toMatchObject({ phase: 'failed', memoryBytes: 0, reason: { code: 'container-exited' } });
    expect(state?.reason?.detail).toMatch(
      /^exited with code 3 within .* s of starting, 3 times in a row; last output: no database/,
    );
    expect(await world.list()).toEqual([]);
    expect(world.agent.record().capacity.promisedBytes).toBe(0);
    await world.clock.advance(5 * 60_000);
    expect(world.state(id)).toBeUndefined();
  });

  it('that are still unhealthy at their deadline fail', async () => {
    const [id] = await world.run({ health: { command: ['false'], intervalMs: 100, retries: 2 } });
    await world.clock.advance(299_000);
    expect(world.state(id)).toMatchObject({ phase: 'running', health: 'unhealthy', restarts: 0 });
    await world.clock.advance(2_000);
    expect(world.state(id)).toMatchObject({ phase: 'failed', reason: { code: 'container-unhealthy' } });
  });

  it('that start slowly get as long again after a restart of the agent or of the container', async () => {
    const [id] = await world.run({ health: { tcp: { port: 80 } } });
    await world.clock.advance(70_000);
    await world.replaceAgent();
    expect(world.state(id)?.ready).toBe(false);
    for (const restarts of [0, 1]) {
      await world.clock.advance(100_000);
      world.prober.set(80, true);
      await world.clock.advance(1_000);
      expect(world.state(id)).toMatchObject({ ready: true, restarts });
      world.prober.set(80, false);
      if (id !== undefined) await world.agent.power(id, 'restart');
    }
  });

  it('that are paused are not marked unhealthy', async () => {
    world.prober.set(80, true);
    const [id] = await world.run({ health: { tcp: { port: 80 } } });
    await world.clock.advance(5_000);
    world.prober.set(80, false);
    const inspect = world.engine.inspect.bind(world.engine);
    const paused = vi.spyOn(world.engine, 'inspect').mockImplementation(async (engineId, signal) => {
      const container = await inspect(engineId, signal);
      return container && { ...container, state: 'paused' };
    });
    await world.clock.advance(60_000);
    expect(world.state(id)).toMatchObject({ ready: true, restarts: 0 });
    paused.mockRestore();
    await world.clock.advance(10_000);
    expect(world.state(id)?.restarts).toBeGreaterThan(0);
  });

  it('that exit successfully are completed under restart policy never', async () => {
    const [id] = await world.run({ restart: 'never', command: ['sh', '-c', 'sleep 1; exit 0'] });
    await world.clock.advance(2_000);
    expect(world.state(id)).toMatchObject({ phase: 'completed', ready: false, memoryBytes: 0, exitCode: 0 });
  });

  it('show the phases of a pull with its bytes', async () => {
    world = await new HostWorld({ images: [], registry: ['app:1'], pullMs: 2_000 }).started();
    const [id] = await world.run();
    await world.clock.advance(1_000);
    expect(world.state(id)).toMatchObject({ phase: 'pulling', pull: { bytes: 500_000, totalBytes: 1_000_000 } });
    await world.clock.advance(1_200);
    expect(world.state(id)?.phase).toBe('running');
  });

  it("whose image does not exist fail once, with Docker's reason", async () => {
    world = await new HostWorld({ images: [] }).started();
    const ids = await world.run({}, 3);
    await world.clock.advance(100);
    for (const id of ids)
      expect(world.state(id)).toMatchObject({ phase: 'failed', reason: { code: 'image-not-found' } });
    expect(world.engine.calls.get('pull')).toBe(1);
  });

  it('are not duplicated by a repeated award', async () => {
    const spec = { image: 'app:1', memoryBytes: 64 * MiB };
    const bid = await world.ask(spec, 2);
    if (!bid.ok) throw new Error('refused');
    const award = world.award(spec, bid, 2);
    expect(world.agent.award(award)).toEqual(world.agent.award(award));
    await world.clock.advance(500);
    expect((await world.list()).length).toBe(2);
  });
});

describe('power operations', () => {
  let world: HostWorld;
  beforeEach(async () => {
    world = await new HostWorld().started();
  });

  it('keep a container stopped, even across an agent restart, until it is started', async () => {
    const [id] = await world.run();
    await world.clock.advance(2_000);
    if (id === undefined) throw new Error('no container');
    await world.agent.power(id, 'stop');
    await world.clock.advance(500);
    expect(world.state(id)).toMatchObject({ phase: 'stopped', wanted: 'stopped', ready: false });
    await world.replaceAgent();
    await world.clock.advance(500);
    expect(world.state(id)).toMatchObject({ phase: 'stopped', wanted: 'stopped' });
    await world.agent.power(id, 'start');
    await world.agent.power(id, 'start');
    await world.clock.advance(2_000);
    expect(world.state(id)).toMatchObject({ phase: 'running', wanted: 'running', ready: true });
  });

  it('persist a start on retry after the disk was full', async () => {
    const [id] = await world.run();
    await world.clock.advance(2_000);
    if (id === undefined) throw new Error('no container');
    await world.agent.power(id, 'stop');
    vi.spyOn(world.store, 'write').mockRejectedValueOnce(
      new ShoalError('not-stored', verbatim('No space left on device.')),
    );
    await expect(world.agent.power(id, 'start')).rejects.toMatchObject({ code: 'not-stored' });
    await world.agent.power(id, 'start');
    await world.clock.advance(2_000);
    await world.replaceAgent();
    expect(world.state(id)).toMatchObject({ phase: 'running', wanted: 'running' });
  });

  it('retry a start whose port is now taken, report why, and then fail the container', async () => {
    const [id] = await world.run({ ports: [{ container: 80, host: 8080 }] });
    await world.clock.advance(2_000);
    if (id === undefined) throw new Error('no container');
    await world.agent.power(id, 'stop');
    await world.clock.advance(500);
    const [ours] = await world.list();
    const other = { name: 'other', image: 'app:1', env: {}, labels: {}, memoryLimitBytes: 32 * MiB, cpuMilli: 0 };
    const rest = { ports: ours?.ports ?? [], volumes: [], files: [], stopGraceMs: 0, logMaxBytes: 1 };
    const made = world.engine.create({ ...other, ...rest }, neverAborted);
    await world.clock.advance(500);
    const started = world.engine.start(await made, neverAborted);
    await world.clock.advance(500);
    await started;
    await world.agent.power(id, 'start');
    await world.clock.advance(200);
    const reason = { code: 'create-failed', detail: expect.stringContaining('port is already allocated') };
    expect(world.state(id)).toMatchObject({ phase: 'backoff', reason });
    await world.clock.advance(30_000);
    expect(world.state(id)).toMatchObject({ phase: 'failed', reason });
  });

  it('remove a container and free its claim, idempotently', async () => {
    const [id] = await world.run();
    await world.clock.advance(2_000);
    if (id === undefined) throw new Error('no container');
    await world.agent.remove(id, 'surplus');
    await world.clock.advance(100);
    await world.agent.remove(id, 'surplus');
    expect(world.state(id)).toBeUndefined();
    expect(await world.list()).toEqual([]);
    expect(world.agent.record().capacity.promisedBytes).toBe(0);
  });

  it('remove a container while its image is being pulled, which ends the pull', async () => {
    world = await new HostWorld({ images: [], registry: ['app:1'], pullMs: 60_000 }).started();
    const [id] = await world.run();
    await world.clock.advance(1_000);
    if (id === undefined) throw new Error('no container');
    await world.agent.remove(id, 'surplus');
    await world.clock.advance(120_000);
    expect(world.agent.record().containers).toEqual([]);
    expect(await world.engine.findImage('app:1', neverAborted)).toBeUndefined();
  });

  it('kill a container, which restarts by its policy, and restart one immediately', async () => {
    const [id] = await world.run();
    await world.clock.advance(2_000);
    if (id === undefined) throw new Error('no container');
    await world.agent.power(id, 'kill', { killSignal: 'SIGKILL' });
    await world.clock.advance(1_000);
    expect(world.state(id)).toMatchObject({ phase: 'running', restarts: 1 });
    await world.agent.power(id, 'restart');
    await world.clock.advance(160);
    expect(world.state(id)).toMatchObject({ phase: 'running', restarts: 2 });
  });

  it('reject impossible requests with an error code', async () => {
    await expect(world.agent.power('ct_x' as never, 'stop')).rejects.toMatchObject({ code: 'not-found' });
    const [id] = await world.run({ image: 'absent:1' });
    await world.clock.advance(100);
    if (id === undefined) throw new Error('no container');
    await expect(world.agent.power(id, 'start')).rejects.toMatchObject({ code: 'conflict' });
  });
});

describe('engine outages and changes made outside Shoal', () => {
  let world: HostWorld;
  beforeEach(async () => {
    world = await new HostWorld().started();
  });

  it('a container removed with docker rm is reported and its claim is freed', async () => {
    const [id] = await world.run();
    await world.clock.advance(2_000);
    await world.engine.remove(world.engineIdOf(id), neverAborted);
    await world.clock.advance(300);
    expect(world.kinds()).toContain('container.removed-externally');
    expect(world.agent.record()).toMatchObject({ containers: [], capacity: { promisedBytes: 0 } });
  });

  it('after an engine crash the host refuses to bid, and restarts its containers on recovery', async () => {
    const ids = await world.run({}, 3);
    await world.clock.advance(2_000);
    world.engine.crash();
    await world.clock.advance(1_000);
    expect(world.agent.record().engine.state).toBe('unreachable');
    expect(await world.ask({ image: 'app:1', memoryBytes: 64 * MiB })).toMatchObject({
      ok: false,
      refusal: { rule: 'engine-unreachable' },
    });
    world.engine.recover();
    await world.clock.advance(7_000);
    expect(ids.map((id) => world.state(id))).toMatchObject(ids.map(() => ({ phase: 'running', ready: true })));
    expect(world.kinds()).toEqual(expect.arrayContaining(['engine.lost', 'engine.back']));
    expect((await world.list()).length).toBe(3);
  });

  it('containers are reconciled as soon as the engine recovers, even during health checks', async () => {
    world = await new HostWorld({ listMs: 300 }).started();
    world.prober.set(80, true);
    const [id] = await world.run({ health: { tcp: { port: 80 }, intervalMs: 200, retries: 50 } });
    if (id === undefined) throw new Error('no container');
    await world.clock.advance(2_000);
    expect(world.state(id)).toMatchObject({ phase: 'running', ready: true });
    const startedAt = world.state(id)?.startedAt;
    world.engine.crash();
    await world.clock.advance(1_000);
    world.engine.recover();
    while (world.agent.record().engine.state === 'unreachable') await world.clock.advance(10);
    expect(world.state(id)?.phase).toBe('starting');
    await world.clock.advance(2_000);
    expect(world.state(id)).toMatchObject({ phase: 'running', ready: true });
    expect(world.state(id)?.startedAt).not.toBe(startedAt);
  });

  it('a single error does not mark the engine unreachable', async () => {
    await world.run();
    await world.clock.advance(2_000);
    vi.spyOn(world.engine, 'list').mockRejectedValueOnce(
      new ShoalError('engine-unavailable', verbatim('layer is nil')),
    );
    await world.clock.advance(60_000);
    expect(world.engine.list).toHaveBeenCalled();
    expect(world.kinds()).not.toContain('engine.lost');
    expect(world.agent.record()).toMatchObject({ engine: { state: 'ready' }, containers: [{ phase: 'running' }] });
  });

  it('a hung engine is detected by timeout, and pending work resumes later', async () => {
    const [id] = await world.run();
    await world.clock.advance(2_000);
    if (id === undefined) throw new Error('no container');
    world.engine.freeze();
    await world.agent.power(id, 'stop');
    await world.clock.advance(30_000);
    expect(world.agent.record().engine.state).toBe('unreachable');
    world.engine.recover();
    await world.clock.advance(60_000);
    expect(world.agent.record().engine.state).toBe('ready');
    expect(world.state(id)).toMatchObject({ phase: 'stopped', wanted: 'stopped' });
  });

  it('a new agent recovers existing containers, and starts those that were only created', async () => {
    const resolvedImage = RESOLVED;
    const ids = await world.run({ resolvedImage }, 2);
    await world.clock.advance(2_000);
    const late = await world.run();
    await world.clock.advance(20); // created, not started
    await world.replaceAgent();
    expect(ids.map((id) => world.state(id))).toMatchObject([
      { phase: 'running', ready: true, resolvedImage },
      { phase: 'running', ready: true, resolvedImage },
    ]);
    expect(world.agent.record().capacity.promisedBytes).toBe(3 * 64 * MiB);
    await world.clock.advance(500);
    expect(world.state(late[0])?.phase).toBe('running');
    expect((await world.list()).length).toBe(3);
  });

  it('an agent that starts without an engine reports its last known containers as not ready', async () => {
    const ids = await world.run({}, 2);
    await world.clock.advance(10_000);
    world.engine.crash();
    await world.replaceAgent();
    const published = () => world.agent.record().containers.map(({ id, phase, ready }) => ({ id, phase, ready }));
    expect(world.agent.record().engine.state).toBe('unreachable');
    expect(published()).toEqual(ids.toSorted().map((id) => ({ id, phase: 'running', ready: false })));
    await expect(world.agent.power(ids[0] as never, 'stop')).rejects.toMatchObject({ code: 'engine-unavailable' });
    world.engine.recover();
    await world.clock.advance(20_000);
    expect(published()).toEqual(ids.toSorted().map((id) => ({ id, phase: 'running', ready: true })));
  });

  it('containers of another mesh are left alone and count as unmanaged', async () => {
    await world.run({}, 2);
    await world.clock.advance(2_000);
    world.agent.stop();
    const other = world.newAgent('mesh-two' as never);
    await other.start();
    expect(other.record().containers).toEqual([]);
    expect(other.record().unmanaged.length).toBe(2);
    expect(other.record().capacity.unmanagedBytes).toBe(128 * MiB);
    other.stop();
  });

  it('an outdated list does not bring back a removed container', async () => {
    world = await new HostWorld({ listMs: 300 }).started();
    const [id] = await world.run();
    if (id === undefined) throw new Error('no container');
    await world.clock.advance(29_100); // a list that shows the container was asked for at 30 s, and comes at 30.3 s
    await world.agent.remove(id, 'surplus');
    await world.clock.advance(5_000);
    expect(world.agent.record()).toMatchObject({ containers: [], capacity: { promisedBytes: 0 } });
    expect(world.kinds().filter((kind) => kind.startsWith('container.removed'))).toEqual(['container.removed']);
  });

  it('a manual copy of a container is unmanaged despite its labels', async () => {
    const [id] = await world.run();
    await world.clock.advance(2_000);
    const [ours] = await world.list();
    if (ours === undefined) throw new Error('no container');
    const copy = {
      name: 'copy',
      image: 'app:1',
      env: {},
      labels: ours.labels,
      memoryLimitBytes: 32 * MiB,
      cpuMilli: 0,
    };
    const made = world.engine.create(
      { ...copy, ports: [], volumes: [], files: [], stopGraceMs: 0, logMaxBytes: 1 },
      neverAborted,
    );
    await world.clock.advance(2_000);
    expect(world.agent.record().unmanaged).toMatchObject([{ engineId: await made, name: 'copy' }]);
    expect(world.state(id)).toMatchObject({ phase: 'running', engineId: ours.engineId });
  });

  it('a memory limit changed with docker update is counted', async () => {
    const [id] = await world.run();
    await world.clock.advance(2_000);
    world.engine.limit(world.engineIdOf(id), 512 * MiB);
    await world.clock.advance(30_000);
    expect(world.agent.record().capacity.promisedBytes).toBe(512 * MiB);
    world.engine.limit(world.engineIdOf(id), 0);
    await world.clock.advance(30_000);
    expect(world.agent.record().capacity.promisedBytes).toBe(64 * MiB);
  });

  it('a container stopped with docker stop restarts, and an event explains why', async () => {
    const [id] = await world.run();
    await world.clock.advance(2_000);
    await world.engine.stop(world.engineIdOf(id), 1_000, neverAborted);
    await world.clock.advance(2_000);
    expect(world.state(id)?.phase).toBe('running');
    expect(world.kinds()).toContain('container.stopped-externally');
  });

  it('an agent that stops leaves no timer and no stream behind', async () => {
    await world.run({}, 2);
    await world.clock.advance(200);
    world.agent.stop();
    await world.clock.advance(0);
    expect(world.clock.pending).toBe(0);
    expect(world.engine.readers).toBe(0);
  });
});

describe('the host record', () => {
  it('matches its schema, and is published once per change with rate limiting', async () => {
    const world = new HostWorld();
    const records: string[] = [];
    world.agent.onChange((record, json) => {
      expect(Check(HostRecord, record)).toBe(true);
      expect(canonicalJson(JSON.parse(json))).toBe(json);
      records.push(json);
    });
    await world.started();
    await world.run({ ports: [{ container: 80 }] }, 5);
    await world.clock.advance(2_000);
    const published = records.length;
    expect(new Set(records).size).toBe(published);
    expect(published).toBeLessThan(12);
    await world.clock.advance(300_000);
    expect(records.length).toBe(published);
  });
});

describe('ports', () => {
  it('are chosen from the range, skipping ports in use', async () => {
    const world = await new HostWorld().started();
    for (let port = 20_000; port < 29_998; port++) world.machine.taken.add(`tcp/${port}`);
    const ids = await world.run({ ports: [{ container: 80 }] }, 2);
    expect(ids.map((id) => world.state(id)?.ports[0]?.host).sort()).toEqual([29_998, 29_999]);
    expect(await world.ask({ image: 'app:1', memoryBytes: 64 * MiB, ports: [{ container: 80 }] })).toMatchObject({
      ok: false,
      refusal: { rule: 'port-taken' },
    });
  });
});
