import type { FieldError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { StackDefaults, StackRecord } from '../../../../protocol/schemas/workloads/stack.ts';
import { writeBytes } from '../../../../protocol/units.ts';
import type { Memory, MemorySpec } from '../../../../protocol/workloads/memory.ts';

type MemoryDefaults = Pick<StackRecord, 'defaultMemoryBytes' | 'defaultMemoryReservationBytes'>;

/**
 * Decides the reservation and the limit of a new version. The limit is the spec's, or else the stack's default. The reservation
 * is the first of: the spec's reservation, the spec's limit, the stack's default reservation, the stack's default limit, and the
 * mesh's default.
 */
export function resolveMemory(spec: MemorySpec, stack: MemoryDefaults | undefined, mesh: StackDefaults): Memory {
  const memoryLimitBytes = spec.memoryBytes ?? stack?.defaultMemoryBytes;
  const defaultBytes = stack?.defaultMemoryReservationBytes ?? stack?.defaultMemoryBytes ?? mesh.memoryReservationBytes;
  return {
    memoryBytes: spec.memoryReservationBytes ?? spec.memoryBytes ?? defaultBytes,
    ...(memoryLimitBytes === undefined ? {} : { memoryLimitBytes }),
  };
}

/** Refuses a reservation above the limit, which is the spec's own or the stack's default. */
export function validateMemory(spec: MemorySpec, stackLimitBytes: number | undefined): FieldError[] {
  const limitBytes = spec.memoryBytes ?? stackLimitBytes;
  if (limitBytes === undefined || (spec.memoryReservationBytes ?? 0) <= limitBytes) return [];
  const code =
    spec.memoryBytes === undefined ? 'apps.field-reservation-above-stack-limit' : 'apps.field-reservation-above-limit';
  return [{ pointer: '/spec/memoryReservationBytes', detail: msg(code, { limit: writeBytes(limitBytes) }) }];
}
