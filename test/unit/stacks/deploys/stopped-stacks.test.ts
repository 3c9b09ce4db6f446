import { expect, it } from 'vitest';
import { overlay } from '../../../../agent/foundation/catalog/core/overlay.ts';
import { historyOf } from '../../../../agent/foundation/catalog/core/record-kind.ts';
import type { CatalogView } from '../../../../agent/foundation/catalog/core/verdict.ts';
import { settleConflict } from '../../../../agent/stacks/deploys/core/conflicts.ts';
import { markChanged } from '../../../../agent/workloads/apps/core/stacks.ts';
import { isAppStopped, stoppedStackGuard, withStop } from '../../../../agent/workloads/apps/core/stopped-stacks.ts';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import type { OperationId } from '../../../../protocol/ids.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';

const key = stackRecords.key('shop');
const shop: StackRecord = { id: 'shop', name: 'shop', createdAt: new Date(1).toISOString() };
const stop = { reason: 'rename', operationId: 'op_1' as OperationId } as const;
const stopped = withStop(shop, stop, 10);
const empty: CatalogView = { get: () => undefined, list: () => [], listReadable: () => [] };
const viewOf = (kept: StackRecord, lost?: StackRecord) =>
  overlay(empty, [{ key, value: kept }, ...(lost ? [{ key: `${historyOf(key)}1`, value: lost }] : [])]);

it('stops all apps but those that wait for their turn', () => {
  const view = viewOf(withStop(shop, { ...stop, runningApps: ['db'] }));
  expect(['web', 'db'].map((app) => isAppStopped(view, 'shop', app))).toEqual([true, false]);
});

it.each<[Command, string | undefined]>([
  [{ kind: 'app.delete', stack: 'shop', app: 'web' }, 'in-progress'],
  [{ kind: 'stack.delete', stack: 'shop' }, undefined],
])('answers %j in a stopped stack with %s', (command, code) => {
  const actor = { id: 'root', role: 'admin' } as const;
  expect(stoppedStackGuard.refuse?.(command, { type: 'stack', stack: 'shop' }, viewOf(stopped), actor)?.code).toBe(
    code,
  );
});

it.each([
  ['a stop and later settings', markChanged(shop, 'settingsMs', 20), stopped, [stop]],
  ['a stop and a later start', stopped, withStop(stopped, undefined, 20), [undefined]],
  ['a start and an earlier stop', withStop(stopped, undefined, 20), stopped, []],
  ['the stop of an earlier stack of that name', { ...shop, createdAt: new Date(5).toISOString() }, stopped, []],
])('settles a conflict between %s', (_title, kept, lost, stops) => {
  const writes = settleConflict(viewOf(kept, lost), 'shop', () => false, 30);
  expect(writes.map(({ value }) => (value as StackRecord).stop)).toEqual(stops);
});
