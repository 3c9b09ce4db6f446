import { beforeEach, describe, expect, it } from 'vitest';
import type { ContainerId } from '../../../../protocol/ids.ts';
import { MiB } from './auctioneer-fake.ts';
import { HostWorld } from './host-world.ts';

const neverAborted = new AbortController().signal;

describe('after a Docker command typed by hand', () => {
  let world: HostWorld;
  let id: ContainerId;
  let engineId: string;
  beforeEach(async () => {
    world = await new HostWorld().started();
    const [first] = await world.run({ health: { command: ['true'], intervalMs: 5_000 } });
    id = first as ContainerId;
    await world.clock.advance(12_000);
    engineId = world.engineIdOf(id);
  });

  it('a paused container is not ready, and is not restarted although Docker calls it unhealthy', async () => {
    world.engine.change(engineId, 'pause', { state: 'paused' });
    await world.clock.advance(0);
    expect(world.state(id)).toMatchObject({ phase: 'paused', ready: false });
    world.engine.setHealth(engineId, 'unhealthy');
    world.engine.change(engineId, 'unpause', { state: 'running' });
    await world.clock.advance(1_000);
    expect(world.state(id)).toMatchObject({ phase: 'running', ready: false });
    await world.clock.advance(5_000);
    expect(world.state(id)).toMatchObject({ ready: true, restarts: 0 });
  });

  it('a renamed container stays managed, also for the next agent', async () => {
    world.engine.change(engineId, 'rename', { name: 'mine' });
    await world.clock.advance(1_000);
    expect(world.state(id)).toMatchObject({ name: 'mine', ready: true });
    await world.replaceAgent();
    expect(world.state(id)).toMatchObject({ name: 'mine', ready: true });
  });

  it('new limits are reported', async () => {
    world.engine.limit(engineId, 99 * MiB);
    await world.clock.advance(1_000);
    expect(world.state(id)?.memoryBytes).toBe(99 * MiB);
  });

  it('a container that a user had stopped keeps running, also for the next agent', async () => {
    await world.agent.power(id, 'stop');
    await world.clock.advance(1_000);
    void world.engine.start(engineId, neverAborted);
    await world.clock.advance(6_000);
    await world.replaceAgent();
    expect(world.state(id)).toMatchObject({ phase: 'running', wanted: 'running', ready: true });
  });

  it('a kill is not a crash, but an exit is', async () => {
    await world.engine.kill(engineId, 'SIGKILL', neverAborted);
    await world.clock.advance(1_000);
    expect(world.state(id)?.lastCrash).toBeUndefined();
    world.engine.exit(engineId, 3);
    await world.clock.advance(1_000);
    expect(world.state(id)?.lastCrash?.detail).toBe('exited with code 3');
  });
});
