import type { MemoryMesh } from '../../framework/memory-mesh.ts';

export const DAY_MS = 86_400_000;

/**
 * Moves a simulated mesh through `days`, in steps of `stepDays`. The agents run for the last
 * `settleMs` of each step, and sleep through the rest. The monotonic clock moves too, so they do
 * not discount it as a step of the wall clock.
 */
export async function passDays(mesh: MemoryMesh, days: number, stepDays = 1, settleMs = 15_000): Promise<void> {
  for (let leftDays = days; leftDays > 0; leftDays -= stepDays) {
    mesh.clock.sleep(Math.min(stepDays, leftDays) * DAY_MS - settleMs);
    await mesh.advance(settleMs);
  }
}
