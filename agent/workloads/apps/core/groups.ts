import type { ForkLimit } from '../../../../protocol/fork-limits.ts';
import { limits } from '../../../../protocol/limits.ts';
import { DEFAULT_RESERVATION_BYTES } from '../../../../protocol/memory.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ForkOrigin } from '../../../../protocol/schemas/data/fork-origin.ts';
import type { Group, GroupDefaults } from '../../../../protocol/schemas/workloads/group.ts';
import { writeBytes } from '../../../../protocol/units.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { appRecords, groupDefaultsRecord, groupRecords } from '../records.ts';

export const readGroup = (view: CatalogView, name: string): Group | undefined => view.get(groupRecords.key(name));

/** Returns the parent stack, if the group holds a preview. */
export const previewParentOf = (view: Pick<CatalogView, 'get'>, group: string): string | undefined =>
  view.get(groupRecords.key(group))?.preview?.parent;

/** Returns the origin and the limits of the fork that a group holds, if any. */
export const forkOf = (view: Pick<CatalogView, 'get'>, group: string): ForkOrigin | undefined =>
  view.get(groupRecords.key(group))?.fork;

/** Checks whether a group holds a fork to which a limit applies. */
export const hasForkLimit = (view: Pick<CatalogView, 'get'>, group: string, limit: ForkLimit): boolean =>
  forkOf(view, group)?.limits.includes(limit) === true;

/** Returns the settings that a preview or a fork takes from the group of its source. */
export const inheritedSettingsOf = ({ description: _, preview: __, fork: ___, ...settings }: Group): Group => settings;

export const readGroupDefaults = (view: CatalogView): GroupDefaults =>
  view.get(groupDefaultsRecord.key()) ?? { memoryReservationBytes: DEFAULT_RESERVATION_BYTES };

export const noSuchGroup = (name: string): Refused =>
  refuse('not-found', msg('apps.group-not-found-create', { group: name }), [
    { pointer: '/group', detail: msg('apps.field-no-group', { group: name }) },
  ]);

/** Creates or updates a group. Settings that the command omits keep their values. */
export function putGroup(command: CommandOf<'group.put'>, view: CatalogView, context: DecideContext): Verdict {
  const key = groupRecords.key(command.group);
  const before = readGroup(view, command.group);
  if (before === undefined && view.list(groupRecords.prefix()).length >= limits.groups) {
    return refuse('conflict', msg('apps.too-many-groups', { max: limits.groups }));
  }
  const group: Group = {
    ...(before ?? { name: command.group, createdAt: timestamp(context) }),
    ...(command.description === undefined ? {} : { description: command.description }),
    ...(typeof command.defaultMemoryBytes === 'number' ? { defaultMemoryBytes: command.defaultMemoryBytes } : {}),
    ...(typeof command.recordShells === 'string' ? { recordShells: command.recordShells } : {}),
  };
  if (typeof command.defaultMemoryReservationBytes === 'number') {
    group.defaultMemoryReservationBytes = command.defaultMemoryReservationBytes;
  }
  if (command.defaultMemoryReservationBytes === null) delete group.defaultMemoryReservationBytes;
  if (command.defaultMemoryBytes === null) delete group.defaultMemoryBytes;
  if (command.recordShells === null) delete group.recordShells;
  const { defaultMemoryBytes: limitBytes, defaultMemoryReservationBytes: reservedBytes = 0 } = group;
  if (limitBytes !== undefined && reservedBytes > limitBytes) {
    const sizes = { limit: writeBytes(limitBytes), reservation: writeBytes(reservedBytes) };
    return refuse('invalid-request', msg('apps.default-reservation-above-limit', sizes), [
      {
        pointer: '/defaultMemoryReservationBytes',
        detail: msg('apps.field-reservation-above-limit', { limit: sizes.limit }),
      },
    ]);
  }
  return { ok: true, writes: [{ key, value: group }], body: group, primaryKey: key };
}

/** Updates the mesh-wide defaults. Settings that the command omits keep their values. */
export function setGroupDefaults(command: CommandOf<'group-defaults.set'>, view: CatalogView): Verdict {
  const key = groupDefaultsRecord.key();
  const { memoryReservationBytes = readGroupDefaults(view).memoryReservationBytes } = command;
  const defaults: GroupDefaults = { memoryReservationBytes: memoryReservationBytes ?? DEFAULT_RESERVATION_BYTES };
  return { ok: true, writes: [{ key, value: defaults }], body: defaults, primaryKey: key };
}

/** Deletes an empty group. */
export function deleteGroup(command: CommandOf<'group.delete'>, view: CatalogView): Verdict {
  const key = groupRecords.key(command.group);
  const group = readGroup(view, command.group);
  if (group === undefined) return noSuchGroup(command.group);
  const apps = view.list(appRecords.prefix(command.group)).map(({ value }) => value.name);
  if (apps.length > 0) {
    const first = apps.slice(0, 5);
    const named = apps.length > 5 ? msg('apps.and-more', { items: first, count: apps.length - 5 }) : first;
    return refuse('conflict', msg('apps.group-not-empty', { group: command.group, apps: named }));
  }
  return { ok: true, writes: [{ key, value: undefined }], body: group, primaryKey: key };
}
