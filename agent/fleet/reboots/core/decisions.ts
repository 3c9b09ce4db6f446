import { msg } from '../../../../protocol/messages/message.ts';
import { checkSchedule, nextTick } from '../../../../protocol/schedule.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { type RebootWindow, weekdays } from '../../../../protocol/schemas/fleet/reboot.ts';
import type { RebootOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import {
  beginOperation,
  operationWrite,
  readOperation,
  requestCancel,
} from '../../../foundation/operations/core/lifecycle.ts';
import { latestRebootRecord, rebootWindowRecord } from '../records.ts';

/** Reads a rolling reboot. By default, it is the latest one. */
export function readReboot(
  view: CatalogView,
  id = view.get(latestRebootRecord.key())?.operationId,
): RebootOperationRecord | undefined {
  const operation = id && readOperation(view, id);
  return operation && operation.kind === 'reboot' ? operation : undefined;
}

export function startReboot(
  { kind: _kind, ...run }: CommandOf<'reboot.start'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const last = readReboot(view);
  if (last?.state === 'running') return refuse('in-progress', msg('reboots.in-progress', { id: last.id }));
  const begun = beginOperation(context);
  const operation: RebootOperationRecord = { ...begun, kind: 'reboot', ...run, stepStartedAt: begun.createdAt };
  const key = latestRebootRecord.key();
  const windowAt = run.window?.opensAt ?? view.get(key)?.windowAt;
  const latest = { key, value: { operationId: begun.id, ...(windowAt && { windowAt }) } };
  return { ...accept({}, operationWrite(operation), latest), operation };
}

export function cancelReboot({ operationId: id }: CommandOf<'reboot.cancel'>, view: CatalogView): Verdict {
  const operation = readReboot(view, id);
  return operation ? requestCancel(operation) : refuse('not-found', msg('operations.not-found', { id }));
}

function scheduleOf({ day, time, timeZone = 'UTC' }: RebootWindow) {
  const [hour, minute] = time.split(':').map(Number);
  return { expression: `${minute} ${hour} * * ${weekdays.indexOf(day)}`, timeZone };
}

/** Returns the window that is open now, or else the next one. It is undefined if this host does not know the time zone. */
export function comingWindow(window: RebootWindow, nowMs: number) {
  const opensMs = nextTick(scheduleOf(window), nowMs - window.durationMs);
  if (opensMs === undefined) return undefined;
  const closesAt = timestamp({ nowMs: opensMs + window.durationMs });
  return { opensAt: timestamp({ nowMs: opensMs }), closesAt, isOpen: opensMs <= nowMs };
}

export function setWindow(
  { kind: _kind, ...window }: CommandOf<'reboot-window.set'>,
  _view: CatalogView,
  { nowMs }: DecideContext,
): Verdict {
  const problem = checkSchedule(scheduleOf(window), nowMs);
  if (problem !== undefined) return refuseField('invalid-request', '/timeZone', problem.message);
  return accept(window, { key: rebootWindowRecord.key(), value: window });
}

export function deleteWindow(_command: CommandOf<'reboot-window.delete'>, view: CatalogView): Verdict {
  const key = rebootWindowRecord.key();
  return view.get(key) ? accept({}, { key, value: undefined }) : refuse('not-found', msg('reboots.no-window'));
}
