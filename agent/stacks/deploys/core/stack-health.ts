import type { Health } from '../../../../protocol/schemas/foundation/health.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';

const WORST_FIRST = ['degraded', 'unknown', 'starting', 'healthy', 'sleeping', 'scheduled'] as const;

/**
 * Returns the worst state of a stack's apps and databases. It is down only if all apps with a route are, or all apps if none has one.
 * It sleeps if its apps with a route do, even while a worker runs.
 * What a user has stopped is no fault. A healthy database does not make a stack healthy whose apps are stopped, asleep or down.
 */
export function stackHealthOf(
  apps: readonly Pick<Stack['apps'][number], 'health' | 'urls'>[],
  databases: readonly Health[] = [],
): Health {
  const counted = databases.filter((health) => health !== 'healthy' || apps.length === 0);
  const parts = [...apps, ...counted.map((health) => ({ health, urls: [] }))];
  const awake = parts.filter(({ health }) => !['stopped', 'sleeping', 'scheduled'].includes(health));
  const routed = awake.filter(({ urls }) => urls.length > 0);
  if (awake.some(({ health }) => health === 'down'))
    return (routed.length > 0 ? routed : awake).every(({ health }) => health === 'down') ? 'down' : 'degraded';
  const worst = WORST_FIRST.find((state) => parts.some(({ health }) => health === state)) ?? 'stopped';
  const isAsleep = routed.length === 0 && apps.some(({ health, urls }) => health === 'sleeping' && urls.length > 0);
  return worst === 'healthy' && isAsleep ? 'sleeping' : worst;
}
