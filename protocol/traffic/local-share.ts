import type { AppEndpoint } from '../schemas/traffic/network.ts';

/** Formats an endpoint's share of the responding host's traffic, such as `37.5%`. It is undefined unless that host prefers its zone. */
export function localShareOf({ localWeight }: AppEndpoint, endpoints: readonly AppEndpoint[]): string | undefined {
  if (localWeight === undefined) return undefined;
  const total = endpoints.reduce((sum, each) => sum + (each.localWeight ?? 0), 0);
  return `${Number(((100 * localWeight) / (total || 1)).toFixed(1))}%`;
}
