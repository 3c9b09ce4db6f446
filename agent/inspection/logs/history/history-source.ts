import { ShoalError } from '../../../../protocol/errors.ts';
import { timestampKey } from '../../../../protocol/inspection/log-position.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { type HistoryRecord, HistoryRequest } from '../../../../protocol/schemas/inspection/log-history.ts';
import {
  LastOutput,
  type LastOutputFilter,
  type LogEntry,
  type LogRecord,
  type LogRequest,
} from '../../../../protocol/schemas/inspection/logs.ts';
import { containerKey, MAIN } from '../../../../protocol/workloads/extra-containers.ts';
import { dropOldest } from '../../../foundation/lib/core/drop-oldest.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { tryJson } from '../../../foundation/lib/core/try-json.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import { validatorOf } from '../../../foundation/lib/validator-of.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import { defineStream } from '../../../foundation/mesh/define-call.ts';
import { isKind, keyPrefixOf, later } from '../core/log-keys.ts';
import { isReadableBy } from '../core/segment-files.ts';
import { sendRecords } from '../record-stream.ts';
import {
  endOf,
  HistorySearch,
  type HistorySearchDeps,
  hostGap,
  nanoTime,
  type Part,
  partsOf,
  type Query,
} from './history-search.ts';
import type { HistoryWriter } from './history-writer.ts';
import type { LoggingContainer } from './log-sink.ts';
import type { Origin } from './scan-segment.ts';
import type { SegmentCursor } from './segment-store.ts';

export const historyStream = defineStream('logs.history', {
  request: HistoryRequest,
  timeoutMs: 5_000,
  toWorkers: true,
});

/** How many removed containers are listed, and remembered for the reads that follow. */
export const REMOVED_MAX = 1_000;
const never = new AbortController().signal;

export interface HistorySourceDeps extends HistorySearchDeps {
  readonly calls: Calls;
  readonly writer: HistoryWriter;
  readonly stackIdOf: (stack: string) => string;
  readonly containerNames: () => ReadonlySet<string>;
}

/** Serves this host's history to this member and to others. */
export class HistorySource {
  readonly #deps: HistorySourceDeps;
  readonly #search: HistorySearch;
  readonly #readers = new SharedLimit('log-searches', limits.logSearches);
  readonly #listed = new Map<string, LastOutput>();

  constructor(deps: HistorySourceDeps) {
    this.#deps = deps;
    this.#search = new HistorySearch(deps);
    deps.calls.serveStream(historyStream, (request, { signal }) =>
      sendRecords(this.read(request, signal), deps.clock, signal),
    );
  }

  /**
   * Yields the matching lines of an app, and then where Docker's logs continue.
   *
   * @param signal must abort when the caller is done
   * @throws ShoalError rate-limited, not-stored
   */
  async *read(request: HistoryRequest, signal: AbortSignal): AsyncGenerator<readonly HistoryRecord[]> {
    const { writer, files, clock, hostName: host, containerNames } = this.#deps;
    const { scope, replica, container: extra, containerName, sinceMs, untilMs } = request;
    const expired = nanoTime(files.expiredMs);
    const nowMs = clock.nowMs();
    const timeOf = (at: string | undefined, ms: number | undefined) =>
      ms === undefined ? at && timestampKey(at) : nanoTime(nowMs + ms);
    const asked = timeOf(request.since, sinceMs) ?? expired;
    const until = timeOf(request.until, untilMs) ?? '~';
    const since = later(asked, expired);
    const isWanted = ({ container }: Origin) =>
      (replica ?? container.replica) === container.replica &&
      (extra === undefined || extra === (container.extra ?? MAIN)) &&
      (containerName === undefined || isNamed(containerName, container.id, container.name, container.extra));
    const prefix = keyPrefixOf({ ...request, ...scope, stack: this.#deps.stackIdOf(request.stack) });
    const keys = (await writer.keys()).filter((key) => key.startsWith(prefix) && !isKind(key, 'removed'));
    // A host without the app's logs does no work, so a search of the mesh takes no slot on it.
    if (keys.length > 0) this.#readers.takeUntil(signal, request.tenant);
    const end: Required<HistoryRecord>['end'] = { cursors: {}, positions: {} };
    const parts = [] as Part[];
    const notices = new Map<string, LogEntry>();
    for (const key of keys) {
      const { segments, positions, failure } = await writer.snapshot(key);
      const readable = segments.filter((segment) => isReadableBy(scope.owner, segment));
      if (readable.length === 0 && scope.owner !== undefined) continue;
      parts.push(...partsOf(key, readable, request.cursors?.[key]));
      const newest = segments.at(-1);
      const names = containerNames();
      if (newest !== undefined) end.cursors[key] = endOf(newest);
      for (const [name, { stdout, stderr, sources }] of positions)
        if (names.has(name))
          end.positions[name] = {
            ...end.positions[name],
            ...(stdout && { stdout }),
            ...(stderr && { stderr }),
            ...(sources && { sources }),
          };
      if (request.cursors !== undefined) continue;
      if (failure !== undefined)
        notices.set(
          'failing',
          hostGap(this.#deps, 'not-stored', msg('logs.history-failing', { host, reason: failure })),
        );
      const at = later(nanoTime(files.find(key)?.deletedUntilMs ?? 0), expired);
      if (at > asked)
        notices.set(
          at,
          hostGap(this.#deps, 'not-found', msg('logs.history-deleted', { host, at: `${at.slice(0, 19)}Z` })),
        );
    }
    yield [...notices.values()].map((entry) => ({ entry }));
    const query = { ...request, since, until, isWanted, team: request.tenant?.teams[0] };
    for await (const entries of this.#search.entries(parts, query, signal)) yield entries.map((entry) => ({ entry }));
    yield [{ end }];
  }

  /** Lists removed containers in the order of their removal. Those of an app are limited to the last hour. */
  async removed({ containerId, stack, app, replica, scope = {} }: LastOutputFilter): Promise<readonly LastOutput[]> {
    const { writer, files, clock, stackIdOf } = this.#deps;
    const named = stack === undefined || app === undefined ? undefined : { stack, app };
    const prefix = named === undefined ? '' : keyPrefixOf({ ...named, ...scope, stack: stackIdOf(named.stack) });
    const parts = (await writer.keys())
      .filter((key) => key.startsWith(prefix) && isKind(key, 'removed'))
      .flatMap((key) => partsOf(key, files.after(key)))
      .filter(({ segment }) => isReadableBy(scope.owner, segment));
    const since = nanoTime(containerId === undefined ? clock.nowMs() - limits.lastOutputMs : files.expiredMs);
    const isWanted = ({ container }: Origin) =>
      (replica ?? container.replica) === container.replica &&
      (containerId === undefined || isNamed(containerId, container.id, container.name, container.extra));
    const found = new Map<string, LastOutput>();
    for await (const entries of this.#search.entries(
      parts,
      { since, until: '~', grep: containerId, isWanted },
      never,
    )) {
      for (const value of entries.map((entry) => tryJson(entry.type === 'line' ? entry.text : ''))) {
        if (!validatorOf(LastOutput).Check(value)) continue;
        for (const map of [found, this.#listed]) {
          map.set(containerKey(value.containerId, value.extra), value);
          dropOldest(map, REMOVED_MAX);
        }
      }
    }
    return [...found.values()].sort((a, b) => compareText(a.removedAt, b.removedAt));
  }

  /** Yields the lines of a removed container. @throws ShoalError not-found, not-stored */
  async *previous(request: LogRequest, signal: AbortSignal): AsyncGenerator<readonly LogRecord[]> {
    const { containerId, extra } = request;
    if (!this.#listed.has(containerKey(containerId, extra))) await this.removed({ containerId });
    const { appUid, ...removed } = this.#listed.get(containerKey(containerId, extra)) ?? {};
    if (appUid === undefined || !('stack' in removed))
      throw new ShoalError('not-found', msg('logs.last-output-expired'));
    const parts = (['output', 'sources'] as const)
      .map((kind) => this.#deps.writer.keyOf({ ...removed, appUid }, kind))
      .flatMap((key) => partsOf(key, this.#deps.files.after(key)))
      .filter(({ segment }) => segment.oldestMs <= Date.parse(removed.removedAt));
    yield* this.#records(parts, queryOf(request, request.after), signal);
  }

  /** Reads the lines of a container's log files and syslog socket. Each call of `next` yields those that are new. */
  sourcesOf(container: LoggingContainer, request: LogRequest, signal: AbortSignal) {
    const { writer, files } = this.#deps;
    const key = writer.keyOf(container, 'sources');
    const after = later(request.after, request.positions?.sources);
    const records = (parts: readonly Part[], query: Query) => this.#records(parts, query, signal);
    let cursor: SegmentCursor | undefined;
    return {
      async *next(): AsyncGenerator<readonly LogRecord[]> {
        const { segments, positions } = await writer.snapshot(key);
        const from = cursor;
        const newest = segments.at(-1);
        cursor = newest === undefined ? (from ?? { segment: 0, offset: 0 }) : endOf(newest);
        if (from !== undefined)
          yield* records(partsOf(key, segments, from), { ...queryOf(request), since: '', tail: undefined });
        else if ((positions.get(container.name)?.sources ?? '') > after)
          yield* records(partsOf(key, segments), queryOf(request, after));
      },
      /** Resolves when there may be new lines. */
      async changed(until: AbortSignal): Promise<void> {
        using _following = writer.follow(key);
        await writer.snapshot(key);
        if (files.after(key, cursor).length === 0) await files.changed(key, until);
      },
    };
  }

  async *#records(parts: readonly Part[], query: Query, signal: AbortSignal): AsyncGenerator<readonly LogRecord[]> {
    for await (const entries of this.#search.entries(parts, query, signal)) {
      yield entries.map((entry) => {
        if (entry.type === 'missing') return { missing: entry };
        const { at, stream, text, isCut, source } = entry;
        return { at, stream, text, ...(isCut && { isCut }), ...(source && { source }) };
      });
    }
  }
}

/** A replica's name or id also selects its sidecars and init containers. */
const isNamed = (wanted: string, id: string, name: string, extra: string | undefined): boolean =>
  wanted === id || containerKey(wanted, extra) === name;

function queryOf({ containerId, extra, since, until, grep, stream, tail, tenant }: LogRequest, after = ''): Query {
  // A stored line has a space after its time, and `~` sorts after that.
  const from = later(since === undefined ? '' : timestampKey(since), after && `${timestampKey(after)}~`);
  const isWanted = ({ container }: Origin) => container.id === containerId && container.extra === extra;
  return {
    since: from,
    until: until === undefined ? '~' : timestampKey(until),
    grep,
    stream,
    tail,
    isWanted,
    team: tenant?.teams[0],
  };
}
