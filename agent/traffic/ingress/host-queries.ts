import Type from 'typebox';
import { toDetail } from '../../../protocol/messages/message.ts';
import { IngressHost } from '../../../protocol/schemas/traffic/ingress.ts';
import { BreakerState, HostPortKey, type RouteRequest, routeLimits } from '../../../protocol/schemas/traffic/route.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { membersOf, queryAllHosts } from '../../foundation/hosts/query-all-hosts.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { type CallDefinition, defineCall, NoFields, QUERY_MS } from '../../foundation/mesh/define-call.ts';
import { portKey } from '../../workloads/placement/core/ports.ts';
import type { Machine } from '../../workloads/runtime/machine.ts';
import type { UsedPorts } from './core/route-decisions.ts';
import { ratesOf } from './core/traffic.ts';
import type { ProxyStatus } from './proxy-controller.ts';
import type { TrafficMonitor } from './traffic-monitor.ts';

const BREAKERS_MAX = 4_096;

const Id = Type.String({ maxLength: 64 });
const Rate = Type.Number({ minimum: 0 });
const { state, detail, codedDetail } = IngressHost.properties;
const query = { request: NoFields, timeoutMs: QUERY_MS };
const statusCall = defineCall('ingress.status', { ...query, response: Type.Object({ state, detail, codedDetail }) });
const trafficCall = defineCall('ingress.traffic', {
  ...query,
  response: Type.Object({
    rates: Type.Array(
      Type.Object({
        id: Id,
        requests: Rate,
        errors: Rate,
        latencySumMs: Rate,
        latencyBuckets: Type.Unsafe<readonly number[]>(Type.Array(Rate, { maxItems: 32 })),
      }),
      { maxItems: 2 * routeLimits.routes },
    ),
    breakers: Type.Array(Type.Object({ routeId: Id, address: Id, state: BreakerState }), { maxItems: BREAKERS_MAX }),
  }),
});
const portsCall = defineCall('ingress.ports', {
  ...query,
  response: Type.Array(HostPortKey, { maxItems: 2 * 65_535 }),
});

export interface HostQueriesDeps {
  readonly calls: Calls;
  readonly view: Pick<MeshView, 'members' | 'containers' | 'abilitiesOf'>;
  readonly machine: Pick<Machine, 'takenPorts'>;
  readonly monitor: Pick<TrafficMonitor, 'read'>;
  readonly status: () => ProxyStatus | { readonly state: 'off' };
}

/** Asks all members for what they do not gossip: the state of their proxy, its traffic, and the ports that are in use. */
export function createHostQueries({ calls, view, machine, monitor, status }: HostQueriesDeps) {
  calls.serve(portsCall, async () => [...(await machine.takenPorts())]);
  calls.serve(statusCall, () => {
    const own = status();
    return own.state === 'failed' ? { state: own.state, ...toDetail(own.problem, 1_024) } : own;
  });
  calls.serve(trafficCall, async () => {
    const window = await monitor.read();
    return { rates: ratesOf(window), breakers: window.at(-1)?.stats.breakers.slice(0, BREAKERS_MAX) ?? [] };
  });
  const askAll = <R>(call: CallDefinition<object, R>) =>
    queryAllHosts(membersOf(view), async (hostId, hostName) => ({
      hostName,
      value: await calls.call(hostId, call, {}),
    }));

  return {
    statuses: () => askAll(statusCall),
    traffic: () => askAll(trafficCall),
    /** Returns the ports that programs use on each host that responds, by its name. */
    takenPorts: async () =>
      new Map((await askAll(portsCall)).responses.map(({ response: { hostName, value } }) => [hostName, value])),
    /** Returns the ports that these routes might need and that a program or container uses on a host that responds. */
    async usedPorts(routes: readonly RouteRequest[]): Promise<UsedPorts> {
      if (routes.every(({ host }) => host !== undefined)) return {};
      const { firstPort, lastPort } = routeLimits;
      const wanted = new Set([
        ...routes.map(({ protocol, port, targetPort }) => `${protocol}/${port ?? targetPort}`),
        ...Array.from({ length: lastPort - firstPort + 1 }, (_, index) => `tcp/${firstPort + index}`),
      ]);
      const used = [
        ...(await askAll(portsCall)).responses.flatMap(({ response: { hostName, value } }) =>
          value.map((port) => [port, hostName] as const),
        ),
        // A worker serves no routes, so its ports must not block any.
        ...view
          .containers()
          .flatMap(({ ports, hostId, hostName }) =>
            view.abilitiesOf(hostId).canServeIngress ? ports.map((port) => [portKey(port), hostName] as const) : [],
          ),
      ];
      return Object.fromEntries(used.filter(([port]) => wanted.has(port)));
    },
  };
}

export type HostQueries = ReturnType<typeof createHostQueries>;
