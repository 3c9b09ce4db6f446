import { isUp } from '../../../protocol/foundation/host-status.ts';
import type { IngressSettings } from '../../../protocol/schemas/traffic/ingress.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { isIngressHost } from '../ingress/core/route-table.ts';
import type { DnsHost } from './core/wanted-addresses.ts';

/** Returns every member as this one sees it, sorted by name. */
export function dnsHosts(
  view: Pick<MeshView, 'members' | 'publicAddressesOf' | 'isBehindNat'>,
  settings: IngressSettings,
): DnsHost[] {
  return view.members().map(({ hostId, name, status, labels, drainedBy, drainedAt, record }) => ({
    hostId,
    name,
    zone: labels.zone ?? record?.zone ?? '',
    addresses: Object.values(view.publicAddressesOf(hostId)).filter((address) => address !== undefined),
    isBehindNat: view.isBehindNat(hostId),
    // A host that was reachable keeps serving the visitors that it has, but new ones may not get through its router.
    isIngress: isIngressHost(settings, labels) && (settings.selector.length > 0 || !view.isBehindNat(hostId)),
    isAlive: isUp(status),
    isLeaving: (drainedBy ?? drainedAt) !== undefined || record?.isShuttingDown === true,
    hasProxyProblem: record?.proxy?.problem !== undefined,
  }));
}
