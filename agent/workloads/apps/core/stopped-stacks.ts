import type { OperationId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackRecord, StackStop } from '../../../../protocol/schemas/workloads/stack.ts';
import type { AnyCommand, CommandGuard } from '../../../foundation/catalog/core/command.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import { type CatalogView, type Refused, refuse } from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { appRecords, stackRecords } from '../records.ts';
import { restoreHolding } from './restore-holds.ts';
import { markChanged } from './stacks.ts';

type View = Pick<CatalogView, 'get'>;

/** How often a poller that does not watch the records of stacks checks whether one is still stopped. */
export const STOPPED_CHECK_MS = 10_000;

/** The commands that a stopped stack accepts. Hosts must be able to lose its volumes, and its operations to end. */
const ALLOWED: ReadonlySet<string> = new Set<AnyCommand['kind']>([
  'backup.add',
  'backup.restore',
  'build.cancel',
  'job.stop',
  'operation.cancel',
  'owner.delete',
  'owner.set',
  'preview.release',
  'stack.delete',
  'stack.undelete',
  'volume-copy.delete',
  'volume.failover',
  'volume.move',
  // A forge does not repeat a delivery, so it waits until the stack runs again.
  'webhook.deliver',
]);

export const stopOf = (view: View, stack: string): StackStop | undefined => view.get(stackRecords.key(stack))?.stop;

export const isStackStopped = (view: View, stack: string): boolean => stopOf(view, stack) !== undefined;

export const isInBin = (view: View, stack: string): boolean => stopOf(view, stack)?.bin !== undefined;

/** Checks whether an item belongs in a list. One that is in the bin appears only if `asked` names its stack. */
export const isListed = (view: View, asked: string | undefined, { stack }: { readonly stack: string }): boolean =>
  asked !== undefined || !ifReadable(() => isInBin(view, stack), false);

/** Checks whether an app wants no containers because its stack is stopped, or its data is being switched. */
export function isAppStopped(view: CatalogView, stack: string, app: string): boolean {
  const stop = stopOf(view, stack);
  return (stop !== undefined && !stop.runningApps?.includes(app)) || restoreHolding(view, stack, app) !== undefined;
}

/** Returns when a stack last stopped or started, or 0. What was due before then has not been missed. */
export const stopChangedMs = (view: View, stack: string): number =>
  view.get(stackRecords.key(stack))?.changed?.stopMs ?? 0;

/** Returns a stack's record with another stop, or with none. Without a time, the change directly follows the previous one. */
export const withStop = ({ stop: _, ...record }: StackRecord, stop: StackStop | undefined, nowMs?: number) =>
  markChanged({ ...record, ...(stop && { stop }) }, 'stopMs', nowMs);

/** Returns the stop with which an operation begins. All apps still run, until its step `stopStack` stops them in order. */
export const newStop = (
  view: CatalogView,
  stack: string,
  reason: StackStop['reason'],
  operationId: OperationId,
): StackStop => ({
  reason,
  operationId,
  runningApps: view.list(appRecords.prefix(stack)).map(({ value }) => value.name),
});

/** Refuses to change a stack that is stopped. */
export function refuseStopped(view: View, stack: string): Refused | undefined {
  const stop = stopOf(view, stack);
  if (stop === undefined) return undefined;
  if (stop.reason === 'bin') return refuse('in-bin', msg('stopped-stacks.in-bin', { stack }));
  const code = stop.reason === 'rename' ? 'stopped-stacks.renaming' : 'stopped-stacks.undeleting';
  return refuse('in-progress', msg(code, { stack, id: stop.operationId }));
}

/** A stack stays in the bin until its removal has deleted everything in it, so that nothing starts meanwhile. */
const isOfPurge = (view: View, stack: string, { kind }: AnyCommand): boolean =>
  /\.(delete|unlink)$/.test(kind) &&
  readOperation(view, stopOf(view, stack)?.operationId ?? '')?.kind === 'stack-remove';

/** A stack in the bin can give up what it may no longer start, such as an app whose grant was revoked. */
function isReduction(command: AnyCommand): boolean {
  if (command.kind !== 'app.put') return command.kind === 'app.undeploy' || command.kind === 'route.delete';
  const { kind: _kind, stack: _stack, app: _app, suspended, ...others } = command;
  return suspended === true && Object.keys(others).length === 0;
}

/** Refuses the commands of all modules that would change a stopped stack. */
export const stoppedStackGuard: CommandGuard = {
  references(_command, resource, view) {
    const stack = 'stack' in resource ? resource.stack : undefined;
    if (stack === undefined || stopChangedMs(view, stack) === 0) return [];
    const stop = stopOf(view, stack);
    return [stackRecords.key(stack), ...(stop ? [operationRecords.key(stop.operationId as OperationId)] : [])];
  },
  refuse(command, resource, view) {
    const stack = 'stack' in resource ? resource.stack : undefined;
    if (stack === undefined || ALLOWED.has(command.kind)) return undefined;
    // The fork of a backup needs nothing of its source.
    if (command.kind === 'stack.fork' && command.backup !== undefined) return undefined;
    const refused = refuseStopped(view, stack);
    return isOfPurge(view, stack, command) || (refused?.code === 'in-bin' && isReduction(command))
      ? undefined
      : refused;
  },
};
