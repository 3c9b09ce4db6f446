import { expect, test } from 'vitest';
import { inventoryLines } from '../../../agent/cli/view/host-inventory.ts';

test('host show prints the known parts of the inventory', () => {
  const inventory = {
    cpu: { model: 'AMD EPYC', sockets: 1, cores: 2, threads: 4 },
    system: { manufacturer: '', model: '', isVirtual: true, hypervisor: 'KVM' },
    interfaces: [{ name: 'eth0', mac: '02:00:00:00:00:01', ipv4: '', mtu: 1_500, speedMbps: 1_000 }],
  };
  expect(inventoryLines(inventory, (_tone, text) => text)).toEqual([
    'INVENTORY',
    'cpu model       AMD EPYC, 1 socket, 2 cores, 4 threads',
    'virtualization  KVM',
    'interface eth0  02:00:00:00:00:01, MTU 1500, 1000 Mbit/s',
  ]);
});
