/** An event of a shell recording. */
export interface CastEvent {
  /** The time since the start of the recording. */
  readonly atS: number;
  /** `o` is output, `r` is a resize such as `80x24`, and `m` is a marker. */
  readonly kind: 'o' | 'r' | 'm';
  readonly data: string;
}

export interface Cast {
  readonly cols: number;
  readonly rows: number;
  readonly events: readonly CastEvent[];
  readonly lengthS: number;
}

const SIZE_MAX = 1_000;

/** Parses a recording in asciicast v2 format (docs.asciinema.org/manual/asciicast/v2). Invalid lines are skipped. */
export function parseCast(text: string): Cast {
  const [first = '', ...lines] = text.split('\n');
  const header = parsed(first);
  const events = lines.flatMap((line): readonly CastEvent[] => {
    const event = parsed(line);
    if (!Array.isArray(event)) return [];
    const [atS, kind, data] = event as readonly unknown[];
    if (typeof atS !== 'number' || !(atS >= 0) || typeof data !== 'string') return [];
    return kind === 'o' || kind === 'r' || kind === 'm' ? [{ atS, kind, data }] : [];
  });
  const size = typeof header === 'object' && header !== null ? header : {};
  return {
    cols: sizeOf('width' in size ? size.width : undefined, 80),
    rows: sizeOf('height' in size ? size.height : undefined, 24),
    events,
    lengthS: events.at(-1)?.atS ?? 0,
  };
}

/** Parses a terminal size such as `80x24`. It returns undefined for anything else. */
export function parseSize(data: string): { readonly cols: number; readonly rows: number } | undefined {
  const [, cols, rows] = /^(\d{1,4})x(\d{1,4})$/.exec(data) ?? [];
  if (cols === undefined || rows === undefined) return undefined;
  return { cols: sizeOf(Number(cols), 80), rows: sizeOf(Number(rows), 24) };
}

/** Returns the events after `afterS`, up to and including `untilS`. */
export const eventsBetween = ({ events }: Cast, afterS: number, untilS: number): readonly CastEvent[] =>
  events.filter(({ atS }) => atS > afterS && atS <= untilS);

const sizeOf = (value: unknown, fallback: number): number =>
  typeof value === 'number' && Number.isInteger(value) && value > 0 ? Math.min(value, SIZE_MAX) : fallback;

function parsed(line: string): unknown {
  try {
    return JSON.parse(line);
  } catch {
    return undefined;
  }
}
