import { formatBytes } from '../../../../protocol/units.ts';
import { formatCpu } from '../../../format/cpu.ts';
import { sparkPath } from '../../../format/spark-path.ts';
import type { RecentUsage } from '../../../store/recent-usage.ts';
import { RECENT_SAMPLES } from '../../../store/recent-usage.ts';
import { t } from '../../../text/text.ts';

interface UsageCellProps {
  readonly samples: RecentUsage | undefined;
  /** The minimum value of the top edge. With 0, the line is scaled to its own maximum. */
  readonly max: number;
}

const maxOf = (values: readonly (number | undefined)[], max: number): number =>
  Math.max(max, ...values.map((value) => value ?? 0));

interface SparklineProps {
  readonly values: readonly (number | undefined)[];
  readonly slots: number;
  /** The value at the top edge. */
  readonly max: number;
  /** The latest value as text. */
  readonly text: string;
  readonly label: string;
}

const WIDTH_PX = 52;
const HEIGHT_PX = 18;

/** A small chart of recent values, followed by the latest value. */
function Sparkline({ values, slots, max, text, label }: SparklineProps) {
  return (
    <span class="spark" role="img" aria-label={`${label}: ${text}`} title={label}>
      <svg viewBox={`0 -1 ${WIDTH_PX} ${HEIGHT_PX + 2}`} width={WIDTH_PX} height={HEIGHT_PX + 2} aria-hidden="true">
        <path d={sparkPath(values, { slots, max, width: WIDTH_PX, height: HEIGHT_PX })} />
      </svg>
      <span class="small nowrap">{text}</span>
    </span>
  );
}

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
