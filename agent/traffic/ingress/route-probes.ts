import Type from 'typebox';
import { isAlive } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { HostIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import type { NetworkCheck } from '../../../protocol/schemas/traffic/network.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import type { Prober } from '../../workloads/runtime/prober.ts';
import { checkOf } from '../network/core/network-checks.ts';
import { activeEndpoints } from '../network/core/ruleset.ts';
import { kernelRules } from './core/desired-proxy.ts';
import { isWebPort } from './core/listeners.ts';
import { occupiedPortsOf, type RouteTable } from './core/route-table.ts';
import type { PortQueries, PortQueriesDeps } from './port-queries.ts';

const PORTS_MAX = 64;
/** Several hosts are tried, because one may not respond. */
const HOSTS_MAX = 3;

const Ports = Type.Array(Type.Integer({ minimum: 1, maximum: 65_535 }), { maxItems: PORTS_MAX });
const call = defineCall('ingress.probe', {
  request: Type.Object({ hostId: HostIdSchema, ports: Ports }),
  response: Type.Object({ open: Ports, blocked: Ports }),
  timeoutMs: 5_000,
});

export interface RouteProbesDeps extends Pick<PortQueriesDeps, 'network'> {
  readonly calls: Calls;
  readonly view: Pick<MeshView, 'members' | 'visitorAddressOf' | 'isBehindNat' | 'nameOf'>;
  readonly prober: Pick<Prober, 'accepts'>;
  readonly ports: Pick<PortQueries, 'ofApps'>;
  readonly table: () => RouteTable;
  readonly boundPorts: () => readonly number[];
}

/** Returns a check in which another host connects to this host's routes. A host's own connections do not pass its firewall. */
export function createRouteProbes(deps: RouteProbesDeps): () => Promise<NetworkCheck[]> {
  const { calls, network, view, prober, table } = deps;
  const addressOf = (hostId: HostId) => view.visitorAddressOf(hostId);

  // Only members' addresses and routes' ports are probed, so the call cannot be used to scan anything else.
  calls.serve(call, async ({ hostId, ports }) => {
    const address = addressOf(hostId);
    if (address === undefined) return { open: [], blocked: [] };
    const occupied = new Set(occupiedPortsOf(table()));
    const known = ports.filter((port) => isWebPort(port) || occupied.has(`tcp/${port}`));
    const isOpen = await Promise.all(known.map((port) => prober.accepts(address, port, deadlineAfter(call.timeoutMs))));
    return { open: known.filter((_, index) => isOpen[index]), blocked: known.filter((_, index) => !isOpen[index]) };
  });

  /** Leaves out the routes whose app accepts no connections, because that would look like a firewall. */
  async function forwardedPorts(): Promise<number[]> {
    const forwards = kernelRules(table()).portForwards.filter(
      ({ protocol, appKey }) => protocol === 'tcp' && activeEndpoints(network.apps().get(appKey)).length > 0,
    );
    const listening = await deps.ports.ofApps(forwards.map(({ appKey }) => appKey));
    return forwards.flatMap(({ appKey, port, targetPort }) =>
      listening.get(appKey)?.ports.includes(targetPort) === false ? [] : port,
    );
  }

  return async () => {
    const { hostId } = calls;
    // Whether a router forwards these ports is its owner's choice.
    if (view.isBehindNat(hostId)) return [];
    const host = view.nameOf(hostId);
    const address = addressOf(hostId) ?? '';
    const check = (ok: boolean, message: Message) => checkOf('route', host, ok, message);
    const warning = (message: Message) => ({ ...check(true, message), isWarning: true });
    const forwarded = await forwardedPorts();
    const isIpv4Only = address.includes(':') && forwarded.length > 0;
    const checks = isIpv4Only ? [warning(msg('ingress.probe-ipv4-only', { host }))] : [];
    const all = [...deps.boundPorts(), ...(isIpv4Only ? [] : forwarded)].sort((a, b) => a - b);
    if (all.length === 0) return checks;
    const ports = all.slice(0, PORTS_MAX);
    const others = view.members().filter((other) => other.hostId !== hostId && isAlive(other.status));
    for (const { hostId: otherId, name: from } of others.slice(0, HOSTS_MAX)) {
      const { open = [], blocked = [] } = (await calls.tryCall(otherId, call, { hostId, ports })) ?? {};
      const count = all.length - open.length - blocked.length;
      if (count === all.length) continue;
      const params = (list: readonly number[]) => ({ host, from, address, ports: list });
      return [
        ...checks,
        ...(open.length > 0 ? [check(true, msg('ingress.probe-open', params(open)))] : []),
        ...(blocked.length > 0
          ? [check(false, msg('ingress.probe-blocked', { ...params(blocked), port: String(blocked[0]) }))]
          : []),
        ...(count > 0 ? [warning(msg('ingress.probe-partial', { host, count }))] : []),
      ];
    }
    return [
      ...checks,
      warning(msg(others.length === 0 ? 'ingress.probe-alone' : 'ingress.probe-no-response', { host, ports })),
    ];
  };
}
