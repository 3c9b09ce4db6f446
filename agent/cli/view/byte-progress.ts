import type { Session } from '../session.ts';
import { formatBytes } from './format.ts';
import { LiveArea } from './live-area.ts';

const REDRAW_MS = 100;

/** Shows a growing size on a terminal's standard error, until it is disposed of. */
export function byteProgress({ io, options }: Session, label: string) {
  const area = io.err.isTty && !options.quiet && !options.json ? new LiveArea(io.err) : undefined;
  let drawnAtMs = 0;
  return {
    show(sizeBytes: number): void {
      if (Date.now() - drawnAtMs < REDRAW_MS) return;
      drawnAtMs = Date.now();
      area?.draw([`${label} ${formatBytes(sizeBytes)}`]);
    },
    [Symbol.dispose]: () => area?.draw([]),
  };
}
