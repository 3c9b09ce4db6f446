import type { ContainerState } from './schemas/foundation/host.ts';

const CRASH_LOOP_MS = 5 * 60_000;

/** Checks whether a container has restarted repeatedly and crashed recently. It can be ready between its crashes. */
export const isCrashLooping = ({ phase, restarts, lastCrash }: ContainerState, nowMs: number): boolean =>
  phase === 'running' && restarts >= 2 && lastCrash !== undefined && nowMs - Date.parse(lastCrash.at) < CRASH_LOOP_MS;
