import { ALWAYS, isUpdateWindow, parseUpdateWindow, WINDOW_EXAMPLES } from '../../../../protocol/data/update-window.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { UpdatePolicy, UpdateSettings } from '../../../../protocol/schemas/data/update.ts';
import type { DeclaredUpdates } from '../../../../protocol/schemas/data/update-settings.ts';
import { PROBATION_MS } from '../../../../protocol/stacks/deploy-history.ts';
import { isTimeZone, nextTick, previousTick } from '../../../../protocol/workloads/schedule.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { updatePolicyRecords } from '../../../stacks/deploys/image-update-records.ts';
import { noSuchStack, readStack } from '../../../workloads/apps/core/stacks.ts';
import { copyNameOf, updateOperation } from '../../backups/drills/core/decisions.ts';
import { isDisposable, scheduleOf, updatePolicyOf } from '../../backups/schedules/core/schedules.ts';

export const DAY_MS = 86_400_000;

const DEFAULTS: UpdateSettings = {
  intervalMs: DAY_MS,
  minAgeMs: 3 * DAY_MS,
  window: ALWAYS,
  timeZone: 'UTC',
  healthyForMs: PROBATION_MS,
  checks: [],
  secrets: [],
  allowMissing: false,
};

/** A user's choice wins over the files. What a fork of the stack needs in a drill, it also needs in a trial. */
export function settingsOf(view: CatalogView, stack: string, declared: DeclaredUpdates): UpdateSettings {
  const { secrets = [], allowMissing = false } = scheduleOf(view, stack).drill ?? {};
  const { containers: _, ...inFiles } = declared;
  const { isEnabled: __, apps: ___, ...chosen } = updatePolicyOf(view, stack)?.chosen ?? {};
  return { ...DEFAULTS, secrets, allowMissing, ...inFiles, ...chosen };
}

/** Checks whether a container has opted in. Once a user has turned updates on or off, `pull_policy` no longer counts. */
export function isFollowed(
  { isEnabled, apps }: UpdatePolicy,
  { containers = [] }: DeclaredUpdates,
  { app, container }: { readonly app: string; readonly container: string },
): boolean {
  if (isEnabled === undefined) return containers.some((each) => each.app === app && each.container === container);
  return isEnabled && (apps?.includes(app) ?? true);
}

/** Returns the first time from `fromMs` on at which the window is open. */
export function windowOpensMs(
  { window, timeZone }: Pick<UpdateSettings, 'window' | 'timeZone'>,
  fromMs: number,
): number {
  if (window === ALWAYS) return fromMs;
  const parsed = parseUpdateWindow(window);
  // Only a stack that was deployed as a document can have an invalid one.
  if (parsed === undefined) return Infinity;
  const schedule = { expression: parsed.expression, timeZone };
  const isOpen = fromMs < (previousTick(schedule, fromMs) ?? -Infinity) + parsed.durationMs;
  return isOpen ? fromMs : (nextTick(schedule, fromMs) ?? Infinity);
}

function refuseStack(view: CatalogView, stack: string): Refused | undefined {
  if (readStack(view, stack) === undefined) return noSuchStack(stack);
  return isDisposable(view, stack) ? refuse('conflict', msg('updates.not-for-copies', { stack })) : undefined;
}

function refusePolicy({ window = ALWAYS, timeZone = 'UTC', isEnabled, apps }: UpdatePolicy): Refused | undefined {
  if (!isUpdateWindow(window))
    return refuseField('invalid-request', '/window', msg('updates.bad-window', { example: WINDOW_EXAMPLES }));
  if (!isTimeZone(timeZone))
    return refuseField('invalid-request', '/timeZone', msg('common.time-zone-unknown', { timeZone }));
  if (apps !== undefined && isEnabled === undefined)
    return refuseField('invalid-request', '/apps', msg('updates.apps-need-on'));
  return undefined;
}

/** Changes the given settings of a stack. Null removes a choice, so that the files or the default apply again. */
export function setPolicy(command: CommandOf<'updates.set'>, view: CatalogView, context: DecideContext): Verdict {
  const { kind: _, stack, reset, ...change } = command;
  const before = reset ? {} : updatePolicyOf(view, stack)?.chosen;
  const chosen: UpdatePolicy = Object.fromEntries(
    Object.entries({ ...before, ...change }).filter(([, value]) => value !== null && value !== undefined),
  );
  const refused = refuseStack(view, stack) ?? refusePolicy(chosen);
  if (refused !== undefined) return refused;
  const stackCreatedAt = readStack(view, stack)?.createdAt ?? '';
  // An empty choice is stored too, so that it wins over an earlier one from the other side of a partition.
  return accept(
    {},
    { key: updatePolicyRecords.key(stack), value: { stackCreatedAt, updatedAt: timestamp(context), chosen } },
  );
}

/** Starts the operation of an update. A stack has one at a time. */
export function startUpdate(command: CommandOf<'updates.start'>, view: CatalogView, context: DecideContext): Verdict {
  const { kind: _, stack, action = 'update', ...request } = command;
  const input = { ...request, action, copy: copyNameOf(view, stack, 'trial') };
  const title = msg(action === 'look-up' ? 'updates.title-lookup' : 'operation-kinds.update', { stack });
  const fields = { stack, subject: { type: 'stack' as const }, title, locks: [updateOperation.kind], input };
  return refuseStack(view, stack) ?? updateOperation.start(fields, view, context);
}
