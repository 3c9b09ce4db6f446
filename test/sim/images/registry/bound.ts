import { pieceCountOf } from '../../../../agent/images/blobs/core/pieces.ts';
import type { HostPlan } from './swarm-world.ts';

/**
 * Returns the lower bound on the time to distribute one upstream copy. The blob must leave the upstream, reach the slowest
 * host, and be sent once to every other host. Rates are in bytes per millisecond.
 */
export function fluidBoundMs(sizeBytes: number, originRate: number, hosts: readonly HostPlan[]): number {
  const up = hosts.reduce((sum, { upRate }) => sum + upRate, 0);
  const down = Math.min(...hosts.map(({ downRate }) => downRate));
  return Math.max(sizeBytes / originRate, sizeBytes / down, ((hosts.length - 1) * sizeBytes) / up);
}

/** Returns the same bound when hosts can forward only complete pieces (Mundinger, Weber, Weiss 2008). */
export const boundMs = (sizeBytes: number, originRate: number, hosts: readonly HostPlan[]): number =>
  fluidBoundMs(sizeBytes, originRate, hosts) * (1 + Math.floor(Math.log2(hosts.length)) / pieceCountOf(sizeBytes));
