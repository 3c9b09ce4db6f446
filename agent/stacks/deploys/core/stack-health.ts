import type { Health } from '../../../../protocol/schemas/foundation/health.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';

const WORST_FIRST = ['degraded', 'unknown', 'starting', 'healthy', 'sleeping'] as const;

/** Returns the worst state of a stack's apps. It is down only if all apps with a route are, or all apps if none has one. */
export function stackHealthOf(apps: readonly Pick<Stack['apps'][number], 'health' | 'urls'>[]): Health {
  const awake = apps.filter(({ health }) => health !== 'stopped' && health !== 'sleeping');
  const routed = awake.filter(({ urls }) => urls.length > 0);
  if (awake.some(({ health }) => health === 'down'))
    return (routed.length > 0 ? routed : awake).every(({ health }) => health === 'down') ? 'down' : 'degraded';
  return WORST_FIRST.find((state) => apps.some(({ health }) => health === state)) ?? 'stopped';
}
