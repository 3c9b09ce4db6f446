import type { ContainerState } from '../schemas/foundation/host.ts';

const CRASH_LOOP_MS = 5 * 60_000;

/** Checks whether a container has restarted repeatedly and crashed recently. It can be ready between its crashes. */
export const isCrashLooping = ({ phase, restarts, lastCrash }: ContainerState, nowMs: number): boolean =>
  phase === 'running' && restarts >= 2 && lastCrash !== undefined && nowMs - Date.parse(lastCrash.at) < CRASH_LOOP_MS;

/** Keeps one copy of output that a container has repeated at each restart. The first copy may lack its start. */
export function withoutRepeats(output: string): string {
  const lines = output.trim().split('\n');
  const repeatsAfter = (count: number) =>
    lines.slice(count).every((line, index) => line === lines[index] || (index === 0 && line.endsWith(lines[0] ?? '')));
  const count = lines.findIndex((_, index) => index > 0 && repeatsAfter(index));
  return (count < 0 ? lines : lines.slice(-count)).join('\n');
}
