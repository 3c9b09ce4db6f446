import { formatBytes } from '../../../../protocol/units.ts';
import { formatCpu } from '../../../format/cpu.ts';
import { RECENT_SAMPLES, type RecentUsage } from '../../../store/recent-usage.ts';
import { t } from '../../../text/text.ts';
import { Sparkline } from '../../../ui/sparkline.tsx';

interface UsageCellProps {
  readonly samples: RecentUsage | undefined;
  /** The minimum value of the top edge. With 0, the line is scaled to its own maximum. */
  readonly max: number;
}

const maxOf = (values: readonly (number | undefined)[], max: number): number =>
  Math.max(max, ...values.map((value) => value ?? 0));

export function CpuUsed({ samples, max }: UsageCellProps) {
  const now = samples?.cpuMilli.at(-1);
  if (samples === undefined || now === undefined) return <span class="muted">–</span>;
  return (
    <Sparkline
      label={t('metrics.cpuUsed')}
      values={samples.cpuMilli}
      slots={RECENT_SAMPLES}
      max={maxOf(samples.cpuMilli, max)}
      text={formatCpu(now)}
    />
  );
}

export function MemoryUsed({ samples, max }: UsageCellProps) {
  const now = samples?.memoryBytes.at(-1);
  if (samples === undefined || now === undefined) return <span class="muted">–</span>;
  return (
    <Sparkline
      label={t('metrics.memoryUsed')}
      values={samples.memoryBytes}
      slots={RECENT_SAMPLES}
      max={maxOf(samples.memoryBytes, max)}
      text={formatBytes(Math.round(now))}
    />
  );
}
