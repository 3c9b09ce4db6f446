/** The metadata at the start of a recording. */
export interface CastHeader {
  readonly width: number;
  readonly height: number;
  readonly startedAtMs: number;
  readonly command: string;
  readonly title: string;
}

/** Formats the first line of a recording (asciicast v2, docs.asciinema.org/manual/asciicast/v2). */
export const castHeader = ({ width, height, startedAtMs, command, title }: CastHeader): string =>
  `${JSON.stringify({
    version: 2,
    width,
    height,
    timestamp: Math.floor(startedAtMs / 1_000),
    command,
    title,
    env: { TERM: 'xterm-256color' },
  })}\n`;

/**
 * Formats one event of a recording as a line.
 *
 * @param sinceStartMs the time since the recording started
 * @param code `o` for output, `r` for a resize such as `80x24`, `m` for a marker
 */
export const castEvent = (sinceStartMs: number, code: 'o' | 'r' | 'm', data: string): string =>
  `[${(sinceStartMs / 1_000).toFixed(6)}, ${JSON.stringify(code)}, ${JSON.stringify(data)}]\n`;
