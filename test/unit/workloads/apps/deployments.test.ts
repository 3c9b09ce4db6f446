import { describe, expect, it } from 'vitest';
import { type AppOperationRecord, isAppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { newWorld, type World } from '../../../framework/model-world.ts';

const names = { stack: 'web', app: 'shop' } as const;
const inDefault = { ...names, cluster: 'default' } as const;
const spec = (tag = '1'): VersionSpec => ({ image: `nginx:${tag}` });
const deploy = (replicas: number, tag = '1') =>
  ({ kind: 'app.deploy', ...inDefault, replicas, spec: spec(tag) }) as const;
const scale = (replicas: number) => ({ kind: 'app.scale', ...inDefault, replicas }) as const;

function started(world: World, command: Parameters<World['do']>[0]): AppOperationRecord {
  const { operation } = world.do(command);
  if (operation === undefined || !isAppOperation(operation)) throw new Error('no operation was started');
  return operation;
}

/** Ends an operation, as the controller would. */
const finish = (world: World, { id }: AppOperationRecord, state: AppOperationRecord['state'] = 'succeeded') =>
  world.change<AppOperationRecord>(`operations/${id}`, { state });

const deploymentsOf = (world: World) => world.get<App>('apps/web/shop')?.deployments;

/** Changes the deployment, as the controller would. */
function change(world: World, how: (deployment: Deployment) => Partial<Deployment>): void {
  const deployments = (deploymentsOf(world) ?? []).map((deployment) => ({ ...deployment, ...how(deployment) }));
  world.change<App>('apps/web/shop', { deployments });
}

describe('deploy', () => {
  it('creates the app, version, deployment and operation in one step', () => {
    const world = newWorld();
    const operation = started(world, deploy(3));
    expect(operation).toMatchObject({ kind: 'deploy', state: 'running', version: 1, replicas: 3, cluster: 'default' });
    expect(operation.created).toEqual({ app: true, version: true });
    expect(operation).not.toHaveProperty('previous');
    expect(world.get('apps/web/shop')).toMatchObject({ latestVersion: 1, uid: operation.appUid });
    expect(world.get('versions/web/shop/000001')).toMatchObject({ number: 1, appUid: operation.appUid });
    expect(deploymentsOf(world)).toEqual([{ cluster: 'default', version: 1, replicas: 3, operationId: operation.id }]);
    expect(world.get(`operations/${operation.id}`)).toEqual(operation);
  });

  it('of only a new image keeps the digests and platforms of the sidecars', () => {
    const world = newWorld();
    const extras = {
      extraImages: { tail: `tail@sha256:${'a'.repeat(64)}` },
      extraPlatforms: { tail: ['linux/arm64'] },
    };
    const sidecars = [{ name: 'tail', image: 'tail:1' }];
    finish(world, started(world, { ...deploy(1), spec: { ...spec(), sidecars }, ...extras }));
    started(world, { kind: 'app.deploy', ...inDefault, image: 'nginx:2' });
    expect(world.get('versions/web/shop/000002')).toMatchObject({ spec: { image: 'nginx:2', sidecars }, ...extras });
  });

  it('remembers what to restore, and keeps other clusters', () => {
    const world = newWorld();
    world.do({ kind: 'cluster.put', cluster: 'edge', selector: [] });
    finish(world, started(world, deploy(3)));
    const edge = started(world, { ...deploy(1), cluster: 'edge' });
    const next = started(world, deploy(2, '2'));
    expect(next).toMatchObject({ kind: 'upgrade', previous: { version: 1, replicas: 3 } });
    // The version of a rollout is kept even if the rollout fails.
    expect(next).not.toHaveProperty('created');
    expect(deploymentsOf(world)).toMatchObject([
      { cluster: 'default', version: 2, replicas: 2 },
      { cluster: 'edge', version: 1, replicas: 1, operationId: edge.id },
    ]);
  });

  it('refuses maxSurge 0 with maxUnavailable 0, whether they come from the app or the request', () => {
    const world = newWorld();
    finish(world, started(world, deploy(3)));
    const refusal = {
      ok: false,
      code: 'invalid-request',
      detail: expect.stringMatching(/maxSurge 0 and maxUnavailable 0/),
    };
    const settings = { kind: 'app.put', ...names } as const;
    expect(world.ask({ ...settings, rollout: { maxSurge: 0, maxUnavailable: 0 } })).toMatchObject(refusal);
    world.do({ ...settings, rollout: { maxSurge: 0 } });
    expect(world.ask({ ...deploy(3, '2'), rollout: { maxUnavailable: 0 } })).toMatchObject(refusal);
    expect(world.ask(deploy(3, '2'))).toMatchObject({ ok: true });
  });

  it('refuses hold without blue-green, and more canaries than replicas', () => {
    const world = newWorld();
    finish(world, started(world, deploy(3)));
    expect(world.ask({ ...deploy(3, '2'), hold: true })).toMatchObject({
      ok: false,
      fieldErrors: [{ pointer: '/hold' }],
    });
    expect(world.ask({ ...deploy(3, '2'), canary: { count: 4 } })).toMatchObject({
      ok: false,
      fieldErrors: [{ pointer: '/canary/count' }],
    });
    expect(world.ask({ ...deploy(3, '2'), canary: { count: 3 } })).toMatchObject({ ok: true });
    expect(world.ask({ ...deploy(3, '2'), hold: true, rollout: { strategy: 'blue-green' } })).toMatchObject({
      ok: true,
    });
  });

  describe('during a rollback', () => {
    /** Rolls back from version 2 to version 1. `reached` lists the versions that were deployed successfully. */
    function rollingBack(reached: readonly number[]): World {
      const world = newWorld();
      finish(world, started(world, deploy(3)));
      started(world, deploy(3, '2'));
      change(world, () => ({ reached: [...reached] }));
      expect(started(world, { kind: 'app.rollback', ...inDefault, to: 1 })).toMatchObject({ kind: 'rollback' });
      return world;
    }

    it('reverts to the target of the rollback, not to the version being left', () => {
      const world = rollingBack([1]);
      started(world, deploy(3, '3'));
      expect(deploymentsOf(world)).toMatchObject([{ version: 3, rollout: { from: { version: 1 } } }]);
    });

    it('reverts to the version being left if the target of the rollback failed or was never reached', () => {
      const untried = rollingBack([2]);
      started(untried, deploy(3, '3'));
      expect(deploymentsOf(untried)).toMatchObject([{ version: 3, rollout: { from: { version: 2 } } }]);

      const failed = rollingBack([1, 2]);
      const paused = { by: 'failure', detail: 'it does not start', at: '2030-01-01T00:00:00.000Z' } as const;
      change(failed, ({ rollout }) => (rollout === undefined ? {} : { rollout: { ...rollout, paused } }));
      started(failed, deploy(3, '3'));
      expect(deploymentsOf(failed)).toMatchObject([{ version: 3, rollout: { from: { version: 2 } } }]);
    });

    it('remains a rollback that pauses on failure if only the replica count changes', () => {
      const world = rollingBack([1]);
      started(world, { kind: 'app.deploy', ...inDefault, version: 1, replicas: 5 });
      expect(deploymentsOf(world)).toMatchObject([{ version: 1, replicas: 5, rollout: { onFailure: 'pause' } }]);
    });
  });

  it('defaults to the deployed version, even if newer versions exist', () => {
    const world = newWorld();
    finish(world, started(world, deploy(3)));
    world.do({ kind: 'version.create', ...names, spec: spec('2') });
    expect(started(world, { kind: 'app.deploy', ...inDefault, replicas: 4 })).toMatchObject({
      version: 1,
      replicas: 4,
    });
    // The spec of the deployed version does not create a new version.
    expect(started(world, deploy(5))).toMatchObject({ version: 1, replicas: 5 });
    expect(world.get<App>('apps/web/shop')?.latestVersion).toBe(2);
    world.do({ kind: 'cluster.put', cluster: 'edge', selector: [] });
    expect(started(world, { kind: 'app.deploy', ...names, cluster: 'edge' })).toMatchObject({ version: 2 });
  });

  it('refuses an action on a rollout that has been superseded', () => {
    const world = newWorld();
    finish(world, started(world, deploy(3)));
    const seen = started(world, { ...deploy(3, '2'), canary: { count: 1 } });
    const abort = { kind: 'app.rollout', ...inDefault, action: 'abort' } as const;
    expect(world.ask({ ...abort, operationId: seen.id })).toMatchObject({ ok: true });
    const next = started(world, { ...deploy(3, '3'), canary: { count: 1 } });
    const refusal = { ok: false, code: 'conflict', detail: expect.stringContaining(next.id) };
    expect(world.ask({ ...abort, operationId: seen.id })).toMatchObject(refusal);
    expect(world.ask({ ...abort, operationId: next.id })).toMatchObject({ ok: true });
    expect(world.ask(abort)).toMatchObject({ ok: true });
  });

  it('succeeds at once and changes only the time of the choice if the desired state is already reached', () => {
    const world = newWorld();
    finish(world, started(world, deploy(3)));
    const before = world.get('apps/web/shop');
    const again = started(world, deploy(3));
    expect(again).toMatchObject({ state: 'succeeded', finishedAt: again.createdAt });
    expect(world.get('apps/web/shop')).toEqual({ ...(before as object), changedMs: expect.anything() });
  });

  it.each(['failed', 'cancelled'] as const)(
    'retries the same desired state after an operation ended as %s',
    (state) => {
      const world = newWorld();
      finish(world, started(world, deploy(3)), state);
      expect(started(world, deploy(3))).toMatchObject({ state: 'running' });
    },
  );
});

describe('while an operation runs', () => {
  it('a request with the same goal joins it', () => {
    const world = newWorld();
    const first = started(world, deploy(3));
    const verdict = world.do(deploy(3));
    expect(verdict).toMatchObject({ writes: [{ key: 'apps/web/shop' }], operation: { id: first.id } });
    expect(world.do(scale(3)).operation?.id).toBe(first.id);
  });

  it('a request with another goal supersedes it and inherits the state to restore', () => {
    const world = newWorld();
    finish(world, started(world, deploy(1)));
    const second = started(world, deploy(2, '2'));
    const third = started(world, deploy(5, '3'));
    expect(third).toMatchObject({ kind: 'upgrade', version: 3, replicas: 5, previous: { version: 1, replicas: 1 } });
    const ended = world.get<AppOperationRecord>(`operations/${second.id}`);
    expect(ended).toMatchObject({ state: 'superseded', problem: { code: 'superseded', instance: second.id } });
    expect(ended?.problem?.detail).toContain(third.id);
  });

  it('one that is being cancelled is not joined', () => {
    const world = newWorld();
    const first = started(world, deploy(3));
    world.do({ kind: 'operation.cancel', stack: 'web', stewardKey: 'apps/web/shop', operationId: first.id });
    expect(world.do(deploy(3)).operation?.id).not.toBe(first.id);
  });

  it('an undeploy does not join a scale to 0', () => {
    const world = newWorld();
    finish(world, started(world, deploy(3)));
    const scaled = started(world, scale(0));
    expect(scaled).toMatchObject({ toRemove: 3 });
    const gone = started(world, { kind: 'app.undeploy', ...inDefault });
    expect(gone).toMatchObject({ kind: 'undeploy', replicas: 0, previous: { version: 1, replicas: 3 } });
    expect(world.do({ kind: 'app.undeploy', ...inDefault }).operation?.id).toBe(gone.id);
  });
});

describe('cancel', () => {
  it('is recorded once, and is refused if the operation has ended or belongs to another stack', () => {
    const world = newWorld();
    const { id } = started(world, deploy(3));
    const cancel = { kind: 'operation.cancel', stack: 'web', stewardKey: 'apps/web/shop', operationId: id } as const;
    expect(world.do(cancel).body).toMatchObject({ id, state: 'running', cancelRequested: true });
    expect(world.do(cancel).writes).toEqual([]);
    expect(world.ask({ ...cancel, stack: 'other' })).toMatchObject({ code: 'not-found' });
    world.change<AppOperationRecord>(`operations/${id}`, { state: 'cancelled' });
    expect(world.ask(cancel)).toMatchObject({ ok: false, code: 'conflict' });
  });
});

describe('delete', () => {
  it('supersedes running operations, scales to 0, and returns the same operation when repeated', () => {
    const world = newWorld();
    world.do({ kind: 'cluster.put', cluster: 'edge', selector: [] });
    finish(world, started(world, deploy(3)));
    const edge = started(world, { ...deploy(2), cluster: 'edge' });
    const operation = started(world, { kind: 'app.delete', ...names });
    expect(operation).toMatchObject({ kind: 'delete-app', toRemove: 5 });
    expect(world.get(`operations/${edge.id}`)).toMatchObject({ state: 'superseded', problem: { code: 'superseded' } });
    expect(world.get('apps/web/shop')).toMatchObject({ state: 'deleting', deletedBy: operation.id });
    expect(deploymentsOf(world)?.map(({ replicas }) => replicas)).toEqual([0, 0]);
    expect(world.do({ kind: 'app.delete', ...names })).toMatchObject({ writes: [], operation: { id: operation.id } });
  });

  it('cannot be cancelled, and blocks other changes to the app', () => {
    const world = newWorld();
    finish(world, started(world, deploy(3)));
    const { id } = started(world, { kind: 'app.delete', ...names });
    expect(
      world.ask({ kind: 'operation.cancel', stack: 'web', stewardKey: 'apps/web/shop', operationId: id }),
    ).toMatchObject({ code: 'conflict' });
    for (const command of [deploy(1), scale(1), { kind: 'app.put', ...names } as const]) {
      expect(world.ask(command)).toMatchObject({ ok: false, code: 'in-progress' });
    }
  });
});
