import Type from 'typebox';
import { Compile } from 'typebox/compile';
import type { HostId } from '../../protocol/ids.ts';
import { toDetail } from '../../protocol/messages/message.ts';
import {
  BreakerState,
  HostPortKey,
  IngressHost,
  type RouteRequest,
  routeLimits,
} from '../../protocol/schemas/route.ts';
import { decodeJson, encodeJson } from '../catalog/record-body.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import { queryAllHosts } from '../hosts/query-all-hosts.ts';
import type { Transport } from '../mesh/transport.ts';
import { portKey } from '../placement/core/ports.ts';
import type { Machine } from '../runtime/machine.ts';
import type { UsedPorts } from './core/route-decisions.ts';
import { ratesOf } from './core/traffic.ts';
import type { ProxyStatus } from './proxy-controller.ts';
import type { TrafficMonitor } from './traffic-monitor.ts';

/** A host that does not respond within this time is listed as missing. */
const TIMEOUT_MS = 1_500;
const BREAKERS_MAX = 4_096;

const Id = Type.String({ maxLength: 64 });
const Rate = Type.Number({ minimum: 0 });
const { state, detail, codedDetail } = IngressHost.properties;
const responses = {
  'ingress.status': Type.Object({ state, detail, codedDetail }),
  'ingress.traffic': Type.Object({
    rates: Type.Array(
      Type.Object({
        id: Id,
        requests: Rate,
        errors: Rate,
        latencySumMs: Rate,
        latencyBuckets: Type.Array(Rate, { maxItems: 32 }),
      }),
      { maxItems: 2 * routeLimits.routes },
    ),
    breakers: Type.Array(Type.Object({ routeId: Id, address: Id, state: BreakerState }), { maxItems: BREAKERS_MAX }),
  }),
  'ingress.ports': Type.Array(HostPortKey, { maxItems: 2 * 65_535 }),
};
type Method = keyof typeof responses;

export interface HostQueriesDeps {
  readonly transport: Pick<Transport, 'hostId' | 'call' | 'handle'>;
  readonly view: Pick<MeshView, 'hosts' | 'containers'>;
  readonly machine: Pick<Machine, 'takenPorts'>;
  readonly monitor: Pick<TrafficMonitor, 'read'>;
  readonly status: () => ProxyStatus | { readonly state: 'off' };
}

/** Asks all hosts for what they do not gossip: the state of their proxy, its traffic, and the ports that are in use. */
export function createHostQueries({ transport, view, machine, monitor, status }: HostQueriesDeps) {
  function query<M extends Method>(method: M, local: () => Promise<unknown>) {
    const validator = Compile(responses[method]);
    const respond = async () => encodeJson(await local());
    transport.handle(method, respond);
    const ask = (hostId: HostId) =>
      hostId === transport.hostId
        ? respond()
        : transport.call(hostId, method, encodeJson({}), { timeoutMs: TIMEOUT_MS });
    return () =>
      queryAllHosts(view, async (hostId, hostName) => ({
        hostName,
        value: decodeJson<Type.Static<(typeof responses)[M]>>(
          await ask(hostId),
          (value) => validator.Check(value),
          method,
        ),
      }));
  }
  const listeningPorts = query('ingress.ports', async () => [...(await machine.takenPorts())]);

  return {
    statuses: query('ingress.status', async () => {
      const own = status();
      return own.state === 'failed' ? { state: own.state, ...toDetail(own.problem, 1_024) } : own;
    }),
    traffic: query('ingress.traffic', async () => {
      const window = await monitor.read();
      return { rates: ratesOf(window), breakers: window.at(-1)?.stats.breakers.slice(0, BREAKERS_MAX) ?? [] };
    }),
    /** Returns the ports that these routes might need and that a program or container uses on a host that responds. */
    async usedPorts(routes: readonly RouteRequest[]): Promise<UsedPorts> {
      if (routes.every(({ host }) => host !== undefined)) return {};
      const { firstPort, lastPort } = routeLimits;
      const wanted = new Set([
        ...routes.map(({ protocol, port, targetPort }) => `${protocol}/${port ?? targetPort}`),
        ...Array.from({ length: lastPort - firstPort + 1 }, (_, index) => `tcp/${firstPort + index}`),
      ]);
      const used = [
        ...(await listeningPorts()).responses.flatMap(({ response: { hostName, value } }) =>
          value.map((port) => [port, hostName] as const),
        ),
        ...view.containers().flatMap(({ ports, hostName }) => ports.map((port) => [portKey(port), hostName] as const)),
      ];
      return Object.fromEntries(used.filter(([port]) => wanted.has(port)));
    },
  };
}

export type HostQueries = ReturnType<typeof createHostQueries>;
