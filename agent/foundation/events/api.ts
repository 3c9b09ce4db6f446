import type { Event } from '../../../protocol/schemas/foundation/event.ts';
import type { EventFilter } from './event-filter.ts';

/** What routes use of the timeline. */
export interface EventsApi {
  /** Returns the matching events, oldest first. */
  events(filter?: EventFilter): readonly Event[];
}
