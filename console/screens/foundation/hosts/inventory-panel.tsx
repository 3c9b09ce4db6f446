import type { HostInventory } from '../../../../protocol/schemas/foundation/host-inventory.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { t } from '../../../text/text.ts';
import { Facts, Panel } from '../../../ui/panel.tsx';

const join = (separator: string, ...parts: readonly (string | false)[]): string =>
  parts.filter((part) => part !== false && part !== '').join(separator);

/** Shows the hardware and operating system of a host. Unknown values are left out. */
export function InventoryPanel({ inventory }: { readonly inventory: HostInventory }) {
  const { cpu, memory, os, system, disks = [], interfaces = [] } = inventory;
  const rows: (readonly [string, string | undefined])[] = [
    [t('inventory.cpu'), cpu?.model],
    [
      t('inventory.cores'),
      cpu && t('inventory.coreCounts', { cores: cpu.cores, threads: cpu.threads, sockets: cpu.sockets }),
    ],
    [t('inventory.memory'), memory && formatBytes(memory.totalBytes)],
    [t('inventory.swap'), memory && (memory.swapBytes === 0 ? t('inventory.none') : formatBytes(memory.swapBytes))],
    [t('inventory.os'), os && join(' ', os.name, os.release)],
    [t('inventory.kernel'), os?.kernel],
    [t('inventory.machine'), system && join(' ', system.manufacturer, system.model)],
    [
      t('inventory.virtualization'),
      system && (system.isVirtual ? system.hypervisor || t('inventory.virtual') : t('inventory.none')),
    ],
    ...disks.map(
      ({ name, sizeBytes, model }) =>
        [t('inventory.disk', { name }), join(', ', formatBytes(sizeBytes), model)] as const,
    ),
    ...interfaces.map(({ name, ipv4, mac, mtu, speedMbps }) => {
      const speed = speedMbps !== undefined && `${speedMbps} Mbit/s`;
      return [t('inventory.interface', { name }), join(', ', ipv4, mac, `MTU ${mtu}`, speed)] as const;
    }),
  ];
  return (
    <Panel title={t('inventory.title')}>
      <Facts facts={rows.filter(([, value]) => value !== undefined && value !== '')} />
    </Panel>
  );
}
