import Type from 'typebox';
import { AppName, Name } from '../foundation/common.ts';
import { appLogQuery, LogEntry, LogPositions, LogRequest, LogScope, logQuery } from './logs.ts';

/** By log, the position in its files up to which a search has read. */
const Cursors = Type.Record(
  Type.String(),
  Type.Object({ segment: Type.Integer({ minimum: 0 }), offset: Type.Integer({ minimum: 0 }) }),
);

const { since, until, tail, stream, grep, tenant } = LogRequest.properties;

/** A request to a host for its part of an app's log history. */
export const HistoryRequest = Type.Object({
  ...appLogQuery,
  stack: Name,
  app: AppName,
  scope: LogScope,
  container: logQuery.container,
  since,
  until,
  /** Negative, and relative to now, which the host takes from its own clock, the clock of its lines. */
  sinceMs: Type.Optional(Type.Number({ maximum: 0 })),
  untilMs: Type.Optional(Type.Number({ maximum: 0 })),
  tail,
  stream,
  grep,
  /** Continues an earlier search. */
  cursors: Type.Optional(Cursors),
  tenant,
});
export type HistoryRequest = Type.Static<typeof HistoryRequest>;

/** One item of a host's stream: an entry, the end with the positions by container name, or an empty object as a heartbeat. */
export const HistoryRecord = Type.Object({
  entry: Type.Optional(LogEntry),
  end: Type.Optional(Type.Object({ cursors: Cursors, positions: Type.Record(Type.String(), LogPositions) })),
});
export type HistoryRecord = Type.Static<typeof HistoryRecord>;
