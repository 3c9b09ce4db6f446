import { expect, it } from 'vitest';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import { decisionsUnder, runningChildrenOf } from '../../../../agent/foundation/operations/core/children.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import { operationOf, stepOf } from '../../../unit/cli/operations.ts';
import { restoreOf } from '../../data/backups/scenario.ts';
import { begin, deployed, deployOf, drain, onMesh } from '../../framework/agent-scenario.ts';

const context = { actor: { id: 'admin', role: 'admin' }, signal: new AbortController().signal } as const;

it('retries cancelled operations with their options, and says what a child waits for', () =>
  onMesh({ hosts: 2, latencyMs: 2, localImages: ['other:1'] }, async (mesh) => {
    const { platform } = mesh.host(1);
    const retried = async (id: string) => {
      await mesh.cancel(1, id);
      expect(await mesh.finished(1, id)).toMatchObject({ state: 'cancelled', canCancel: false, canRetry: true });
      return begin(mesh, 1, await platform.retryOf(id, context));
    };
    await deployed(mesh, 1, deployOf('web', 2));
    const canary = { ...deployOf('web', 2, { image: 'other:1' }), canary: { count: 1 } };
    const id = (await retried(await begin(mesh, 1, canary))) as OperationId;
    await mesh.until('the hold', () =>
      /rollout continue team\/web/.test(platform.operation(id)?.waiting?.detail ?? ''),
    );
    await expect(platform.retryOf(id, context)).rejects.toThrow('has failed or was cancelled');

    const parent = operationOf('parent', [stepOf('Deploy web', 'running', { operationIds: [id] })]);
    expect(runningChildrenOf(parent.steps, platform.operation)).toMatchObject([{ id, done: 1, total: 2 }]);
    expect(decisionsUnder(parent, platform.operation)).toMatchObject([{ operationId: id, app: 'web' }]);
    expect(runningChildrenOf(parent.steps, () => undefined)).toEqual([]);

    await mesh.cancel(1, id);
    await mesh.finished(1, id);
    const again = await retried(await drain(mesh, 1, 2));
    expect(await mesh.finished(1, again)).toMatchObject({ kind: 'drain', state: 'succeeded', canRetry: false });
  }));

it('does not offer to retry a first deploy, whose failure has deleted the app', () =>
  onMesh({ hosts: 1, latencyMs: 2 }, async (mesh) => {
    const id = await begin(mesh, 1, deployOf('web', 1, { image: 'missing/image:1' }));
    await mesh.finished(1, id);
    const { platform } = mesh.host(1);
    await mesh.until('the deletion', () => platform.app('team', 'web') === undefined);
    expect(platform.operation(id)).toMatchObject({ state: 'failed', canRetry: false });
    await expect(platform.retryOf(id, context)).rejects.toThrow('Deploy again');
  }));

it('does not retry what deletes or replaces data, because its user must confirm that again', () =>
  onMesh({ hosts: 1, latencyMs: 2 }, async (mesh) => {
    const { platform, services, id: hostId } = mesh.host(1);
    const onData = { stack: 'team', volume: 'data' };
    await deployed(mesh, 1, { kind: 'volume.create', ...onData, hostId });
    await deployed(mesh, 1, { kind: 'backup.create', stack: 'team' });
    await deployed(mesh, 1, deployOf('web', 1));
    for (const command of [
      await restoreOf(mesh, 'team', { isDataOnly: true }),
      { kind: 'volume.reset', ...onData, toHostId: hostId },
      { kind: 'app.delete', stack: 'team', app: 'web' },
      { kind: 'stack.delete', stack: 'team', volumes: true, others: 'keep' },
    ] as const) {
      const id = (await begin(mesh, 1, command)) as OperationId;
      const key = operationRecords.key(id);
      const { catalog } = services;
      await mesh.finished(1, id);
      await mesh.settle(
        catalog.commit(catalog.draft([{ key, value: { ...catalog.get(key)?.value, state: 'failed' } }])),
      );
      expect(platform.operation(id), command.kind).toMatchObject({ state: 'failed', canRetry: false });
      await expect(platform.retryOf(id, context)).rejects.toThrow(/Repeat the command|shoal stack rm/);
    }
  }));
