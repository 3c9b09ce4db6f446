import Type from 'typebox';
import { limits } from '../../limits.ts';
import {
  AppName,
  ContainerIdSchema,
  containerChoice,
  ExtraName,
  HostIdSchema,
  Name,
  Timestamp,
} from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';
import { Tenant } from '../foundation/tenant.ts';

/** The path of a log file, or `syslog`. Absent for standard output and standard error. */
const source = Type.Optional(Type.String({ maxLength: 1_024 }));

/** One line that a container wrote. */
export const LogLine = Type.Object(
  {
    type: Type.Literal('line'),
    containerId: ContainerIdSchema,
    /** The name of the container. That of a sidecar or init container ends in a dot and its name in the spec. */
    container: Type.String({ maxLength: 200 }),
    hostName: Name,
    replica: Type.Integer({ minimum: 0 }),
    /** The version of the app that the container runs. */
    version: Type.Optional(Type.Integer({ minimum: 1 })),
    source,
    /** When Docker received the line, in RFC 3339 UTC with nanoseconds. */
    at: Timestamp,
    stream: Type.Union([Type.Literal('stdout'), Type.Literal('stderr')]),
    /** The line without its line ending. Invalid UTF-8 becomes U+FFFD. Escape sequences are kept, so clients must sanitize them. */
    text: Type.String({ maxLength: limits.logLineBytes }),
    /** True if the line was too long and `text` has only its beginning. */
    isCut: Type.Optional(Type.Boolean()),
  },
  { $id: 'LogLine' },
);
export type LogLine = Type.Static<typeof LogLine>;

/** Reports that lines of a container, or of a whole host, are missing from the response, and why. */
export const LogMissing = Type.Object(
  {
    type: Type.Literal('missing'),
    containerId: Type.Optional(ContainerIdSchema),
    /** Empty if the entry is about a host's history. It then has no `containerId` and no `replica`. */
    container: Type.String({ maxLength: 200 }),
    replica: Type.Optional(Type.Integer({ minimum: 0 })),
    /** Present if the entry marks a gap at this point of the log, and not a log that cannot be read. */
    at: Type.Optional(Timestamp),
    hostId: HostIdSchema,
    hostName: Name,
    code: Type.String({ maxLength: 64 }),
    detail: Type.String({ maxLength: 1_024 }),
    codedDetail,
  },
  { $id: 'LogMissing' },
);
export type LogMissing = Type.Static<typeof LogMissing>;

/** One entry of a log response. It is sent as a line of JSON, or as the `data` of a server-sent event named after `type`. */
export const LogEntry = Type.Union([LogLine, LogMissing], { $id: 'LogEntry' });
export type LogEntry = Type.Static<typeof LogEntry>;

/** A timestamp, or a duration before now: `2026-01-31T12:00:00Z` or `10m`. */
const TimeOrAgo = Type.String({
  pattern: '^(\\d{1,9}(ms|s|m|h|d)|\\d{4}-\\d{2}-\\d{2}T\\d{2}:\\d{2}:\\d{2}(\\.\\d{1,9})?Z)$',
  maxLength: 40,
  description: 'An RFC 3339 UTC timestamp, or a duration before now such as 10m.',
});

/** The query parameters of both log routes. */
export const logQuery = {
  container: containerChoice('Default: all of them, or `main` for a run of a job.'),
  follow: Type.Optional(Type.Union([Type.Literal('true'), Type.Literal('false')])),
  since: Type.Optional(TimeOrAgo),
  until: Type.Optional(TimeOrAgo),
  tail: Type.Optional(
    Type.Integer({
      minimum: 0,
      maximum: limits.logTailLines,
      description: 'Return only this many of the newest lines of each container.',
    }),
  ),
  stream: Type.Optional(Type.Union([Type.Literal('stdout'), Type.Literal('stderr')])),
  previous: Type.Optional(
    Type.Union([Type.Literal('true'), Type.Literal('false')], {
      description:
        'Return the logs of a removed container, or of those that an app lost in the last hour. Cannot be combined with `follow`.',
    }),
  ),
  history: Type.Optional(
    Type.Union([Type.Literal('true'), Type.Literal('false')], {
      description:
        'Search the log history of all hosts, which includes earlier versions and removed containers. Default: true with `since` or `until`.',
    }),
  ),
  grep: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 256,
      description: 'Return only lines that contain this text (case-sensitive).',
    }),
  ),
};

/** The query parameters that select among the containers of an app. */
export const appLogQuery = {
  replica: Type.Optional(Type.Integer({ minimum: 0, maximum: 1_000_000 })),
  containerName: Type.Optional(
    Type.String({
      minLength: 1,
      maxLength: 200,
      description: 'Return only the lines of the replica with this container name or id, even if it was removed.',
    }),
  ),
};

/** The times of the last lines of a container that a reader has: of each stream, and of its log files and syslog socket. */
export const LogPositions = Type.Object({
  stdout: Type.Optional(Timestamp),
  stderr: Type.Optional(Timestamp),
  sources: Type.Optional(Timestamp),
});
export type LogPositions = Type.Static<typeof LogPositions>;

/** Limits a read of the history to one app of those that have had a name, or to those of one owner. */
export const LogScope = Type.Object({
  appUid: Type.Optional(Type.String({ maxLength: 64 })),
  owner: Type.Optional(Type.String({ maxLength: 64 })),
});
export type LogScope = Type.Static<typeof LogScope>;

/** A request to a container's host for its log. Times are RFC 3339 UTC. */
export const LogRequest = Type.Object({
  containerId: ContainerIdSchema,
  /** A sidecar or init container. Default: the main container. */
  extra: Type.Optional(ExtraName),
  follow: Type.Boolean(),
  since: Type.Optional(Timestamp),
  /** Overrides `since` with a duration, which the host applies to its own clock, the clock of the line timestamps. */
  agoMs: Type.Optional(Type.Number({ minimum: 0 })),
  /** Like `since`, but excludes a line with exactly this timestamp. */
  after: Type.Optional(Timestamp),
  /** Excludes the lines that a search of the history has delivered. */
  positions: Type.Optional(LogPositions),
  until: Type.Optional(Timestamp),
  tail: logQuery.tail,
  stream: logQuery.stream,
  grep: logQuery.grep,
  /** Requests the last output of a container that was removed. */
  previous: Type.Optional(Type.Boolean()),
  /** With `follow`, ends the log when the container exits. The container must have started. */
  untilExit: Type.Optional(Type.Boolean()),
  /** True unless the reader is a mesh admin. */
  isGuest: Type.Optional(Type.Boolean()),
  tenant: Type.Optional(Tenant),
});
export type LogRequest = Type.Static<typeof LogRequest>;

/** A removed container whose last output is still kept by its host. */
export const LastOutput = Type.Object({
  containerId: ContainerIdSchema,
  extra: Type.Optional(ExtraName),
  /** The name of the container. */
  container: Type.String({ maxLength: 200 }),
  stack: Name,
  app: AppName,
  replica: Type.Integer({ minimum: 0 }),
  removedAt: Timestamp,
  appUid: Type.Optional(Type.String({ maxLength: 64 })),
  version: LogLine.properties.version,
});
export type LastOutput = Type.Static<typeof LastOutput>;

/** Selects removed containers: one by id or name, or those of an app. */
export const LastOutputFilter = Type.Object({
  containerId: Type.Optional(Type.String({ maxLength: 200 })),
  stack: Type.Optional(Name),
  app: Type.Optional(AppName),
  replica: Type.Optional(Type.Integer({ minimum: 0 })),
  scope: Type.Optional(LogScope),
});
export type LastOutputFilter = Type.Static<typeof LastOutputFilter>;

/** One item of a host's log stream: a line, a marker that live output follows (`isLive`), or an empty object as a heartbeat. */
export const LogRecord = Type.Object({
  at: Type.Optional(Timestamp),
  stream: logQuery.stream,
  source,
  text: Type.Optional(Type.String({ maxLength: limits.logLineBytes })),
  isCut: Type.Optional(Type.Boolean()),
  isLive: Type.Optional(Type.Boolean()),
  missing: Type.Optional(LogMissing),
  /** Marks the end of a log that was requested with `untilExit`. */
  isEnd: Type.Optional(Type.Boolean()),
});
export type LogRecord = Type.Static<typeof LogRecord>;
