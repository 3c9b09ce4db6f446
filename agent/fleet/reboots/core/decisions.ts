import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { type RebootWindow, weekdays } from '../../../../protocol/schemas/fleet/reboot.ts';
import { checkSchedule, nextTick } from '../../../../protocol/workloads/schedule.ts';
import type { Refused } from '../../../foundation/catalog/core/verdict.ts';
import {
  type CatalogView,
  type DecideContext,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { stepNamer } from '../../releases/core/step-names.ts';
import { lastWindowRecord } from '../records.ts';
import { LOCK, reboot } from './reboot-run.ts';

export function startReboot(
  { kind: _kind, hosts, ...settings }: CommandOf<'reboot.start'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const nameOf = stepNamer(hosts.map(({ hostName }) => hostName));
  const turns = hosts.map(({ hostId: id, hostName, notRebooted: skip }) => ({
    id,
    name: nameOf(id, hostName),
    ...(skip && { skip }),
  }));
  const only = hosts.length === 1 ? hosts[0]?.hostName : undefined;
  const { opensAt } = settings.window ?? {};
  return reboot.start(
    {
      title: only ? msg('reboots.of-host', { host: only }) : msg('operation-kinds.reboot'),
      subject: only ? { type: 'host', name: only } : { type: 'mesh' },
      locks: [LOCK],
      input: { ...settings, hosts: turns },
    },
    view,
    context,
    ...(opensAt ? [{ key: lastWindowRecord.key(), value: { opensAt } }] : []),
  );
}

function scheduleOf({ day, time, timeZone }: RebootWindow) {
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

/** Refuses a window whose time zone this host does not know. */
export function refuseWindow(window: RebootWindow, nowMs: number): Refused | undefined {
  const problem = checkSchedule(scheduleOf(window), nowMs);
  return problem && refuseField('invalid-request', '/timeZone', problem.message);
}
