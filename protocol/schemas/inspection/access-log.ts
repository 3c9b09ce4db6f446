import Type from 'typebox';
import { limits } from '../../limits.ts';
import { Name, Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';
import { Tenant } from '../foundation/tenant.ts';
import { RouteId } from '../traffic/route.ts';
import { logQuery } from './logs.ts';

const Count = Type.Integer({ minimum: 0 });
const optionalText = (description: string) => Type.Optional(Type.String({ description }));

/** One request that a proxy has answered. Control characters are percent-encoded, and invalid UTF-8 becomes U+FFFD. */
export const AccessLogLine = Type.Object(
  {
    type: Type.Literal('line'),
    /** When the request ended, by the clock of the proxy's host. */
    at: Timestamp,
    /** The host whose proxy received the request. */
    hostName: Name,
    routeId: RouteId,
    requestId: Type.String({ description: 'The app got it as `X-Request-Id`.' }),
    client: Type.String({ description: "The client's address." }),
    scheme: Type.String(),
    host: Type.String({ description: 'The name that the client asked for.' }),
    method: Type.String(),
    path: Type.String({ description: "It has the query string only if the route's `accessLog` is `with-query`." }),
    httpVersion: Type.String(),
    status: Type.Integer({ minimum: 0, description: '499 if the client left before the response.' }),
    sentBytes: Count,
    durationMs: Count,
    container: optionalText('The name of the container that answered, or that was tried last.'),
    failure: optionalText('Why the proxy got no response from the app, such as `refused`, `timeout` or `no-replica`.'),
    user: optionalText('Who passed basic authentication or team sign-in.'),
    referer: Type.Optional(Type.String()),
    userAgent: Type.Optional(Type.String()),
  },
  { $id: 'AccessLogLine' },
);
export type AccessLogLine = Type.Static<typeof AccessLogLine>;

/** Reports that lines of one host are not in the response, and why. */
export const AccessLogNotice = Type.Object(
  {
    type: Type.Literal('notice'),
    kind: Type.Enum(['missing', 'resumed', 'dropped', 'failing', 'rotated'], {
      description:
        '`missing`: the host does not answer. `resumed`: it answers again. `dropped`: it could not store `count` lines. ' +
        '`failing`: it cannot write to its disk now. `rotated`: it has deleted older lines to stay within its size limit.',
    }),
    hostName: Name,
    count: Type.Optional(Count),
    detail: Type.String({ maxLength: 1_024 }),
    codedDetail,
  },
  { $id: 'AccessLogNotice' },
);
export type AccessLogNotice = Type.Static<typeof AccessLogNotice>;

/** One entry of an access log. It is sent as a line of JSON, or as the `data` of a server-sent event named after `type`. */
export const AccessLogEntry = Type.Union([AccessLogLine, AccessLogNotice], { $id: 'AccessLogEntry' });
export type AccessLogEntry = Type.Static<typeof AccessLogEntry>;

const STATUS_FILTER_PATTERN = '^[1-5]([0-9]{2}|xx)(,[1-5]([0-9]{2}|xx)){0,15}$';

const filters = {
  route: Type.Optional(RouteId),
  status: Type.Optional(
    Type.String({ pattern: STATUS_FILTER_PATTERN, description: 'Return only these statuses, such as `404,5xx`.' }),
  ),
  slowMs: Type.Optional(
    Type.Integer({ minimum: 0, description: 'Return only requests that took at least this long.' }),
  ),
  requestId: Type.Optional(Type.String({ minLength: 1, maxLength: 256, description: 'Return only this request.' })),
  tail: Type.Optional(
    Type.Integer({
      minimum: 0,
      maximum: limits.accessLogTailLines,
      description: 'Return only this many of the newest matching lines.',
    }),
  ),
};

export const accessLogQuery = { ...filters, follow: logQuery.follow, since: logQuery.since, until: logQuery.until };

/** A position in the access log of one app on one host. `header` is the line that starts the batch at that position. */
export const AccessLogCursor = Type.Object({ segment: Count, offset: Count, header: Type.String({ maxLength: 64 }) });
export type AccessLogCursor = Type.Static<typeof AccessLogCursor>;

/** A request to a host for its part of an app's access log. */
export const AccessLogRequest = Type.Object({
  ...filters,
  stack: Name,
  appUid: Type.String({ maxLength: 64 }),
  /** A negative time is relative to now, which the host takes from its own clock, the clock of its lines. */
  sinceMs: Type.Optional(Type.Number()),
  untilMs: Type.Optional(Type.Number()),
  /** Continues an earlier read. */
  cursor: Type.Optional(AccessLogCursor),
  follow: Type.Boolean(),
  tenant: Type.Optional(Tenant),
});
export type AccessLogRequest = Type.Static<typeof AccessLogRequest>;

/** One item of a host's stream: an entry, the position after the entries so far, or an empty object as a heartbeat. */
export const AccessLogRecord = Type.Object({
  entry: Type.Optional(AccessLogEntry),
  cursor: Type.Optional(AccessLogCursor),
  isEnd: Type.Optional(Type.Boolean()),
});
export type AccessLogRecord = Type.Static<typeof AccessLogRecord>;
