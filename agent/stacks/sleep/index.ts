import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { hasLeft, isDead } from '../../../protocol/foundation/host-status.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import { watch } from '../../foundation/lib/controllers/controller.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { defineCall, NoFields, QUERY_MS } from '../../foundation/mesh/define-call.ts';
import type { MeshModuleDeps, MeshServices } from '../../foundation/mesh/index.ts';
import { isIngressHost } from '../../traffic/ingress/core/route-table.ts';
import { sleepers } from '../../traffic/ingress/extension-points.ts';
import type { IngressAdapters, IngressServices } from '../../traffic/ingress/index.ts';
import { UnitActivitySchema } from '../../traffic/ingress/nginx-responses.ts';
import type { NetworkServices } from '../../traffic/network/index.ts';
import { appRecords } from '../../workloads/apps/records.ts';
import { httpRoutesOf, keyOf, type Unit } from './core/units.ts';
import { SleepController } from './sleep-controller.ts';
import { SleepingApps } from './sleeping-apps.ts';

export const sleepModule = {
  adds: { sleepers },
};

export type SleepModuleDeps = MeshModuleDeps &
  MeshServices &
  CatalogServices &
  EventsServices &
  HostsServices &
  NetworkServices &
  IngressAdapters &
  IngressServices;

const named = { request: Type.Object({ name: Type.String({ minLength: 1, maxLength: 256 }) }), timeoutMs: QUERY_MS };
const activityCall = defineCall('sleep.activity', { ...named, response: UnitActivitySchema });
const wakeCall = defineCall('sleep.wake', { ...named, response: NoFields });

/** Creates the controllers that put idle apps to sleep, and wake those for which this host's proxy holds requests. */
export function createSleepModule(deps: SleepModuleDeps) {
  const { calls, view, proxy, routeTable } = deps;
  const apps = new SleepingApps(deps.catalog);
  apps.changed.on(() => deps.network.wake());

  /** A dead host counts as silent, because its proxy may keep serving requests while its agent is down. */
  function askProxies(unit: Unit) {
    const table = routeTable();
    const isOnAll = httpRoutesOf(unit, table).some(({ internal }) => internal);
    const hosts = view
      .members()
      .filter(({ status }) => !hasLeft(status))
      .filter(({ labels }) => isOnAll || isIngressHost(table.settings, labels));
    return Promise.all(
      hosts.map(async ({ hostId, name: host, status }) => ({
        host,
        ...(!isDead(status) && (await calls.tryCall(hostId, activityCall, { name: unit.name }))),
      })),
    );
  }

  const controller = new SleepController({ ...deps, apps, askProxies });
  calls.serve(activityCall, ({ name }) => proxy.activityOf(name, deadlineAfter(QUERY_MS)));
  calls.serve(wakeCall, ({ name }) => {
    controller.want(name);
    return {};
  });

  /** It does not wait for the stewards, so that one that is down cannot delay other apps. */
  function wake(name: string): void {
    const unit = apps.unitsIn(name.split('/')[0] ?? '').find((each) => each.name === name);
    for (const app of unit?.apps ?? []) {
      const hostId = view.stewardOf(appRecords.key(app.stack, app.name));
      if (hostId && app.sleep && app.sleep.phase !== 'waking')
        void calls.tryCall(hostId, wakeCall, { name: keyOf(app) });
    }
  }

  deps.controllers.define({
    name: 'held-requests',
    watches: [watch(apps.changed)],
    async reconcile(_key, signal) {
      const asleep = apps.sleepers().values();
      if (!asleep.some(({ isClosed, waking }) => isClosed || waking.length > 0)) return;
      try {
        for (const name of await proxy.takeWanted(signal)) wake(name);
        return { requeueAfterMs: 0 };
      } catch (error) {
        // The ingress module reports a proxy that is down, if this host needs one.
        if (error instanceof ShoalError) return { requeueAfterMs: 1_000 };
        throw error;
      }
    },
  });
  const adds: Implementations<typeof sleepModule.adds> = {
    sleepers: () => apps.sleepers(),
  };
  return { adds };
}
