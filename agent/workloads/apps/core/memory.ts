import type { FieldError } from '../../../../protocol/errors.ts';
import type { Memory, MemorySpec } from '../../../../protocol/memory.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Group, GroupDefaults } from '../../../../protocol/schemas/workloads/group.ts';
import { writeBytes } from '../../../../protocol/units.ts';

type MemoryDefaults = Pick<Group, 'defaultMemoryBytes' | 'defaultMemoryReservationBytes'>;

/**
 * Decides the reservation and the limit of a new version. The limit is the spec's, or else the group's default. The reservation
 * is the first of: the spec's reservation, the spec's limit, the group's default reservation, the group's default limit, and the
 * mesh's default.
 */
export function resolveMemory(spec: MemorySpec, group: MemoryDefaults | undefined, mesh: GroupDefaults): Memory {
  const memoryLimitBytes = spec.memoryBytes ?? group?.defaultMemoryBytes;
  const defaultBytes = group?.defaultMemoryReservationBytes ?? group?.defaultMemoryBytes ?? mesh.memoryReservationBytes;
  return {
    memoryBytes: spec.memoryReservationBytes ?? spec.memoryBytes ?? defaultBytes,
    ...(memoryLimitBytes === undefined ? {} : { memoryLimitBytes }),
  };
}

/** Refuses a reservation above the limit, which is the spec's own or the group's default. */
export function validateMemory(spec: MemorySpec, groupLimitBytes: number | undefined): FieldError[] {
  const limitBytes = spec.memoryBytes ?? groupLimitBytes;
  if (limitBytes === undefined || (spec.memoryReservationBytes ?? 0) <= limitBytes) return [];
  const code =
    spec.memoryBytes === undefined ? 'apps.field-reservation-above-group-limit' : 'apps.field-reservation-above-limit';
  return [{ pointer: '/spec/memoryReservationBytes', detail: msg(code, { limit: writeBytes(limitBytes) }) }];
}
