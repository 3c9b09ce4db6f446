import type { ForkLimit } from '../../../../protocol/data/fork-limits.ts';
import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ForkOrigin } from '../../../../protocol/schemas/data/fork-origin.ts';
import type { DeployState, StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import { writeBytes } from '../../../../protocol/units.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { runningOperationsOf } from '../../../foundation/operations/core/locks.ts';
import { stackRecords } from '../records.ts';

export const readStack = (view: CatalogView, name: string): StackRecord | undefined => view.get(stackRecords.key(name));

/** Returns what the deploys of a stack's source have done, if it has a source. */
export const deployStateOf = (view: Pick<CatalogView, 'get'>, stack: string): DeployState | undefined =>
  view.get(stackRecords.key(stack))?.deploys;

/** Returns a stack's record as it is without a source, and without the stop that an operation has made. */
export function withoutDeploys(record: StackRecord) {
  const {
    deploys: _deploys,
    changed: _changed,
    history: _history,
    stop: _stop,
    lastRename: _rename,
    ...stack
  } = record;
  return stack;
}

/** Records that one part of a stack's record has changed. Without a time, the change directly follows the previous one. */
export const markChanged = (
  stack: StackRecord,
  part: keyof NonNullable<StackRecord['changed']>,
  nowMs = 0,
): StackRecord => ({
  ...stack,
  changed: { ...stack.changed, [part]: Math.max(Math.floor(nowMs), (stack.changed?.[part] ?? 0) + 1) },
});

/** Checks whether a user has given a stack a description or defaults. */
export function hasSettings(view: CatalogView, name: string): boolean {
  const { description, defaultMemoryBytes, defaultMemoryReservationBytes } = readStack(view, name) ?? {};
  return (description ?? defaultMemoryBytes ?? defaultMemoryReservationBytes) !== undefined;
}

/** Returns the parent stack, if the stack is a preview. */
export const previewParentOf = (view: Pick<CatalogView, 'get'>, stack: string): string | undefined =>
  view.get(stackRecords.key(stack))?.preview?.parent;

/** Returns the origin and the limits of a stack, if it is a fork. */
export const forkOf = (view: Pick<CatalogView, 'get'>, stack: string): ForkOrigin | undefined =>
  view.get(stackRecords.key(stack))?.fork;

/** Checks whether a stack is a fork to which a limit applies. */
export const hasForkLimit = (view: Pick<CatalogView, 'get'>, stack: string, limit: ForkLimit): boolean =>
  forkOf(view, stack)?.limits.includes(limit) === true;

/** Returns the settings that a preview or a fork takes from its source. */
export const inheritedSettingsOf = ({
  description: _,
  preview: __,
  fork: ___,
  ...settings
}: StackRecord): StackRecord => withoutDeploys(settings);

export const noSuchStack = (name: string): Refused =>
  refuse('not-found', msg('apps.stack-not-found-create', { stack: name }), [
    { pointer: '/stack', detail: msg('apps.field-no-stack', { stack: name }) },
  ]);

/** Says why a stack has no deploys to work on. */
export const noDeploysOf = (view: CatalogView, stack: string): Message =>
  msg(readStack(view, stack) ? 'stacks.no-source' : 'stacks.not-found', { stack });

export const newStack = (view: CatalogView, name: string, createdAt: string): StackRecord => ({
  id: stackIdOf(view, name),
  name,
  createdAt,
});

/** Names the lock with which a rename keeps other stacks from its old or its new name. */
export const nameLockOf = (name: string): string => `name ${name}`;

export function refuseLockedName(view: CatalogView, name: string): Refused | undefined {
  const isLocked = runningOperationsOf(view).some(({ locks }) => locks?.includes(nameLockOf(name)));
  return isLocked ? refuse('in-progress', msg('renames.name-locked', { name })) : undefined;
}

/** Refuses to create a stack when the mesh has the most that it can have, or while a rename has its name. */
export function refuseNewStack(view: CatalogView, name: string): Refused | undefined {
  if (readStack(view, name) !== undefined) return undefined;
  return view.listReadable(stackRecords.prefix()).length >= limits.stacks
    ? refuse('conflict', msg('apps.too-many-stacks', { max: limits.stacks }))
    : refuseLockedName(view, name);
}

/** Creates or updates a stack. Settings that the command omits keep their values. */
export function putStack(command: CommandOf<'stack.put'>, view: CatalogView, context: DecideContext): Verdict {
  const key = stackRecords.key(command.stack);
  const refused = refuseNewStack(view, command.stack);
  if (refused !== undefined) return refused;
  const stack: StackRecord = {
    ...(readStack(view, command.stack) ?? newStack(view, command.stack, timestamp(context))),
    ...(command.description === undefined ? {} : { description: command.description }),
    ...(typeof command.defaultMemoryBytes === 'number' ? { defaultMemoryBytes: command.defaultMemoryBytes } : {}),
  };
  if (typeof command.defaultMemoryReservationBytes === 'number') {
    stack.defaultMemoryReservationBytes = command.defaultMemoryReservationBytes;
  }
  if (command.defaultMemoryReservationBytes === null) delete stack.defaultMemoryReservationBytes;
  if (command.defaultMemoryBytes === null) delete stack.defaultMemoryBytes;
  const { defaultMemoryBytes: limitBytes, defaultMemoryReservationBytes: reservedBytes = 0 } = stack;
  if (limitBytes !== undefined && reservedBytes > limitBytes) {
    const sizes = { limit: writeBytes(limitBytes), reservation: writeBytes(reservedBytes) };
    return refuse('invalid-request', msg('apps.default-reservation-above-limit', sizes), [
      {
        pointer: '/defaultMemoryReservationBytes',
        detail: msg('apps.field-reservation-above-limit', { limit: sizes.limit }),
      },
    ]);
  }
  // A command that only makes sure of the stack must not outrank the settings of the other side of a partition.
  const isEdit = [command.description, command.defaultMemoryBytes, command.defaultMemoryReservationBytes].some(
    (each) => each !== undefined,
  );
  const value = isEdit ? markChanged(stack, 'settingsMs', context.nowMs) : stack;
  return { ok: true, writes: [{ key, value }], body: withoutDeploys(stack), primaryKey: key };
}
