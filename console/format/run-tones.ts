import type { Run } from '../../protocol/schemas/workloads/run.ts';
import type { Tone } from './tone.ts';

export const runTones = {
  pending: 'busy',
  running: 'busy',
  succeeded: 'ok',
  failed: 'bad',
  'timed-out': 'bad',
  cancelled: 'idle',
  unknown: 'warn',
  missed: 'warn',
  skipped: 'idle',
} as const satisfies Record<Run['state'], Tone>;
