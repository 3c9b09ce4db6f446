import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { fullMembersOf } from '../../../foundation/hosts/core/worker-rules.ts';
import type { ChangeSet } from '../../../stacks/deploys/core/change-set.ts';
import { allowedHostsOf } from '../../../storage/archives/core/allowed-hosts.ts';
import { linksOf } from '../../../traffic/network/core/database-links.ts';
import { isOffSite } from '../core/places.ts';
import { stateOf, writesVolumes } from './core/due.ts';
import { goesWithStack, listedBackupsOf, REMOVED_KEPT_DAYS, temporarySinceOf } from './core/retention.ts';
import { scheduleOf } from './core/schedules.ts';
import type { SchedulesDeps } from './deps.ts';

const DAY_MS = 86_400_000;

/** Says what the backups of a stack or of the mesh do not protect against. */
export function risksOf(deps: SchedulesDeps, stack: string | undefined): Message[] {
  const own = scheduleOf(deps.records, stack);
  const ofMesh = scheduleOf(deps.records);
  const hasTarget = [own, ofMesh].some(({ isEnabled, places }) => isEnabled && places.some(isOffSite));
  const hosts = stack === undefined ? fullMembersOf(deps.records) : allowedHostsOf(deps.records, stack);
  return own.isEnabled && !hasTarget && hosts.length < 2 ? [msg('schedules.one-host')] : [];
}

/** Says how many default backups a stack keeps, including those that are about to be taken. */
export function keptFewerMessage(view: CatalogView, stack: string, coming = 0): Message {
  const kept = listedBackupsOf(view, stack).filter(({ isDefault, cause }) => isDefault && cause !== 'base');
  return msg('schedules.kept-fewer', { stack, count: kept.length + coming });
}

/** Says how many backups a stack keeps, if it has given up one for lack of room that it would still have. */
export function roomNotes({ records, clock }: SchedulesDeps, stack: string | undefined): Message[] {
  const { madeRoomAt } = stateOf(records, stack);
  const { isEnabled, isDefault, keep } = scheduleOf(records, stack);
  if (stack === undefined || madeRoomAt === undefined || !isEnabled || !isDefault) return [];
  const isRecent = clock.nowMs() - Date.parse(madeRoomAt) < Math.max(keep.daily, keep.last) * DAY_MS;
  return isRecent ? [keptFewerMessage(records, stack)] : [];
}

/** Announces the default backups of a stack that gets its first volume. */
export function firstVolumeNotes(deps: SchedulesDeps, stack: string, view = deps.records): Message[] {
  const { isEnabled, isDefault } = scheduleOf(view, stack);
  if (!isEnabled || !isDefault || writesVolumes(deps.records, stack)) return [];
  const daily = msg('schedules.daily', { stack, seconds: limits.pauseMs / 1_000 });
  return [msg('common.sentences', { sentences: [daily, ...risksOf(deps, stack)] })];
}

export function planNotes(deps: SchedulesDeps, view: CatalogView, stack: string, changes: ChangeSet): Message[] {
  const hasVolumes = writesVolumes(view, stack);
  const hasData = (hasVolumes && changes.existingVolumes.length > 0) || linksOf(view, stack).length > 0;
  const first = changes.releaseCommands?.find(
    ({ backup }) => backup === 'required' || (backup && hasData && scheduleOf(view, stack).isEnabled),
  );
  return [
    ...(hasVolumes ? firstVolumeNotes(deps, stack, view) : []),
    ...(first ? [msg('release-commands.backup-planned', { name: first.app, seconds: limits.pauseMs / 1_000 })] : []),
  ];
}

export const removalNotes = (view: CatalogView, stack: string): Message[] =>
  temporarySinceOf(view, stack) === undefined && listedBackupsOf(view, stack).some(goesWithStack)
    ? [msg('schedules.expiring', { stack, days: REMOVED_KEPT_DAYS })]
    : [];
