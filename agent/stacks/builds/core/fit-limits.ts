import type { Build } from '../../../../protocol/schemas/stacks/build.ts';
import type { BuildLimits } from '../../../../protocol/schemas/stacks/build-definition.ts';

const STEP_BYTES = 64 * 2 ** 20;

/**
 * Lowers a default memory limit to half of the largest host that may run the build, so that small hosts can build next to their apps.
 * It uses total memory, not free memory, so that a build's limit does not depend on the load.
 */
export function fitLimits({ limits, hasDefaultMemory }: Build, hostMemoryBytes: readonly number[]): BuildLimits {
  const halfBytes = Math.floor(Math.max(0, ...hostMemoryBytes) / 2 / STEP_BYTES) * STEP_BYTES;
  return hasDefaultMemory && halfBytes > 0
    ? { ...limits, memoryBytes: Math.min(limits.memoryBytes, halfBytes) }
    : limits;
}
