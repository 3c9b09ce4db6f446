import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import { alertLimits } from '../../../../protocol/schemas/health/alert.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import { isReachable } from '../../../foundation/hosts/core/placed-container.ts';
import type { HostsServices } from '../../../foundation/hosts/index.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { watch } from '../../../foundation/lib/controllers/controller.ts';
import type { IngressApi } from '../../../traffic/ingress/api.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { STEWARD_KEY } from '../records.ts';
import { addRates, errorLevelOf, type Rates, SAMPLE_MS } from './core/error-rates.ts';
import type { Reading } from './core/latch.ts';

export interface ErrorRatesDeps extends Pick<HostsServices, 'controllers' | 'hostChanges' | 'view'> {
  readonly catalog: Catalog;
  readonly clock: Clock;
  readonly platform: IngressApi;
}

/**
 * Adds up the traffic of all hosts on the steward, but only while some host reports errors on a route.
 * Returns a function that gives the latest readings.
 */
export function watchErrorRates(
  { controllers, hostChanges, view, catalog, clock, platform }: ErrorRatesDeps,
  onSample: () => void,
) {
  let histories = new Map<string, readonly Rates[]>();
  let readings: Reading[] = [];
  let dueMs = 0;

  async function sample(ids: ReadonlySet<string>): Promise<void> {
    const routes = await platform.ingress.withStats(platform.ingress.routes({}).filter(({ id }) => ids.has(id)));
    const before = histories;
    [histories, readings] = [new Map(), []];
    for (const route of routes) {
      const { id, stack, app: name, stats } = route;
      const app = catalog.get(appRecords.key(stack, name))?.value;
      // Such an app was stopped, is in maintenance, or has a worse problem.
      const isDown =
        route.problem !== undefined || !view.containersOf(stack, name).some((each) => each.ready && isReachable(each));
      if (app === undefined || stats === undefined || isDown) continue;
      const rates = { requests: stats.requestsPerSecond, errors: stats.errorsPerSecond };
      const samples = addRates(before.get(id) ?? [], rates, app);
      if (samples.length > 0) histories.set(id, samples);
      const level = errorLevelOf(samples, app);
      if (level === undefined) continue;
      const percent = Math.round((100 * rates.errors) / rates.requests);
      const message = msg('alerts.route-errors', { route: formatRoute(route), percent });
      const alert = { subject: id, app: { stack, name, uid: app.uid }, ...toDetail(message, alertLimits.detailLength) };
      readings.push({ level, alert: { kind: 'route.errors', ...alert } });
    }
  }

  const forget = (): void => {
    [histories, readings] = [new Map(), []];
  };
  controllers.define({
    name: 'error-rates',
    watches: [watch(hostChanges.record, ({ alerts }) => (alerts?.routes.length ? [''] : []))],
    stewardKey: () => STEWARD_KEY,
    requires: ['synced'],
    async reconcile() {
      const reported = view.aliveIds().flatMap((hostId) => view.recordOf(hostId)?.alerts?.routes ?? []);
      if (reported.length + histories.size === 0) return;
      if (clock.monotonicMs() >= dueMs) {
        dueMs = clock.monotonicMs() + SAMPLE_MS;
        await sample(new Set([...reported, ...histories.keys()]));
        onSample();
      }
      return { requeueAfterMs: Math.max(0, dueMs - clock.monotonicMs()) };
    },
    forget,
  });
  // A sample that was under way when another host became the steward must not stay.
  return (): readonly Reading[] => (clock.monotonicMs() < dueMs + SAMPLE_MS ? readings : []);
}
