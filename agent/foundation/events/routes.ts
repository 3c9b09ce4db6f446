import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { limits } from '../../../protocol/limits.ts';
import { fromDetail, toDetail } from '../../../protocol/messages/message.ts';
import {
  AppName,
  ContainerIdSchema,
  EventIdSchema,
  Name,
  OperationIdSchema,
} from '../../../protocol/schemas/foundation/common.ts';
import { Event, eventSeverities } from '../../../protocol/schemas/foundation/event.ts';
import { mapFreeText } from '../access/core/hide-config.ts';
import type { CatalogApi } from '../catalog/api.ts';
import { defineRoutes } from '../http/define-routes.ts';
import type { EventStream } from '../http/event-stream.ts';
import type { Page } from '../http/pages.ts';
import { resolveTime } from '../http/resolve-time.ts';
import { eventStream, pageOf, pageQuery, ref } from '../http/schemas.ts';
import type { EventsApi } from './api.ts';
import { matchesEvent } from './event-filter.ts';
import { eventSeverity } from './event-severity.ts';

const time = (description: string) =>
  Type.String({
    pattern: '^(\\d{1,9}(ms|s|m|h|d)|\\d{4}-\\d\\d-\\d\\dT[0-9:.]{5,15}(Z|[+-]\\d\\d:\\d\\d))$',
    maxLength: 40,
    description,
  });
const filters = {
  kind: Type.Optional(
    Type.String({ pattern: '^[a-z][a-z.-]{0,62}\\*?$', description: 'An event kind, or a prefix such as `host.*`.' }),
  ),
  severity: Type.Optional(Type.Enum(eventSeverities, { description: 'Only events of this severity or a higher one.' })),
  stack: Type.Optional(Name),
  app: Type.Optional(AppName),
  host: Type.Optional(Type.String({ pattern: '^[a-zA-Z0-9-]+$', maxLength: 80, description: 'A host id.' })),
  container: Type.Optional(ContainerIdSchema),
  operation: Type.Optional(OperationIdSchema),
  actor: Type.Optional(Type.String({ minLength: 1, maxLength: 128 })),
  since: Type.Optional(time('Only events at or after this time: RFC 3339, or a duration ago such as `1h`.')),
  until: Type.Optional(time('Only events before this time: RFC 3339, or a duration ago such as `1h`.')),
  text: Type.Optional(
    Type.String({ minLength: 1, maxLength: 256, description: 'A case-insensitive substring of the English message.' }),
  ),
};
type Filter = Parameters<EventsApi['events']>[0];

export const eventRoutes = defineRoutes<EventsApi & CatalogApi>('events', (api, { platform, streams }) => {
  api.get('/v1/events', {
    id: 'listEvents',
    needs: ['read', 'app'],
    description:
      'Lists the events that match all filters, oldest first. Returns the most recent events, unless `after` or `before` gives an event id to page from.',
    query: {
      ...filters,
      limit: pageQuery.limit,
      cursor: Type.Optional(EventIdSchema),
      after: Type.Optional(EventIdSchema),
      before: Type.Optional(EventIdSchema),
    },
    returns: pageOf(Event),
    handle: (request): Page<Event> => {
      const { limit = limits.pageItems, cursor, after, before, ...filterQuery } = request.query;
      const filter = filterOf(request, filterQuery);
      const from = cursor ?? after;
      const present = presenterOf(request);
      if (from === undefined) {
        const all = platform.events(filter);
        return {
          items: (before === undefined ? all : all.filter(({ id }) => id < before)).slice(-limit).map(present),
        };
      }
      const found = platform.events({ ...filter, after: from });
      const items = found.slice(0, limit).map(present);
      const last = items.at(-1);
      return { items, ...(found.length > limit && last !== undefined ? { nextCursor: last.id } : {}) };
    },
  });

  api.get('/v1/events/stream', {
    id: 'watchEvents',
    needs: ['read', 'app'],
    description:
      'Streams new events as server-sent events named `event`. To resume, pass an event id as `after` or `Last-Event-ID`.',
    query: { ...filters, after: Type.Optional(EventIdSchema) },
    headers: Type.Object({ 'last-event-id': Type.Optional(EventIdSchema) }),
    returns: eventStream({ event: ref(Event) }),
    handle(request, reply) {
      const { after, ...filterQuery } = request.query;
      const from = request.headers['last-event-id']?.toString() ?? after;
      return streams.sendEvents(reply, (stream) =>
        follow(platform, request, filterOf(request, filterQuery), from, stream),
      );
    },
  });
});

/** Returns what adds an event's severity. It also masks a stack's values in a failure, which can quote the output of a container. */
function presenterOf(request: FastifyRequest): (event: Event) => Event {
  const masks = new Map<string, (text: string) => string>();
  return (stored) => {
    const { codedMessage, ...rest } = stored;
    const { stack, message } = stored;
    const severity = eventSeverity(stored);
    const event = { ...stored, severity };
    const texts = `${message} ${JSON.stringify(codedMessage)}`;
    if (stack === undefined || (severity === 'info' && !texts.includes('last-output'))) return event;
    const mask = masks.get(stack) ?? request.textMaskOf(stack);
    masks.set(stack, mask);
    if (mask(texts) === texts) return event;
    const { detail, codedDetail } = toDetail(
      mapFreeText(fromDetail({ detail: message, codedDetail: codedMessage }), mask),
    );
    return { ...rest, severity, message: detail, ...(codedDetail && { codedMessage: codedDetail }) };
  };
}

function filterOf(request: FastifyRequest, { since, until, text, ...filter }: NonNullable<Filter>): Filter {
  // A search in the stored message would reveal its hidden parts, letter by letter.
  const hasText = matchesEvent({ text });
  const present = presenterOf(request);
  const mayRead = ({ stack, at }: Event) =>
    request.may('read', stack === undefined ? { type: 'mesh' } : { type: 'stack', stack, recordedAt: at });
  return {
    ...filter,
    isVisible: (event) => mayRead(event) && (text === undefined || hasText(request.redact(present(event)) as Event)),
    ...(since === undefined ? {} : { since: resolveTime(since, Date.now()) }),
    ...(until === undefined ? {} : { until: resolveTime(until, Date.now()) }),
  };
}

/** Events arrive out of order when clocks differ. An event is still sent if at most this many later ones arrived before it. */
const LATE_EVENTS_MAX = 256;

/** Streams new events. Ids are ordered by their author's clock, so a single cursor is not enough: recently sent ids are kept in a set. */
function follow(
  platform: EventsApi & CatalogApi,
  request: FastifyRequest,
  filter: Filter,
  after: string | undefined,
  stream: EventStream,
): () => void {
  const old = platform.events(filter).filter(({ id }) => after === undefined || id <= after);
  const recent = new Set(old.slice(-LATE_EVENTS_MAX).map(({ id }) => id));
  let since = old.at(-LATE_EVENTS_MAX - 1)?.id;
  const sendNew = (): void => {
    const events = platform.events(since === undefined ? filter : { ...filter, after: since });
    const present = presenterOf(request);
    for (const event of events) {
      if (recent.has(event.id)) continue;
      if (stream.isFull) {
        stream.whenRead(sendNew);
        return;
      }
      recent.add(event.id);
      stream.send({ id: event.id, event: 'event', data: present(event) });
    }
    since = events.at(-LATE_EVENTS_MAX - 1)?.id ?? since;
    for (const id of recent) if (since !== undefined && id <= since) recent.delete(id);
  };
  const unwatch = platform.watch((topics) => {
    if (topics.has('events')) sendNew();
  });
  sendNew();
  return unwatch;
}
