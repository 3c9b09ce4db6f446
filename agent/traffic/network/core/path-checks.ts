import { msg } from '../../../../protocol/messages/message.ts';
import type { HostPath } from '../../../../protocol/schemas/traffic/nat-paths.ts';
import type { NetworkCheck } from '../../../../protocol/schemas/traffic/network.ts';
import { checkOf } from './network-checks.ts';

const NAMES_MAX = 10;

/** Describes the paths that a host behind NAT has reported: one check for the direct ones, one for each relay, and one for the rest. */
export function pathChecks(host: string, port: number, paths: readonly HostPath[]): NetworkCheck[] {
  return [...Map.groupBy(paths, ({ kind, relayName }) => `${kind} ${relayName}`).values()].flatMap((group) => {
    const names = group.map(({ hostName }) => hostName);
    const hosts = names.slice(0, NAMES_MAX).join(', ') + (names.length > NAMES_MAX ? ', ...' : '');
    const { kind, relayName: relay = '' } = group[0] ?? {};
    if (kind === 'none') return checkOf('path', host, false, msg('network.check-path-none', { host, hosts, port }));
    const message =
      kind === 'direct'
        ? msg('network.check-path-direct', { host, hosts })
        : msg('network.check-path-relayed', { host, hosts, relay });
    return checkOf('path', host, true, message);
  });
}
