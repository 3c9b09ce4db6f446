import Type from 'typebox';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { AutoscaleStatus } from '../../../protocol/schemas/stacks/autoscale.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { defineCall, QUERY_MS } from '../../foundation/mesh/define-call.ts';
import type { MeshModuleDeps, MeshServices } from '../../foundation/mesh/index.ts';
import type { WithVolumePlacement } from '../../workloads/apps/core/deploy/version-volumes.ts';
import { isInBin } from '../../workloads/apps/core/stopped-stacks.ts';
import type { AppsServices } from '../../workloads/apps/index.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import type { AutoscalingApi } from './api.ts';
import { AutoscaleController, autoscalerId } from './autoscale-controller.ts';
import { autoscalingCommands } from './commands.ts';
import { createLoadCollector, type LoadCollectorDeps } from './load-collector.ts';
import { autoscalingRoutes } from './routes.ts';

export const autoscalingModule = { commands: autoscalingCommands, routes: [autoscalingRoutes] };

export type AutoscalingModuleDeps = MeshModuleDeps &
  MeshServices &
  CatalogServices &
  EventsServices &
  HostsServices &
  WithVolumePlacement &
  LoadCollectorDeps & { readonly hostId: HostId };

const perAutoscaler = { maxItems: limits.pageItems };
const Id = Type.String({ maxLength: 256 });
const statusCall = defineCall('autoscale.status', {
  request: Type.Array(Id, perAutoscaler),
  response: Type.Array(Type.Object({ id: Id, status: AutoscaleStatus }), perAutoscaler),
  timeoutMs: QUERY_MS,
});

/** Creates the controller that adjusts replica counts, for the apps that this member is the steward of. */
export function createAutoscalingModule(deps: AutoscalingModuleDeps & Pick<AppsServices, 'isAppPaused'>) {
  const { calls, view } = deps;
  const controller = new AutoscaleController({ ...deps, collectLoad: createLoadCollector(deps) });
  calls.serve(statusCall, (ids) =>
    ids.flatMap((id) => {
      const status = controller.statusOf(id);
      return status === undefined ? [] : { id, status };
    }),
  );
  const api: AutoscalingApi = {
    autoscalers: () => controller.all().filter(({ stack }) => !isInBin(catalogViewOf(deps.catalog), stack)),
    async withAutoscaleStatus(autoscalers) {
      const bySteward = Map.groupBy(autoscalers, ({ stack, app }) => view.stewardOf(appRecords.key(stack, app)));
      const responses = await Promise.all(
        [...bySteward].map(([hostId, own]) => hostId && calls.tryCall(hostId, statusCall, own.map(autoscalerId))),
      );
      const statuses = new Map(
        responses.flatMap((response) => response ?? []).map(({ id, status }) => [id, { status }]),
      );
      return autoscalers.map((autoscaler) => ({ ...autoscaler, ...statuses.get(autoscalerId(autoscaler)) }));
    },
  };
  return { api };
}
