import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { HostUsage } from '../../../../protocol/schemas/inspection/usage.ts';
import { formatBytes, formatCores } from '../../../../protocol/units.ts';
import { formatCpu } from '../../../format/cpu.ts';
import { useUsage } from '../../../store/usage.ts';
import { t } from '../../../text/text.ts';
import { Meter } from '../../../ui/meter.tsx';
import { Facts, Panel } from '../../../ui/panel.tsx';

const setAside = { held: 'heldBytes', reserve: 'reserveBytes', unmanaged: 'unmanagedBytes' } as const;

/** Lists the memory that apps cannot use, by cause. A cause that takes none is left out. */
export const setAsideFacts = (all: readonly Host['capacity'][]) =>
  (['held', 'reserve', 'unmanaged'] as const).flatMap((cause) => {
    const bytes = all.reduce((total, capacity) => total + capacity[setAside[cause]], 0);
    return bytes > 0 ? [[t(`capacity.${cause}`), formatBytes(bytes)] as const] : [];
  });

/** Shows the total, reserved and used capacity of the alive hosts. */
export function CapacityPanel({ hosts }: { readonly hosts: readonly Host[] }) {
  const all = hosts.filter(({ status }) => isAlive(status)).map(({ capacity }) => capacity);
  const sum = (of: (capacity: Host['capacity']) => number): number => all.reduce((total, one) => total + of(one), 0);
  const memory = {
    used: sum((c) => c.promisedBytes),
    held: sum((c) => c.heldBytes),
    total: sum((c) => c.allocatableBytes),
  };
  const cpu = { used: sum((c) => c.promisedCpuMilli), total: sum((c) => c.cpuMilli) };
  const usage = useUsage();
  const usedNow = (of: (host: HostUsage) => number, format: (amount: number) => string): string =>
    usage === undefined ? '–' : format(Math.round(usage.hosts.reduce((total, host) => total + of(host), 0)));
  const memoryText = t('capacity.of', { used: formatBytes(memory.used), total: formatBytes(memory.total) });
  const cpuText = t('capacity.of', { used: formatCores(cpu.used), total: formatCpu(cpu.total) });
  return (
    <Panel title={t('capacity.title')}>
      <div class="column">
        <div>
          <h3>{t('capacity.memory')}</h3>
          <Meter label={t('capacity.memory')} {...memory} text={memoryText} />
        </div>
        <div>
          <h3>{t('capacity.cpu')}</h3>
          <Meter label={t('capacity.cpu')} {...cpu} text={cpuText} />
        </div>
        <Facts
          facts={[
            [t('capacity.memoryUsed'), usedNow(({ memoryBytes }) => memoryBytes, formatBytes)],
            [t('capacity.cpuUsed'), usedNow(({ cpuMilli }) => cpuMilli, formatCpu)],
            [t('capacity.free'), formatBytes(Math.max(0, memory.total - memory.used - memory.held))],
            ...setAsideFacts(all),
          ]}
        />
      </div>
    </Panel>
  );
}
