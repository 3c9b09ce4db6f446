interface MeterProps {
  readonly label: string;
  readonly used: number;
  /** The amount held by pending reservations, drawn hatched. */
  readonly held?: number;
  readonly total: number;
  readonly text: string;
}

/** A bar that is fuller than this is highlighted. */
const TIGHT = 0.9;

const percent = (part: number, total: number): string =>
  `${total <= 0 ? 0 : Math.min(100, Math.max(0, (part / total) * 100))}%`;

/** A usage bar with its value as text. */
export function Meter({ label, used, held = 0, total, text }: MeterProps) {
  return (
    <span class="meter">
      <span class="track" role="img" aria-label={`${label}: ${text}`}>
        <span class={used / total > TIGHT ? 'used tight' : 'used'} style={{ width: percent(used, total) }} />
        {held > 0 && <span class="hatched" style={{ width: percent(held, total) }} />}
      </span>
      <span class="value">{text}</span>
    </span>
  );
}

/** A progress bar with a `done/total` count, or another text. */
export function Progress({
  done,
  total,
  label,
  text = `${done}/${total}`,
}: {
  readonly done: number;
  readonly total: number;
  readonly label: string;
  readonly text?: string;
}) {
  return (
    <span class="progress">
      <span
        class="track"
        role="progressbar"
        aria-label={label}
        aria-valuenow={done}
        aria-valuemin={0}
        aria-valuemax={total}
      >
        <div style={{ width: percent(done, total) }} />
      </span>
      <span class="small nowrap">{text} </span>
    </span>
  );
}
