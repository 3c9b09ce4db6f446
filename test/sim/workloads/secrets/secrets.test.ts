import { describe, expect, it } from 'vitest';
import { stewardKeyOf } from '../../../../agent/workloads/secrets/records.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { begin, deployed, deployOf, keptBy, onMesh, settledAt } from '../../framework/agent-scenario.ts';

const three = { hosts: 3, latencyMs: 2 };
const web = { stack: 'team', app: 'web', cluster: 'default' } as const;
const secrets = [{ name: 'db' }, { name: 'db', env: 'DB' }];
const remove = { kind: 'secret.delete', stack: 'team', secret: 'db' } as const;

function set(mesh: MemoryMesh, via: number, value: string) {
  const encrypted = mesh.host(via).platform.secrets.encrypt('team', 'db', Buffer.from(value));
  return mesh.run(via, { kind: 'secret.set', stack: 'team', secret: 'db', encrypted });
}

/** Returns `file/variable` for each running container of an app, as it was started. */
const seen = (mesh: MemoryMesh, app = 'web'): string[] =>
  mesh.hosts.flatMap(({ engine }) =>
    engine.containers
      .filter(({ name, state }) => name.startsWith(`team-${app}-`) && state === 'running')
      .map(({ engineId }) => engine.startedWith(engineId))
      .map(({ files, env }) => `${files.get('/run/secrets/db')}/${env.DB}`),
  );
const on = (...hosts: string[]) => ({ constraints: [{ label: 'host', op: 'in' as const, values: hosts }] });
const listed = (mesh: MemoryMesh) => mesh.running.map(({ platform }) => platform.secrets.list());

describe('secrets', () => {
  it('survive restarts and a reboot without other hosts, and are erased with the container', async () => {
    await onMesh(three, async (mesh) => {
      await set(mesh, 1, 'one');
      await deployed(mesh, 1, deployOf('web', 1, { secrets, ...on('h3') }));
      await mesh.run(1, { kind: 'app.put', stack: 'team', app: 'web', onHostLoss: { replace: 'never', afterMs: 0 } });
      const { engine, secretFiles } = mesh.host(3);
      const [{ engineId = '' } = {}] = engine.containers;
      mesh.kill(3);
      await mesh.restart(3);
      await mesh.advance(2_000);
      expect([...secretFiles.files.values()]).toEqual(['one']);

      await set(mesh, 1, 'two');
      await mesh.advance(2_000);
      expect(seen(mesh)).toEqual(['one/one']);
      engine.exit(engineId, 1);
      await settledAt(mesh, 'web', 1);
      expect(seen(mesh)).toEqual(['two/one']);

      mesh.kill(3);
      engine.crash();
      secretFiles.files.clear();
      mesh.partition([1, 2], [3]);
      engine.recover();
      await mesh.restart(3);
      await settledAt(mesh, 'web', 1);
      expect(seen(mesh)).toEqual(['two/one']);

      mesh.heal();
      await mesh.advance(10_000);
      await deployed(mesh, 1, { kind: 'app.undeploy', ...web });
      await mesh.until('no files', () => secretFiles.files.size === 0);
    });
  });

  it('reach a sidecar, also after an agent restart, and a job', async () => {
    await onMesh({ ...three, hosts: 1 }, async (mesh) => {
      await set(mesh, 1, 'one');
      await deployed(mesh, 1, deployOf('web', 1, { sidecars: [{ name: 'side', image: 'test:1', secrets }] }));
      expect(seen(mesh).filter((values) => values === 'one/one')).toHaveLength(1);
      await expect(mesh.run(1, remove)).rejects.toThrow('is used by 1 app: web');
      mesh.kill(1);
      await mesh.restart(1);
      await mesh.advance(5_000);
      const { engine, secretFiles } = mesh.host(1);
      expect([...secretFiles.files.values()]).toEqual(['one']);
      await deployed(mesh, 1, { kind: 'app.undeploy', ...web });
      await mesh.until('no files', () => secretFiles.files.size === 0 && engine.containers.length === 0);

      await begin(mesh, 1, { ...deployOf('task', 1, { secrets }), mode: 'job' });
      await mesh.until('the run', () => seen(mesh, 'task').length === 1);
      expect(seen(mesh, 'task')).toEqual(['one/one']);
    });
  });

  it('have their current value after a restart and after a rollback', async () => {
    await onMesh(three, async (mesh) => {
      await set(mesh, 1, 'one');
      await deployed(mesh, 1, deployOf('web', 2, { secrets }));
      await set(mesh, 2, 'two');
      await deployed(mesh, 2, { kind: 'app.restart', ...web });
      expect(seen(mesh)).toEqual(['two/two', 'two/two']);

      await deployed(mesh, 1, deployOf('web', 2, { image: 'test:2' }));
      await mesh.run(1, remove);
      const rollback = { kind: 'app.rollback', ...web } as const;
      await expect(mesh.run(1, rollback)).rejects.toThrow('Create it with: shoal secret set team/db');
      await set(mesh, 1, 'three');
      await deployed(mesh, 1, rollback);
      expect(seen(mesh)).toEqual(['three/three', 'three/three']);
    });
  });

  it('must exist for a deploy, must be text for a variable, and cannot be deleted while in use', async () => {
    await onMesh(three, async (mesh) => {
      await expect(mesh.run(1, deployOf('web', 1, { secrets }))).rejects.toMatchObject({
        code: 'invalid-request',
        fieldErrors: [{ pointer: '/spec/secrets/0/name' }, { pointer: '/spec/secrets/1/name' }],
      });
      expect(mesh.host(1).platform.apps()).toEqual([]);

      await set(mesh, 1, 'hun\0ter');
      const { problem } = await mesh.finished(1, await begin(mesh, 1, deployOf('web', 1, { secrets })));
      expect(problem?.detail).toContain('"team/db": It cannot be the variable DB');

      await deployed(mesh, 1, deployOf('file', 1, { secrets: [{ name: 'db' }] }));
      await expect(mesh.run(2, remove)).rejects.toThrow('is used by 1 app: file');
      for (const app of ['file', 'web'])
        await mesh.run(1, { kind: 'app.delete', stack: 'team', app }).catch(() => undefined);
      await mesh.until('the apps are gone', () => mesh.host(2).platform.stacks.get('team')?.item.status === 'empty');
      expect(await keptBy(mesh, 2, 'team')).toContain('still has 1 secret: db');
    });
  });

  it('must stay text while an app uses them as a variable', async () => {
    await onMesh({ ...three, hosts: 1 }, async (mesh) => {
      await set(mesh, 1, 'one');
      await deployed(mesh, 1, deployOf('file', 1, { secrets: [{ name: 'db' }] }));
      await set(mesh, 1, 'hun\0ter');
      await set(mesh, 1, 'three');
      await deployed(mesh, 1, deployOf('web', 1, { sidecars: [{ name: 'side', image: 'test:1', secrets }] }));
      const notUtf8 = mesh.host(1).platform.secrets.encrypt('team', 'db', Buffer.of(0xff));
      for (const source of [{ encrypted: notUtf8 }, { fromVersion: 2 }])
        await expect(mesh.run(1, { kind: 'secret.set', stack: 'team', secret: 'db', ...source })).rejects.toThrow(
          'is an environment variable of 1 app: web.',
        );
      expect(listed(mesh)).toMatchObject([[{ version: 3 }]]);
    });
  });

  it('are restored if a deletion races with a deploy', async () => {
    await onMesh({ hosts: 4, latencyMs: 20 }, async (mesh) => {
      await set(mesh, 1, 'one');
      await mesh.advance(1_000);
      const steward = mesh.stewardOf(stewardKeyOf('team'));
      const deploying = mesh.begin((steward % 4) + 1, deployOf('web', 2, { secrets }));
      await mesh.run(steward, remove);
      const { operationId = '' } = await mesh.settle(deploying);
      expect((await mesh.finished(1, operationId)).state).toBe('succeeded');
      await mesh.until('the restored secret', () => listed(mesh).every((list) => list.length === 1));
      expect(seen(mesh)).toEqual(['one/one', 'one/one']);
    });
  });

  it('are restored if one side of a partition deletes what the other deploys, and keep the versions of both', async () => {
    await onMesh({ hosts: 4, latencyMs: 2 }, async (mesh) => {
      await set(mesh, 1, 'one');
      await mesh.advance(1_000);
      mesh.partition([1, 2], [3, 4]);
      await mesh.advance(15_000);
      await set(mesh, 1, 'left');
      await deployed(mesh, 1, deployOf('web', 1, { secrets }));
      await set(mesh, 3, 'right');
      await mesh.run(3, remove);
      mesh.heal();
      await mesh.until('the same secret everywhere', () => listed(mesh).every(([db]) => db?.version === 3));
      // A steward that got the app before its host's record has started a second container.
      const counts = () => [seen(mesh), ...mesh.running.map(({ platform }) => platform.containers())];
      await mesh.until('one container everywhere', () => counts().every(({ length }) => length === 1));
      await deployed(mesh, 4, { kind: 'app.restart', ...web });
      expect(seen(mesh)).toEqual(['right/right']);
      await mesh.run(4, { kind: 'secret.set', stack: 'team', secret: 'db', fromVersion: 2 });
      await deployed(mesh, 4, { kind: 'app.restart', ...web });
      expect(seen(mesh)).toEqual(['left/left']);
      const restored = mesh.host(1).platform.events({ kind: 'secret.restored' });
      expect(restored.length).toBeGreaterThan(0);
    });
  });
});
