import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import { ifReadable } from '../catalog/core/reading.ts';
import type { CatalogServices } from '../catalog/index.ts';
import { watchRecords } from '../catalog/watch-records.ts';
import type { EventsServices } from '../events/index.ts';
import type { Clock } from '../lib/clock.ts';
import type { Condition } from '../lib/controllers/controller.ts';
import { watch } from '../lib/controllers/controller.ts';
import { ControllerRuntime } from '../lib/controllers/controller-runtime.ts';
import type { KeyGuard } from '../lib/controllers/key-guard.ts';
import type { Log } from '../lib/log.ts';
import type { MeshServices } from '../mesh/index.ts';
import { describeFailure } from './controller-health.ts';
import { outsidePauseOf } from './core/outside-pause.ts';
import type { HostChanges } from './host-changes.ts';
import type { MeshView } from './mesh-view.ts';
import { outsidePauseRecord, restartRecords } from './records.ts';

interface ControllersDeps extends MeshServices, EventsServices, Pick<CatalogServices, 'isReady' | 'catalog'> {
  readonly hostId: HostId;
  readonly view: MeshView;
  readonly hostChanges: HostChanges;
  readonly guard: KeyGuard;
  readonly clock: Clock;
  readonly log: Log;
}

/** Creates the agent's controller runtime, which takes its stewards and conditions from this member's view of the mesh. */
export function createControllers(deps: ControllersDeps): ControllerRuntime {
  const { hostId, mesh, view, hostChanges, meshEvents, clock, log } = deps;
  const conditions: Record<Condition, () => boolean> = {
    synced: deps.isReady,
    'host-records': () => mesh.hasEveryRecord() && mesh.isCaughtUp(),
    connected: () => !mesh.isIsolated(),
    majority: () => view.conditions().majority,
    resumed: () => ifReadable(() => outsidePauseOf(catalogViewOf(deps.catalog)) === undefined, false),
  };
  const runtime = new ControllerRuntime({
    clock,
    log,
    guard: deps.guard,
    isSteward: (key) => view.isSteward(hostId, key),
    holds: (condition) => conditions[condition](),
    isCatchingUp: () => !mesh.isCaughtUp(),
    onLasting(failure, hasEnded) {
      const code = hasEnded ? 'hosts.controller-recovered' : 'hosts.controller-failed';
      const message = msg(code, describeFailure(failure, view.nameOf(hostId)));
      deps.events.record({ kind: hasEnded ? 'controller.recovered' : 'controller.failed', host: hostId, message });
    },
  });
  // The view returns the same list until its members change.
  let stewards: readonly HostId[] = [];
  const compareMembers = (): void => {
    if (stewards !== view.stewardIds()) runtime.membersChanged();
    stewards = view.stewardIds();
  };
  hostChanges.status.on(compareMembers);
  hostChanges.liveness.on(compareMembers);
  hostChanges.members.on(compareMembers);
  meshEvents.misjudged.on(compareMembers);
  meshEvents.isolated.on(() => runtime.membersChanged());
  deps.catalog.onChange((keys) => keys.some(outsidePauseRecord.owns) && runtime.membersChanged());
  runtime.define({
    name: 'host-timeouts',
    watches: [
      watch(hostChanges.status, (id) => (Number.isFinite(view.statusTimeoutMs(id)) ? [id] : [])),
      watchRecords(deps.catalog, [restartRecords], (key) => [key.slice(restartRecords.prefix().length)]),
    ],
    keys: () => view.hostIds(),
    reconcile(id) {
      const requeueAfterMs = view.statusTimeoutMs(id as HostId);
      hostChanges.checkStatus(id as HostId);
      return { requeueAfterMs };
    },
  });
  return runtime;
}
