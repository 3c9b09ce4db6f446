import { describe, expect, it } from 'vitest';
import { memoryCapacity } from '../../../../agent/workloads/placement/core/capacity.ts';
import { cores } from '../../../../agent/workloads/placement/core/slot-limits.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import { formatBytesRoundedDown } from '../../../../protocol/units.ts';
import { MiB } from './fixtures.ts';

const host = { totalBytes: 8_192 * MiB, reserveBytes: 512 * MiB, unlimitedBytes: 256 * MiB };

describe('allocatable memory', () => {
  it.each([
    { name: 'excludes the system reserve', unmanaged: [], allocatableMiB: 7_680 },
    { name: 'excludes the limit of an unmanaged container', unmanaged: [[true, 1_024]], allocatableMiB: 6_656 },
    {
      name: 'assumes the default for an unmanaged container without a limit',
      unmanaged: [[true, 0]],
      allocatableMiB: 7_424,
    },
    { name: 'ignores a stopped unmanaged container', unmanaged: [[false, 1_024]], allocatableMiB: 7_680 },
    { name: 'is never negative', unmanaged: [[true, 9_000]], allocatableMiB: 0 },
  ] as const)('$name', ({ unmanaged, allocatableMiB }) => {
    const containers = unmanaged.map(([running, limitMiB]) => ({ running, memoryBytes: limitMiB * MiB }));
    const { allocatableBytes } = memoryCapacity({ ...host, unmanaged: containers });
    expect(allocatableBytes / MiB).toBe(allocatableMiB);
  });
});

describe('formatted quantities', () => {
  it.each([
    [-1, '0 B'],
    [1_023, '1023 B'],
    [512 * MiB, '512 MiB'],
    [1_228.8 * MiB, '1.2 GiB'],
    [1_023.99 * MiB, '1023.9 MiB'],
  ])('%d bytes are %s, never rounded up', (bytes, text) => expect(formatBytesRoundedDown(bytes)).toBe(text));

  it.each([
    [500, '0.5 cores'],
    [1_000, '1 core'],
    [1_250, '1.25 cores'],
  ])('%d millicores are %s', (cpuMilli, text) => expect(formatMessage(cores(cpuMilli))).toBe(text));
});
