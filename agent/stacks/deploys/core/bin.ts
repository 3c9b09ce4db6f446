import { operationName } from '../../../../protocol/foundation/operation-messages.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { isSequential, type SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import type { StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { readOperation, supersedeOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { runningOperationsOf, stackOf } from '../../../foundation/operations/core/locks.ts';
import { currentCopy } from '../../../storage/volumes/core/copies.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { takenRoutesOf } from '../../../traffic/ingress/core/route-decisions.ts';
import { routeRecords } from '../../../traffic/ingress/records.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { newStop, refuseStopped, withStop } from '../../../workloads/apps/core/stopped-stacks.ts';
import { appRecords, stackRecords } from '../../../workloads/apps/records.ts';
import { liveSecrets } from '../../../workloads/secrets/core/usage.ts';
import { gitStackRecords } from '../git-records.ts';
import { settingsRecords } from '../records.ts';
import { endOfBinMs } from './expiry.ts';
import { finishWrites } from './finish-writes.ts';
import { asStackRun, type StackKind, startOnStack } from './operation-types.ts';
import { refuseOthers } from './others.ts';
import { runningOperationOf } from './stacks.ts';
import { startRemoval } from './start-removal.ts';

/** These operations need the stack's apps to finish, and also to undo their work. */
const UNINTERRUPTIBLE = /^(database-|restore$)/;

const volumesIn = (view: CatalogView, stack: string) => view.list(volumeRecords.prefix(stack));

/** Checks whether a stack is a preview or a fork, is being deleted already, or has nothing that a user could miss. */
function skipsBin(view: CatalogView, { name, fork, preview }: StackRecord): boolean {
  if (fork || preview || runningOperationOf(view, name)?.kind === 'stack-remove') return true;
  const contents = [view.list(appRecords.prefix(name)), volumesIn(view, name), liveSecrets(view, name)];
  const source = view.get(gitStackRecords.key(name)) ?? view.get(settingsRecords.key(name));
  return source === undefined && contents.every(({ length }) => length === 0);
}

/** Returns the operation that is stopping or starting a stack, if it is of this kind. */
function runningOfStop(view: CatalogView, { stop }: StackRecord, kind: StackKind) {
  const operation = stop && readOperation(view, stop.operationId);
  return operation?.state === 'running' && operation.kind === kind ? operation : undefined;
}

/** Moves a stack to the bin, or starts deleting it. */
export function removeStack(command: CommandOf<'stack.delete'>, view: CatalogView, context: DecideContext): Verdict {
  const { stack, volumes: deletesVolumes = false } = command;
  const record = readStack(view, stack);
  const key = stackRecords.key(stack);
  const stopped = refuseStopped(view, stack);
  if (stopped && (record?.stop?.reason === 'rename' || command.others === 'keep')) return stopped;
  if (!command.toBin || record === undefined || skipsBin(view, record)) return startRemoval(command, view, context);
  if (stopped && record.stop?.bin) {
    const operation = record.stop.bin.deletesVolumes === deletesVolumes && runningOfStop(view, record, 'stack-bin');
    return operation ? { ok: true, writes: [], body: operation, primaryKey: key, operation } : stopped;
  }
  const running = runningOperationsOf(view).filter((operation) => stackOf(operation) === stack);
  const busy = running.find(({ kind }) => UNINTERRUPTIBLE.test(kind));
  if (busy) return refuse('in-progress', msg('operations.locked', { id: busy.id, title: operationName(busy) }));
  const started =
    refuseOthers(view, { ...command, others: 'remove' }) ??
    startOnStack('stack-bin', stack, { apps: [] }, view, context);
  if (!started.ok) return started;
  const { operation } = started;
  const pushes = running.flatMap((push) =>
    push.kind === 'push'
      ? supersedeOperation(withoutPause(push), msg('stopped-stacks.interrupted'), context.nowMs)
      : [],
  );
  const ended = endOfDeploy(overlay(view, started.writes), runningOperationOf(view, stack)?.id);
  const stop = {
    ...newStop(view, stack, 'bin', operation.id),
    // An undelete may not have started all apps yet.
    ...(record.stop && { runningApps: record.stop.runningApps ?? [] }),
    bin: { removedAt: operation.createdAt, deletesVolumes },
  };
  const value = withStop(readStack(overlay(view, ended), stack) ?? record, stop, context.nowMs);
  const writes = [...started.writes, ...pushes, ...ended.filter((write) => write.key !== key), { key, value }];
  return { ok: true, writes, body: operation, primaryKey: key, operation };
}

const withoutPause = ({ paused: _, ...operation }: SequentialRecord): SequentialRecord => operation;

/** Returns the writes for a deploy that has been superseded. Nothing undoes it, so the stack comes back incomplete. */
function endOfDeploy(view: CatalogView, id = ''): Write[] {
  const deploy = readOperation(view, id);
  return deploy && isSequential(deploy) ? finishWrites(view, asStackRun(deploy), { isEmpty: false }) : [];
}

/** The routes of a stack in the bin are older than those that have taken their addresses, so it must give them up when it leaves. */
export const takenRouteWrites = (view: CatalogView, stack: string): Write[] =>
  takenRoutesOf(view, stack).map(({ route, left }) => ({
    key: routeRecords.key(stack, route.app, route.id),
    value: left,
  }));

/** Takes a stack out of the bin. */
export function undeleteStack(
  { stack }: CommandOf<'stack.undelete'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const key = stackRecords.key(stack);
  const record = readStack(view, stack);
  if (record === undefined) return refuse('not-found', msg('stopped-stacks.not-in-bin', { stack }));
  const joined = runningOfStop(view, record, 'stack-undelete');
  if (joined) return { ok: true, writes: [], body: joined, primaryKey: key, operation: joined };
  const { bin, ...before } = record.stop ?? {};
  if (bin === undefined) return refuse('conflict', msg('stopped-stacks.not-in-bin', { stack }));
  const purge = runningOfStop(view, record, 'stack-remove');
  if (purge) return refuse('in-progress', msg('stacks.in-progress', { stack, id: purge.id }));
  const taken = takenRoutesOf(view, stack);
  const input = { apps: [], takenRoutes: taken.map(({ text }) => text) };
  const started = startOnStack('stack-undelete', stack, input, view, context);
  if (!started.ok) return started;
  const { operation } = started;
  const value = withStop(record, { ...before, reason: 'undelete', operationId: operation.id }, context.nowMs);
  return {
    ok: true,
    writes: [...started.writes, ...takenRouteWrites(view, stack), { key, value }],
    body: operation,
    primaryKey: key,
    operation,
  };
}

/** Describes a stack that is in the bin. A time to live goes on there. */
export function presentBin(view: CatalogView, { name, stop, deploys }: StackRecord): Stack['bin'] {
  if (stop?.bin === undefined) return undefined;
  const { removedAt, deletesVolumes } = stop.bin;
  const endsAt = timestamp({ nowMs: endOfBinMs(view, removedAt) });
  const expiresAt = deploys?.expiresAt !== undefined && deploys.expiresAt < endsAt ? deploys.expiresAt : endsAt;
  return {
    removedAt,
    expiresAt,
    deletesVolumes: deletesVolumes || expiresAt !== endsAt,
    sizeBytes: volumesIn(view, name).reduce(
      (sum, { value }) => sum + (currentCopy(view, name, value.name)?.sizeBytes ?? 0),
      0,
    ),
    takenRoutes: takenRoutesOf(view, name).map(({ text }) => text),
  };
}

/** Returns the write that takes a stack out of the bin for a restore, or because its removal has ended. What is left of it is an ordinary stack. */
export function leaveBin(view: CatalogView, stack: string, nowMs: number): Write[] {
  const record = readStack(view, stack);
  return record?.stop ? [{ key: stackRecords.key(stack), value: withStop(record, undefined, nowMs) }] : [];
}
