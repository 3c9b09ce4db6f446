import { fitsConstraint } from '../../../../protocol/foundation/fits-constraint.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { FloatingRecord } from '../../../../protocol/schemas/traffic/floating.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { outsidePauseOf } from '../../../foundation/hosts/core/outside-pause.ts';
import type { HostView, MeshView } from '../../../foundation/hosts/mesh-view.ts';
import { hash64 } from '../../../foundation/lib/core/hash.ts';
import type { Floating } from '../../network/core/network-state.ts';
import type { NetworkExtension } from '../../network/network-extension.ts';
import { isIngressHost, proxyProtocolPortsOf, type RouteTable } from '../core/route-table.ts';
import { type Allocation, protectedPortsOf } from './core/allocation.ts';

export interface FloatingRulesDeps {
  readonly hostId: HostId;
  readonly records: CatalogView;
  readonly view: Pick<MeshView, 'host' | 'addressesOf'>;
  readonly allocation: () => Allocation;
  readonly routeTable: () => RouteTable;
}

const isInApp = ({ drainedBy, drainedAt, record }: HostView): boolean =>
  (drainedBy ?? drainedAt) === undefined && !record?.isShuttingDown && !record?.network?.isCutOff;

/** Returns the ports on which the proxy serves other machines. */
const proxyPortsOf = ({ served, settings }: RouteTable): number[] => [
  80,
  443,
  ...served.flatMap(({ internal, assignedPort }) => (!internal && assignedPort) || []),
  ...proxyProtocolPortsOf(settings).map((key) => Number(key.slice('tcp/'.length))),
];

/** Tells this host's network service which floating addresses exist, where they lead, and which of them it may hold. */
export function floatingRules({ hostId, records, view, allocation, routeTable }: FloatingRulesDeps): NetworkExtension {
  const floatingOf = ({ address, stack }: FloatingRecord, atStart: readonly Floating[]): Floating | undefined => {
    const self = view.host(hostId);
    const routes = routeTable();
    // Most labels are in the host record, which a restarted agent does not have yet.
    if (self?.record === undefined) return self && atStart.find((each) => each.address === address);
    // On another LAN, the address may be this host's own, and the rules would block it.
    const isOwn = view.addressesOf(hostId).some((multiaddr) => multiaddr.includes(`/${address}/`));
    if (isOwn || !allocation().range?.selector.every((each) => fitsConstraint(self.labels, each))) return undefined;
    const canServe = isInApp(self) && (stack !== undefined || isIngressHost(routes.settings, self.labels));
    return {
      address,
      ...(stack === undefined && { proxyPorts: proxyPortsOf(routes) }),
      // The hash spreads the addresses over the hosts. A restored mesh must not take those of the original while that may still run.
      ...(canServe && !outsidePauseOf(records) && { priority: 1 + (hash64(`${hostId} ${address}`).low % 254) }),
    };
  };
  return {
    rules(_openPorts, atStart = []) {
      const { served } = allocation();
      const portForwards = served.flatMap((record) => {
        const { address, stack, app, ports } = record;
        const closed = protectedPortsOf(record, routeTable().served);
        return ports.flatMap((port) => (closed.includes(port) ? [] : { ...port, address, appKey: `${stack}/${app}` }));
      });
      return { portForwards, proxyRedirects: [], floating: served.flatMap((each) => floatingOf(each, atStart) ?? []) };
    },
    canSend: (_hostId, appKey) => allocation().served.some(({ stack, app }) => `${stack}/${app}` === appKey),
  };
}
