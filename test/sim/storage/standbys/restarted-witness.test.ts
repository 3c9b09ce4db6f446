import { expect, it } from 'vitest';
import type { MemoryHost } from '../../../framework/memory-host.ts';
import { onMesh } from '../../framework/agent-scenario.ts';
import { three } from '../volumes/scenario.ts';
import { eventsOn, isolate, volumeOn, withStandby } from './scenario.ts';

const isWriting = ({ engine }: MemoryHost) => engine.containers.some(({ state }) => state === 'running');

it('grants no lease to a host against which it voted before a restart, also with a full disk', () =>
  onMesh(three, async (mesh) => {
    const { source, standby, third } = await withStandby(mesh, true);
    // The witness votes, but cannot store the promotion.
    third.disk.isFull = true;
    isolate(mesh, source);
    await mesh.until('the promotion', () => volumeOn(standby).hostId === standby.id);
    mesh.kill(third.number);
    mesh.heal();
    isolate(mesh, standby);
    await mesh.restart(third.number);
    let hasWritten = false;
    mesh.clock.every(100, () => {
      hasWritten ||= isWriting(source);
    });
    await mesh.advance(14_000);
    expect(hasWritten).toBe(false);
  }));

it('keeps the writer running when all agents restart at once', () =>
  onMesh(three, async (mesh) => {
    const { source } = await withStandby(mesh, true);
    for (const { number } of mesh.hosts) mesh.kill(number);
    await mesh.restart(source.number);
    await mesh.advance(5_000);
    for (const host of mesh.hosts) if (host !== source) await mesh.restart(host.number);
    await mesh.advance(25_000);
    expect([isWriting(source), eventsOn(source, 'volume.fenced')]).toEqual([true, []]);
  }));
