import { sparkPath } from '../format/spark-path.ts';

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
export function Sparkline({ values, slots, max, text, label }: SparklineProps) {
  return (
    <span class="spark" role="img" aria-label={`${label}: ${text}`} title={label}>
      <svg viewBox={`0 -1 ${WIDTH_PX} ${HEIGHT_PX + 2}`} width={WIDTH_PX} height={HEIGHT_PX + 2} aria-hidden="true">
        <path d={sparkPath(values, { slots, max, width: WIDTH_PX, height: HEIGHT_PX })} />
      </svg>
      <span class="small nowrap">{text}</span>
    </span>
  );
}
