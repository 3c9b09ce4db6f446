import { expect, it } from 'vitest';
import { historyOf } from '../../../console/screens/stacks/deploys/deploys/history-of.ts';
import type { OperationId } from '../../../protocol/ids.ts';
import type { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import type { Push } from '../../../protocol/schemas/stacks/git-stack.ts';

const at = (minute: number) => new Date(Date.UTC(2026, 0, 1, 0, minute)).toISOString();
const op = (name: string) => name as OperationId;
const revision = (number: number, operation: string, commit: string, minute: number) => ({
  number,
  operationId: op(operation),
  commit,
  createdAt: at(minute),
  createdBy: 'ann',
});

it('lists each deploy once, newest first, with what its push, operation and revision know', () => {
  const revisions = [revision(1, 'expired', 'a', 11), revision(2, 'pushed', 'b', 24), revision(3, 'rollback', 'b', 41)];
  const pushes = [
    { id: 'broken', commit: 'c', subject: 'Break it', createdAt: at(30), finishedAt: at(31) },
    { id: 'good', commit: 'b', subject: 'Add carts', operationId: op('pushed'), createdAt: at(20), finishedAt: at(24) },
  ] as Push[];
  const operations = [
    { id: 'running', createdAt: at(50) },
    { id: 'rollback', createdAt: at(40), finishedAt: at(42) },
    { id: 'pushed', createdAt: at(23), finishedAt: at(24) },
    { id: 'of a removed stack', createdAt: at(5) },
  ] as Operation[];
  const rows = historyOf({ revisions, createdAt: at(10) }, pushes, operations);
  expect(
    rows.map((row) => [row.key, row.revision?.number, row.origin?.subject, row.durationMs, row.isCurrent]),
  ).toEqual([
    ['running', undefined, undefined, undefined, false],
    ['rollback', 3, 'Add carts', 120_000, true],
    ['broken', undefined, 'Break it', 60_000, false],
    ['pushed', 2, 'Add carts', 240_000, false],
    ['expired', 1, undefined, undefined, false],
  ]);
});
