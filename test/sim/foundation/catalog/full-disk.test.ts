import { describe, expect, it } from 'vitest';
import { msg } from '../../../../protocol/messages/message.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { deployed, deployOf, onEngines, onMesh, replicasOn } from '../../framework/agent-scenario.ts';
import { stackOn } from '../../stacks/deploys/stack-scenario.ts';
import { data, onData, onlyReplica, otherThan } from '../../storage/volumes/scenario.ts';

const three = { hosts: 3, seed: 1 };
/** Returns a name whose record has the given host as its steward. */
function nameFor(mesh: MemoryMesh, family: 'stacks' | 'apps/team', steward: number): string {
  const names = Array.from({ length: 100 }, (_, index) => `n${index}`);
  const name = names.find((each) => mesh.stewardOf(`${family}/${each}`) === steward);
  if (name === undefined) throw new Error(`h${steward} is the steward of none of the names`);
  return name;
}

describe('a host whose disk is full', () => {
  it('refuses changes with a clear error, reports not ready, and recovers when there is disk space', async () => {
    await onMesh(three, async (mesh) => {
      const host = mesh.host(3);
      host.disk.isFull = true;
      const stack = nameFor(mesh, 'stacks', 1);
      await expect(mesh.run(3, { kind: 'stack.put', stack })).rejects.toMatchObject({ code: 'not-stored' });
      const nothing = { code: 'not-stored', message: expect.stringContaining('nothing was changed') };
      await expect(mesh.run(3, { kind: 'stack.put', stack: 'y' })).rejects.toMatchObject(nothing);
      await mesh.advance(1_000);
      expect(mesh.host(1).platform.stacks.get('y')).toBeUndefined();
      expect(host.platform.readiness()).toEqual({ ready: false, reason: msg('hosts.not-ready-disk') });

      host.disk.isFull = false;
      await mesh.advance(10_000);
      expect(host.platform.readiness().ready).toBe(true);
      await mesh.run(3, { kind: 'stack.put', stack: 'y' });
      expect(host.disk.catalog).toContain('catalog/stacks/y');
    });
  });

  it('restarts and manages its containers, and accepts changes once there is disk space', async () => {
    await onMesh(three, async (mesh) => {
      await deployed(mesh, 1, deployOf('web', 3));
      const host = mesh.host(3);
      host.disk.isFull = true;
      mesh.kill(3);
      await mesh.restart(3);
      await mesh.advance(60_000);
      expect(
        mesh
          .host(1)
          .platform.hosts()
          .map(({ status }) => status),
      ).toEqual(['alive', 'alive', 'alive']);
      expect(onEngines(mesh, 'web', [host])).toHaveLength(1);
      expect(replicasOn(mesh, 'web')).toEqual([0, 1, 2]);

      host.disk.isFull = false;
      await mesh.advance(10_000);
      await mesh.run(3, { kind: 'stack.put', stack: 'y' });
      expect(host.disk.catalog).toContain('catalog/stacks/y');
    });
  });

  it('does not block changes to keys that it is the steward of, which are stored on two other disks', async () => {
    await onMesh(three, async (mesh) => {
      mesh.host(3).disk.isFull = true;
      const stack = nameFor(mesh, 'stacks', 3);
      await mesh.run(1, { kind: 'stack.put', stack });
      for (const number of [1, 2]) expect(mesh.host(number).disk.catalog).toContain(`catalog/stacks/${stack}`);
      const app = nameFor(mesh, 'apps/team', 3);
      await deployed(mesh, 2, deployOf(app, 3));
      expect(replicasOn(mesh, app)).toEqual([0, 1, 2]);
    });
  });

  it('gives up its keys until it has space again, so that the deploy of a stack does not wait for it', async () => {
    await onMesh(three, async (mesh) => {
      const stack = nameFor(mesh, 'stacks', 3);
      mesh.host(3).disk.isFull = true;
      await stackOn(mesh, stack).up({ web: '' });
      const stewardOf = (via: number) => mesh.host(via).services.view.stewardOf(`stacks/${stack}`);
      expect(new Set([1, 2, 3].map(stewardOf)).size).toBe(1);
      mesh.host(3).disk.isFull = false;
      await mesh.until('its keys are back', () => stewardOf(1) === mesh.host(3).id, 10_000);
    });
  });

  it('fails a change when no second disk can store it', async () => {
    await onMesh({ hosts: 2, seed: 1 }, async (mesh) => {
      mesh.host(2).disk.isFull = true;
      const stack = nameFor(mesh, 'stacks', 2);
      await expect(mesh.run(1, { kind: 'stack.put', stack })).rejects.toMatchObject({ code: 'not-stored' });
    });
  });
});

it('moves a volume away from a host whose disk is full', () =>
  onMesh(three, async (mesh) => {
    await deployed(mesh, 1, deployOf('db', 1, { volumes: [data] }));
    const { host } = onlyReplica(mesh);
    const other = otherThan(mesh, host);
    host.disk.isFull = true;
    await deployed(mesh, other.number, { kind: 'volume.move', ...onData, toHostId: other.id });
    expect(onlyReplica(mesh).host.name).toBe(other.name);
  }));
