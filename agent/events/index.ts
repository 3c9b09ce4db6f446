import type { HostId } from '../../protocol/ids.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import type { EventsApi } from './api.ts';
import { matchesEvent } from './event-filter.ts';
import { EventRecorder } from './event-recorder.ts';
import { eventRecords } from './records.ts';
import { eventRoutes } from './routes.ts';

export const eventsModule = { records: [eventRecords], routes: [eventRoutes] };

export interface EventsModuleDeps extends CatalogServices {
  readonly hostId: HostId;
  readonly clock: Clock;
  readonly log: Log;
}

/** Creates the timeline. */
export function createEventsModule(deps: EventsModuleDeps) {
  const events = new EventRecorder(deps);
  const api: EventsApi = {
    events: (filter = {}) =>
      deps.catalog
        .list(eventRecords.prefix())
        .map(({ value }) => value)
        .filter(matchesEvent(filter)),
  };
  return { services: { events }, api, stop: () => events.stop() };
}

export type EventsServices = ReturnType<typeof createEventsModule>['services'];
