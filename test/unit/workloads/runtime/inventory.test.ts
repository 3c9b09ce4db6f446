import { Check } from 'typebox/value';
import { describe, expect, it } from 'vitest';
import { selectDisks, selectInterfaces } from '../../../../agent/workloads/runtime/system-inventory.ts';
import { HostRecord } from '../../../../protocol/schemas/foundation/host.ts';
import { inventoryLimits } from '../../../../protocol/schemas/foundation/host-inventory.ts';
import { HostWorld } from './host-world.ts';

const HOUR_MS = 3_600_000;
const cpu = { model: 'AMD EPYC', sockets: 1, cores: 32, threads: 64 };
const memory = { totalBytes: 2 ** 37, swapBytes: 0 };

describe('the inventory in the host record', () => {
  async function startedWorld(read?: HostWorld['machine']['readInventory']): Promise<HostWorld> {
    const world = new HostWorld();
    world.machine.inventory = { cpu, memory };
    if (read !== undefined) world.machine.readInventory = read;
    return world.started();
  }

  it('is added after the agent has started, and changes neither capacity nor labels', async () => {
    const world = await startedWorld();
    const before = world.agent.record();
    expect(before.inventory).toBeUndefined();
    await world.clock.advance(5_000);
    expect(world.agent.record()).toEqual({ ...before, inventory: { cpu, memory } });
    expect(Check(HostRecord, world.agent.record())).toBe(true);
  });

  it('is published again only when the machine changes', async () => {
    const world = await startedWorld();
    await world.clock.advance(5_000);
    const published: unknown[] = [];
    world.agent.onChange(({ inventory }) => published.push(inventory));
    await world.clock.advance(2 * HOUR_MS);
    expect(published).toEqual([]);
    const disks = [{ name: 'sdb', model: '', sizeBytes: 2 ** 40 }];
    world.machine.inventory = { cpu, memory, disks };
    await world.clock.advance(HOUR_MS);
    expect(published).toEqual([{ cpu, memory, disks }]);
  });

  it('omits a section that hangs, and does not start a second read of it', async () => {
    let cpuReads = 0;
    const world = await startedWorld(async (section) => {
      if (section !== 'cpu') return section === 'memory' ? { memory } : {};
      cpuReads++;
      return new Promise(() => {});
    });
    await world.clock.advance(2 * HOUR_MS);
    expect(world.agent.record().inventory).toEqual({ memory });
    expect(cpuReads).toBe(1);
  });

  it.each([
    ['fails', () => Promise.reject(new Error('spawn EAGAIN'))],
    ['returns invalid values', async () => ({ cpu: { ...cpu, cores: Number.NaN } })],
  ])('keeps the last values when a read %s', async (_, read) => {
    const world = await startedWorld();
    await world.clock.advance(5_000);
    world.machine.readInventory = read;
    await world.clock.advance(HOUR_MS);
    expect(world.agent.record().inventory).toEqual({ cpu, memory });
  });

  it('leaves no timer behind when the agent stops during a read', async () => {
    const world = await startedWorld(() => new Promise(() => {}));
    await world.clock.advance(5_000);
    world.agent.stop();
    await world.clock.advance(0);
    expect(world.clock.pending).toBe(0);
  });
});

describe('the inventory of a real machine', () => {
  it('lists real disks only, up to the limit', () => {
    const disk = (name: string, change = {}) => ({ name, type: 'disk', model: '', size: 1_000, ...change });
    const ignored = [disk('sda1', { type: 'part' }), disk('zram0'), disk('loop0'), disk('sdc', { size: 0 })];
    expect(selectDisks([disk('sda', { model: 'x'.repeat(500) }), ...ignored, disk('nvme0n1')])).toEqual([
      { name: 'nvme0n1', model: '', sizeBytes: 1_000 },
      { name: 'sda', model: 'x'.repeat(inventoryLimits.textLength), sizeBytes: 1_000 },
    ]);
    expect(selectDisks(Array.from({ length: 100 }, (_, n) => disk(`sd${n}`)))).toHaveLength(inventoryLimits.disks);
  });

  it("omits loopback, Docker's interfaces, unused virtual interfaces and Wi-Fi speeds", () => {
    const base = { mac: '', ip4: '10.0.0.1', mtu: 1_500, speed: 1_000, type: 'wired' };
    const nic = (iface: string, change = {}) => ({
      iface,
      internal: false,
      virtual: true,
      default: false,
      ...base,
      ...change,
    });
    const selected = selectInterfaces([
      nic('wlan0', { type: 'wireless', virtual: false }),
      nic('lo', { internal: true }),
      ...['docker0', 'docker_gwbridge', 'br-0123456789ab', 'veth1a2b3c4'].map((name) => nic(name)),
      nic('ifb0', { ip4: '' }),
      nic('br-lan', { speed: -1 }),
      nic('eth1', { virtual: false, ip4: '' }),
    ]);
    expect(selected.map(({ name, speedMbps }) => [name, speedMbps])).toEqual([
      ['br-lan', undefined],
      ['eth1', 1_000],
      ['wlan0', undefined],
    ]);
  });
});
