import { describe, expect, it } from 'vitest';
import { msg } from '../../../../protocol/messages/message.ts';
import { deployed, deployOf, onEngines, onMesh, seeds, settledAt } from '../../framework/agent-scenario.ts';

const hosts = { hosts: 4, latencyMs: 2 };
/** Longer than an isolated member waits before it treats the other members as dead. */
const LONG_MS = 60_000;

describe('an evicted host', () => {
  it('is notified, removes its containers and starts no new ones', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...hosts, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 4));
        const victim = mesh.host(3);
        await mesh.run(1, { kind: 'member.evict', hostId: victim.id, reason: 'a test' });
        await settledAt(
          mesh,
          'web',
          4,
          [1, 2, 4].map((number) => mesh.host(number)),
        );
        await mesh.until('an empty evicted host', () => onEngines(mesh, 'web', [victim]).length === 0, 10_000);
        await mesh.advance(LONG_MS);
        expect(onEngines(mesh, 'web', [victim])).toEqual([]);
        expect(victim.platform.readiness()).toEqual({ ready: false, reason: msg('hosts.not-ready-evicted') });
        await expect(mesh.run(3, { kind: 'stack.put', stack: 'more' })).rejects.toMatchObject({ code: 'evicted' });
      });
    }
  });

  it('is notified when it restarts, if it was down during the eviction', async () => {
    for (const seed of seeds(3)) {
      await onMesh({ ...hosts, seed }, async (mesh) => {
        await deployed(mesh, 1, deployOf('web', 4));
        const victim = mesh.host(3);
        mesh.kill(3);
        await mesh.run(1, { kind: 'member.evict', hostId: victim.id, reason: 'a test' });
        await mesh.advance(2_000);
        await mesh.restart(3);
        await mesh.until('an empty evicted host', () => onEngines(mesh, 'web', [victim]).length === 0, 20_000);
        await mesh.advance(LONG_MS);
        expect(onEngines(mesh, 'web', [victim])).toEqual([]);
        await settledAt(mesh, 'web', 4);
      });
    }
  });
});
