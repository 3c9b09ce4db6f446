import { type Event, type EventSeverity, eventSeverities } from '../../../protocol/schemas/foundation/event.ts';
import { eventSeverity } from './event-severity.ts';

/** Selects events. An event must match all fields that are set. */
export interface EventFilter {
  /** Matches events with a later id than this one. */
  readonly after?: string | undefined;
  /** An exact kind, or a prefix followed by `*`, such as `host.*`. */
  readonly kind?: string | undefined;
  /** Matches this severity and higher ones. */
  readonly severity?: EventSeverity | undefined;
  readonly stack?: string | undefined;
  readonly app?: string | undefined;
  /** Matches events that are about this host or were recorded by it. */
  readonly host?: string | undefined;
  readonly container?: string | undefined;
  readonly operation?: string | undefined;
  readonly actor?: string | undefined;
  /** An RFC 3339 time. `since` is inclusive and `until` is exclusive. */
  readonly since?: string | undefined;
  readonly until?: string | undefined;
  /** A case-insensitive substring of the English message. */
  readonly text?: string | undefined;
  readonly isVisible?: (event: Event) => boolean;
}

/** Returns a predicate that tests events against a filter. */
export function matchesEvent(filter: EventFilter): (event: Event) => boolean {
  const { after, kind, stack, app, host, container, operation, actor, since, until } = filter;
  const [sinceMs, untilMs] = [since, until].map((time) => (time === undefined ? undefined : Date.parse(time)));
  const text = filter.text?.toLowerCase();
  const prefix = kind?.endsWith('*') === true ? kind.slice(0, -1) : undefined;
  const minRank = eventSeverities.indexOf(filter.severity ?? 'info');
  return (event) =>
    (after === undefined || event.id > after) &&
    (kind === undefined || (prefix === undefined ? event.kind === kind : event.kind.startsWith(prefix))) &&
    (minRank === 0 || eventSeverities.indexOf(eventSeverity(event)) >= minRank) &&
    (stack === undefined || event.stack === stack) &&
    (app === undefined || event.app === app) &&
    (host === undefined || event.host === host || event.source === host) &&
    (container === undefined || event.container === container) &&
    (operation === undefined || event.operation === operation) &&
    (actor === undefined || event.actor === actor) &&
    (sinceMs === undefined || Date.parse(event.at) >= sinceMs) &&
    (untilMs === undefined || Date.parse(event.at) < untilMs) &&
    (text === undefined || event.message.toLowerCase().includes(text)) &&
    (filter.isVisible?.(event) ?? true);
}
