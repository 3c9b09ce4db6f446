import type { HostInventory } from '../../../protocol/schemas/foundation/host-inventory.ts';
import { count, formatBytes, printableLine } from './format.ts';
import type { Paint } from './paint.ts';
import { fieldLines } from './table.ts';

const join = (separator: string, ...parts: readonly (string | false)[]): string =>
  parts.filter((part) => part !== false && part !== '').join(separator);

/** Formats a host's inventory as a block of `shoal host show`, with one line per disk and network interface. */
export function inventoryLines(inventory: HostInventory, paint: Paint): string[] {
  const { cpu, memory, os, system, disks = [], interfaces = [] } = inventory;
  const fields: (readonly [string, string | undefined])[] = [
    [
      'cpu model',
      cpu &&
        join(', ', cpu.model, count(cpu.sockets, 'socket'), count(cpu.cores, 'core'), count(cpu.threads, 'thread')),
    ],
    ['total memory', memory && formatBytes(memory.totalBytes)],
    ['swap', memory && (memory.swapBytes === 0 ? 'none' : formatBytes(memory.swapBytes))],
    ['os', os && join(' ', os.name, os.release)],
    ['kernel', os?.kernel],
    ['machine', system && join(' ', system.manufacturer, system.model)],
    ['virtualization', system && (system.isVirtual ? system.hypervisor || 'virtual machine' : 'none')],
    ...disks.map(({ name, sizeBytes, model }) => [`disk ${name}`, join(', ', formatBytes(sizeBytes), model)] as const),
    ...interfaces.map(({ name, ipv4, mac, mtu, speedMbps }) => {
      const speed = speedMbps !== undefined && `${speedMbps} Mbit/s`;
      return [`interface ${name}`, join(', ', ipv4, mac, `MTU ${mtu}`, speed)] as const;
    }),
  ];
  const printable = fields.map(([name, value]) => [printableLine(name), value] as const);
  return [paint('dim', 'INVENTORY'), ...fieldLines(printable, paint)];
}
