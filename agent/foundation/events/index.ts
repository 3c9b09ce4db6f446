import type { HostId } from '../../../protocol/ids.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { Clock } from '../lib/clock.ts';
import { compareText } from '../lib/core/order.ts';
import type { WithExtensions } from '../lib/extensions.ts';
import type { Log } from '../lib/log.ts';
import type { EventsApi } from './api.ts';
import { matchesEvent } from './event-filter.ts';
import { EventRecorder, type IsInternal } from './event-recorder.ts';
import { eventShares, internalSubjects } from './extension-points.ts';
import { eventKinds } from './records.ts';
import { eventRoutes } from './routes.ts';

export const eventsModule = { records: eventKinds, routes: [eventRoutes] };

export interface EventsModuleDeps extends CatalogServices, WithExtensions {
  readonly hostId: HostId;
  readonly clock: Clock;
  readonly log: Log;
}

/** Creates the timeline. */
export function createEventsModule(deps: EventsModuleDeps) {
  const isInternal: IsInternal = (subject) => deps.extensions.one(internalSubjects)(subject);
  const events = new EventRecorder({ ...deps, isInternal, shares: () => deps.extensions.one(eventShares) });
  const api: EventsApi = {
    events: (filter = {}) =>
      eventKinds
        .flatMap((kind) => deps.catalog.listReadable(kind.prefix()))
        .map(({ value }) => value)
        .filter(matchesEvent(filter))
        // Workers, and writes that go with a change, can still store such an event.
        .filter((event) => !isInternal(event))
        .sort((a, b) => compareText(a.id, b.id)),
  };
  return { services: { events }, api, stop: () => events.stop() };
}

export type EventsServices = ReturnType<typeof createEventsModule>['services'];
