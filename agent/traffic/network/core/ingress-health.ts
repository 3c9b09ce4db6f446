import type { HostId } from '../../../../protocol/ids.ts';
import type { PublicIngressHost } from './public-dns.ts';

/** A host that loses power just after a probe leaves the answers after one interval and three failed probes: within 6 s. */
export const PROBE_EVERY_MS = 1_500;
const DOWN_AFTER_PROBES = 3;
const UP_AFTER_PROBES = 2;

/** What the health URL returned: 200, 503, or anything else, including nothing. */
export type ProxyProbe = 'serving' | 'leaving' | 'down';

export interface IngressHealth {
  readonly state: ProxyProbe | 'unknown';
  /** How many probes in a row have disagreed on whether it is down. */
  readonly streak: number;
  /** True from when a host joins until its proxy first responds. */
  readonly isJoining?: boolean;
}

export const UNKNOWN: IngressHealth = { state: 'unknown', streak: 0 };
export const JOINING: IngressHealth = { ...UNKNOWN, isJoining: true };

/** Applies a probe. A single one cannot make a host look down, or up again, but a proxy that says it is leaving is believed at once. */
export function afterProbe({ state, streak, isJoining = false }: IngressHealth, probe: ProxyProbe): IngressHealth {
  const needed = probesNeeded(state, probe);
  const next = streak + 1 >= needed ? { state: probe, streak: 0 } : { state, streak: streak + 1 };
  return { ...next, isJoining: isJoining && probe === 'down' };
}

function probesNeeded(from: IngressHealth['state'], to: ProxyProbe): number {
  if (to === from) return 1;
  if (to === 'down') return DOWN_AFTER_PROBES;
  return from === 'down' ? UP_AFTER_PROBES : 1;
}

/**
 * Returns the hosts whose addresses visitors get: those that serve, else those that still respond while they leave, else all
 * but those that are joining. On an overloaded name server, every probe can time out while the proxies serve.
 * Returns undefined while it is too early to tell. A name server that has just booted reaches only itself, and its proxy no other host.
 */
export function hostsInAnswers(
  hosts: readonly PublicIngressHost[],
  health: ReadonlyMap<HostId, IngressHealth>,
): readonly PublicIngressHost[] | undefined {
  const stateOf = ({ hostId }: PublicIngressHost) => (health.get(hostId) ?? UNKNOWN).state;
  const usable = hosts.filter(({ addresses }) => addresses.length > 0);
  const responding = usable.filter((host) => stateOf(host) === 'serving' || stateOf(host) === 'leaving');
  const serving = responding.filter((host) => stateOf(host) === 'serving' && !host.isDraining);
  if (serving.every(({ isLocal }) => isLocal) && usable.some((host) => !host.isLocal && stateOf(host) === 'unknown'))
    return undefined;
  const established = usable.filter(({ hostId }) => health.get(hostId)?.isJoining !== true);
  return [serving, responding, established].find(({ length }) => length > 0) ?? usable;
}
