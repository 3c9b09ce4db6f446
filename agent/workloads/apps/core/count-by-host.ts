import type { Container } from '../../../../protocol/schemas/foundation/host.ts';

type Counted = Pick<Container, 'hostId' | 'stack' | 'app'>;

/** Returns a lookup of how many containers of an app (`stack/app`) each host runs. Required affinity rules use it. */
export function countByHost(containers: readonly Counted[]): (hostId: string) => (app: string) => number {
  const counts = new Map<string, number>();
  for (const { hostId, stack, app } of containers) {
    const key = `${hostId} ${stack}/${app}`;
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return (hostId) => (app) => counts.get(`${hostId} ${app}`) ?? 0;
}
