import Type from 'typebox';
import { hasLeft, isDead } from '../../../protocol/foundation/host-status.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { ContainerIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { routeLimits } from '../../../protocol/schemas/traffic/route.ts';
import { abilitiesOf } from '../../foundation/hosts/core/host-abilities.ts';
import type { PlacedContainer } from '../../foundation/hosts/core/placed-container.ts';
import type { HostView, MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall, QUERY_MS } from '../../foundation/mesh/define-call.ts';
import type { MeasureInput, Usage } from './core/measure.ts';

const Amount = Type.Number({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
const AppKey = Type.String({ maxLength: 256 });
const perContainer = { maxItems: limits.containersPerHost };
const perApp = { maxItems: routeLimits.routes };
const loadCall = defineCall('autoscale.load', {
  request: Type.Object({ containers: Type.Array(ContainerIdSchema, perContainer), apps: Type.Array(AppKey, perApp) }),
  response: Type.Object({
    usage: Type.Array(Type.Object({ id: ContainerIdSchema, cpuMilli: Amount, memoryBytes: Amount }), perContainer),
    traffic: Type.Array(Type.Object({ app: AppKey, perSecond: Amount }), perApp),
  }),
  timeoutMs: QUERY_MS,
  toWorkers: true,
});

export interface LoadCollectorDeps {
  readonly calls: Calls;
  readonly view: Pick<MeshView, 'hosts'>;
  readonly localUsage: () => ReadonlyMap<ContainerId, Usage>;
  readonly localRequestRates: () => ReadonlyMap<string, number>;
}

/** The load of the containers and apps that were asked for. */
export interface Load {
  readonly usage: ReadonlyMap<ContainerId, Usage>;
  /** @param app `stack/app` */
  trafficOf(app: string): MeasureInput['traffic'];
}

export type CollectLoad = (containers: readonly PlacedContainer[], apps: readonly string[]) => Promise<Load>;

/** Creates the function that collects load, with at most one call per host. All hosts are asked only for traffic. */
export function createLoadCollector({ calls, view, localUsage, localRequestRates }: LoadCollectorDeps): CollectLoad {
  calls.serve(loadCall, ({ containers, apps }) => {
    const usage = localUsage();
    const rates = localRequestRates();
    return {
      usage: containers.flatMap((id) => {
        const found = usage.get(id);
        return found === undefined ? [] : { id, ...found };
      }),
      traffic: apps.flatMap((app) => {
        const perSecond = rates.get(app);
        return perSecond === undefined ? [] : { app, perSecond };
      }),
    };
  });

  const hasProxy = (host: HostView) => abilitiesOf(host).canServeIngress;

  return async (containers, apps) => {
    const byHost = Map.groupBy(containers, ({ hostId }) => hostId);
    // A dead host counts as missing, because its proxy may keep serving requests while its agent is down.
    const hosts = view
      .hosts()
      .filter((host) => !hasLeft(host.status) && ((apps.length > 0 && hasProxy(host)) || byHost.has(host.hostId)));
    const memberCount = hosts.filter(hasProxy).length;
    const responses = await Promise.all(
      hosts.map(async (host) => {
        const { hostId, status } = host;
        const request = {
          containers: (byHost.get(hostId) ?? []).map(({ id }) => id),
          apps: hasProxy(host) ? apps.slice(0, perApp.maxItems) : [],
        };
        const load = isDead(status) ? undefined : await calls.tryCall(hostId, loadCall, request);
        return load && !abilitiesOf(host).isTrusted
          ? { usage: load.usage.filter(({ id }) => request.containers.includes(id)), traffic: [] }
          : load;
      }),
    );
    return {
      usage: new Map(responses.flatMap((response) => response?.usage ?? []).map((usage) => [usage.id, usage])),
      trafficOf(app) {
        const rates = responses.flatMap((response) => response?.traffic.find((each) => each.app === app) ?? []);
        const perSecond = rates.reduce((sum, rate) => sum + rate.perSecond, 0);
        return rates.length === 0 ? undefined : { perSecond, isComplete: rates.length === memberCount };
      },
    };
  };
}
