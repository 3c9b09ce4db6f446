import { expect, it } from 'vitest';
import { resolveMemory, validateMemory } from '../../../../agent/workloads/apps/core/memory.ts';
import { resolvedSpec } from '../../../../agent/workloads/placement/core/resolved-spec.ts';
import { reservationOf } from '../../../../protocol/workloads/memory.ts';

const mesh = { memoryReservationBytes: 64 };
const limited = { defaultMemoryBytes: 512 };
const reserving = { defaultMemoryReservationBytes: 128 };

it.for([
  ['no settings', {}, {}, 64, undefined],
  ['a limit', { memoryBytes: 32 }, { ...limited, ...reserving }, 32, 32],
  ['a reservation', { memoryReservationBytes: 16 }, reserving, 16, undefined],
  ['both', { memoryReservationBytes: 16, memoryBytes: 32 }, limited, 16, 32],
  ["the stack's reservation", {}, reserving, 128, undefined],
  ["the stack's limit", {}, limited, 512, 512],
  ["both of the stack's defaults", {}, { ...limited, ...reserving }, 128, 512],
  ["a reservation and the stack's limit", { memoryReservationBytes: 16 }, limited, 16, 512],
] as const)('a version with %s gets its reservation and limit', ([, spec, stack, reservedBytes, limitBytes]) => {
  const memory = resolveMemory(spec, stack, mesh);
  expect(memory).toEqual({ memoryBytes: reservedBytes, memoryLimitBytes: limitBytes });
  const resolved = resolvedSpec({ spec: { image: 'nginx', ...spec }, ...memory });
  expect([reservationOf(resolved), resolved.memoryBytes]).toEqual([reservedBytes, limitBytes]);
});

it.for([
  [{ memoryReservationBytes: 32, memoryBytes: 32 }, 16, []],
  [{ memoryReservationBytes: 33 }, undefined, []],
  [{ memoryReservationBytes: 33, memoryBytes: 32 }, 64, ['apps.field-reservation-above-limit']],
  [{ memoryReservationBytes: 33 }, 32, ['apps.field-reservation-above-stack-limit']],
] as const)('the reservation of %o must not exceed the limit (stack: %s)', ([spec, stackLimitBytes, codes]) => {
  expect(validateMemory(spec, stackLimitBytes).map(({ detail }) => detail.code)).toEqual(codes);
});
