import { Check } from 'typebox/value';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { readSystemInventory } from '../../../../agent/workloads/runtime/system-inventory.ts';
import { HostInventory } from '../../../../protocol/schemas/foundation/host-inventory.ts';

describe('the inventory of a real machine', () => {
  afterEach(() => vi.unstubAllEnvs());

  it.each([
    ['with its programs', process.env.PATH],
    ['without lscpu, lsblk, ip or any other program', '/nonexistent'],
  ])('is valid %s', async (_, path) => {
    vi.stubEnv('PATH', path);
    const sections = ['cpu', 'memory', 'os', 'system', 'disks', 'interfaces'] as const;
    const inventory: HostInventory = Object.assign({}, ...(await Promise.all(sections.map(readSystemInventory))));
    expect(Check(HostInventory, inventory)).toBe(true);
    expect(inventory.cpu?.threads).toBeGreaterThan(0);
    expect(inventory.memory?.totalBytes).toBeGreaterThan(0);
    expect(inventory.os?.kernel).not.toBe('');
  });
});
