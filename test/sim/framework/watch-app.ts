import type { MemoryHost } from '../../framework/memory-host.ts';
import type { MemoryMesh } from '../../framework/memory-mesh.ts';

/**
 * Counts the app's ready replicas of any version, which is what a client could reach. It reads each running host's own record,
 * so gossip delay does not affect the result.
 */
function countReady(mesh: MemoryMesh, app: string, hosts: readonly MemoryHost[] = mesh.running): number {
  const replicas = new Set<number>();
  for (const { number, id } of hosts) {
    for (const c of mesh.host(number).platform.containers({ app, host: id })) if (c.ready) replicas.add(c.replica);
  }
  return replicas.size;
}

/** Counts the app's containers on running hosts, except those that failed or are being removed. */
const countContainers = (mesh: MemoryMesh, app: string): number =>
  mesh.running
    .flatMap(({ number, id }) => mesh.host(number).platform.containers({ app, host: id }))
    .filter(({ phase }) => phase !== 'failed' && phase !== 'removing').length;

/** The minimum number of ready replicas and the maximum number of containers during a period. */
interface Extremes {
  minReady: number;
  maxContainers: number;
}

/** Advances time until the condition holds, and returns the extremes of the app during that period. */
export async function watching(
  mesh: MemoryMesh,
  app: string,
  what: string,
  condition: () => boolean,
  deadlineMs = 120_000,
): Promise<Extremes> {
  const extremes = { minReady: Number.POSITIVE_INFINITY, maxContainers: 0 };
  await mesh.until(
    what,
    () => {
      extremes.minReady = Math.min(extremes.minReady, countReady(mesh, app));
      extremes.maxContainers = Math.max(extremes.maxContainers, countContainers(mesh, app));
      return condition();
    },
    deadlineMs,
  );
  return extremes;
}
