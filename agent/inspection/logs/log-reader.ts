import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import {
  LastOutput,
  LastOutputFilter,
  type LogEntry,
  type LogLine,
  type LogMissing,
  type LogPositions,
  LogRecord,
  type LogRequest,
} from '../../../protocol/schemas/inspection/logs.ts';
import { containerKey, extraName, MAIN } from '../../../protocol/workloads/extra-containers.ts';
import { checkHostAvailable } from '../../foundation/hosts/check-host-available.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { hostsThatRan, queryAllHosts } from '../../foundation/hosts/query-all-hosts.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall, QUERY_MS } from '../../foundation/mesh/define-call.ts';
import { type HistorySource, REMOVED_MAX } from './history/history-source.ts';
import { type LogSource, logStream } from './log-source.ts';
import { type LogBatch, MergedLogs } from './merged-logs.ts';
import { receiveRecords } from './record-stream.ts';

/** The delay before reconnecting to a host whose stream ended. */
const RETRY_MS = 2_000;
const DETAIL_LENGTH_MAX = 1_024;

/** Selects the lines to read, and whether to follow the log. */
export type LogOptions = Omit<LogRequest, 'containerId' | 'previous' | 'extra' | 'positions'> & {
  /** Like `agoMs`, for `until`. Only the history uses it. */
  readonly untilAgoMs?: number;
  /** Selects one container of each replica by name. */
  readonly container?: string;
};

/** The fields of a container that are needed to read its log. */
type LoggedContainer = Pick<
  Container,
  'id' | 'name' | 'replica' | 'hostId' | 'hostName' | 'hostStatus' | 'hostEngine'
> &
  Pick<LogRequest, 'extra'> &
  Pick<LastOutput, 'version'>;

const lastOutputsCall = defineCall('logs.last', {
  request: LastOutputFilter,
  response: Type.Array(LastOutput, { maxItems: REMOVED_MAX }),
  timeoutMs: QUERY_MS,
  toWorkers: true,
});

export interface LogReaderDeps {
  readonly calls: Calls;
  readonly view: Pick<MeshView, 'hosts' | 'hasRun'>;
  readonly history: Pick<HistorySource, 'removed'>;
  readonly source: LogSource;
  readonly clock: Clock;
  readonly container: (id: string) => Container | undefined;
}

/** Reads the logs of containers on any host, merged by time. It does not read ahead, so a slow client slows the hosts down. */
export class LogReader {
  readonly #deps: LogReaderDeps;

  constructor(deps: LogReaderDeps) {
    this.#deps = deps;
    deps.calls.serve(lastOutputsCall, async (filter) => [...(await deps.history.removed(filter))]);
  }

  /**
   * Yields batches of entries: first the existing lines, oldest first, and then (with `follow`) new lines as they are written.
   *
   * @param containers returns the containers to read. It is called again on each change, and new containers are added to the stream.
   * @param onChange subscribes to changes. Without it the set of containers is fixed, and the stream ends when they are all gone.
   * @param positions by `HOST_ID/CONTAINER_NAME`, the lines that the caller already has
   */
  read(
    containers: () => readonly Container[],
    { container: name, ...options }: LogOptions,
    onChange: ((callback: () => void) => () => void) | undefined,
    signal: AbortSignal,
    positions?: ReadonlyMap<string, LogPositions>,
  ): AsyncGenerator<readonly LogEntry[]> {
    const merged = new MergedLogs(signal);
    const known = new Set<string>();
    const { clock } = this.#deps;
    const startedAt = new Date(clock.nowMs()).toISOString();
    const startedMs = clock.monotonicMs();
    const add = (isNew: boolean) => {
      for (const container of containers().flatMap(withExtras).filter(isNamed(name))) {
        const key = containerKey(container.id, container.extra);
        if (known.has(key)) continue;
        known.add(key);
        const { tail: _, ...rest } = options;
        const fromStart = { since: startedAt, agoMs: clock.monotonicMs() - startedMs };
        const reached = positions?.get(`${container.hostId}/${container.name}`);
        const request = isNew ? { ...rest, ...fromStart } : options;
        merged.add(this.#batches(container, { ...request, ...(reached && { positions: reached }) }, signal), isNew);
      }
    };
    add(false);
    if (!options.follow || onChange === undefined) return merged.entries(false);
    signal.addEventListener(
      'abort',
      onChange(() => add(true)),
      { once: true },
    );
    return merged.entries(true);
  }

  /**
   * Returns the last output of removed containers, merged by time.
   *
   * @throws ShoalError not-found, or host-unreachable if nothing was found and some hosts did not respond
   */
  async previous(
    filter: LastOutputFilter,
    { container: name, ...options }: LogOptions,
    signal: AbortSignal,
  ): Promise<AsyncIterable<readonly LogEntry[]>> {
    const { view, calls } = this.#deps;
    const { responses, missing } = await queryAllHosts(
      hostsThatRan(view, { ...filter, ...filter.scope }),
      async (hostId, hostName) => {
        const kept = (await calls.call(hostId, lastOutputsCall, filter)).filter((each) => view.hasRun(hostId, each));
        return kept.map(({ containerId, container, replica, extra, version }) => ({
          ...(version && { version }),
          ...(extra === undefined ? {} : { extra }),
          id: containerId,
          name: container,
          replica,
          hostId,
          hostName,
          hostStatus: 'alive' as const,
        }));
      },
    );
    const found = responses.flatMap(({ response }) => response).filter(isNamed(name));
    if (found.length === 0) {
      if (missing.length === 0) throw new ShoalError('not-found', msg('logs.no-last-output'));
      const hosts = missing.map(({ hostName }) => hostName);
      throw new ShoalError('host-unreachable', msg('logs.last-output-unreachable', { hosts }));
    }
    const merged = new MergedLogs(signal);
    const { follow: _, ...rest } = options;
    for (const container of found) {
      merged.add(this.#batches(container, { ...rest, follow: false, previous: true }, signal), false);
    }
    return merged.entries(false);
  }

  /** Yields one container's log. If its host is lost during a follow, yields one `missing` entry and keeps reconnecting. */
  async *#batches(
    container: LoggedContainer,
    options: Omit<LogRequest, 'containerId'>,
    signal: AbortSignal,
  ): AsyncGenerator<LogBatch> {
    const { id: containerId, extra } = container;
    let request: LogRequest = { ...options, containerId, ...(extra === undefined ? {} : { extra }) };
    let isMissing = false;
    const { clock } = this.#deps;
    const beganMs = clock.monotonicMs();
    for (;;) {
      // A retry must start at the same point in time, which is now further in the past.
      const agoMs = (request.agoMs ?? 0) + clock.monotonicMs() - beganMs;
      const attempt = request.agoMs === undefined ? request : { ...request, agoMs };
      try {
        for await (const records of this.#records(container, attempt, signal)) {
          isMissing = false;
          const entries = records.flatMap((record) => record.missing ?? lineOf(container, record) ?? []);
          const last = entries.findLast(({ at }) => at !== undefined)?.at;
          if (last !== undefined) {
            const { tail: _tail, since: _since, agoMs: _agoMs, ...rest } = request;
            request = { ...rest, after: last };
          }
          yield { entries, isLive: records.some(({ isLive }) => isLive === true) };
          if (records.some(({ isEnd }) => isEnd === true)) return;
        }
      } catch (error) {
        if (signal.aborted) return;
        const known = error instanceof ShoalError ? error : new ShoalError('internal', msg('logs.read-failed'));
        if (!isMissing) yield { entries: [missingEntry(container, known)], isLive: true };
        isMissing = true;
        if (known.code === 'not-found') return;
      }
      if (!options.follow) return;
      // The stream ended because the container was removed or its agent stopped. Retry if the container still exists.
      await pause(clock, RETRY_MS, signal);
      if (signal.aborted || this.#deps.container(container.id) === undefined) return;
    }
  }

  async *#records(
    container: LoggedContainer,
    request: LogRequest,
    signal: AbortSignal,
  ): AsyncGenerator<readonly LogRecord[]> {
    const { calls, source, container: find } = this.#deps;
    if (container.hostId === calls.hostId) {
      const local = new AbortController();
      try {
        yield* source.read(request, AbortSignal.any([signal, local.signal]));
      } finally {
        local.abort();
      }
      return;
    }
    checkHostAvailable(find(container.id) ?? container);
    yield* receiveRecords(
      this.#deps,
      { hostId: container.hostId, definition: logStream, request, schema: LogRecord },
      signal,
    );
  }
}

/** Lists the containers of a replica, each of which has its own log. */
const withExtras = (replica: Container): LoggedContainer[] => [
  replica,
  ...(replica.extras ?? []).map(({ name }) => ({ ...replica, name: extraName(replica.name, name), extra: name })),
];

const isNamed =
  (name: string | undefined) =>
  ({ extra = MAIN }: LoggedContainer): boolean =>
    name === undefined || name === extra;

function lineOf(container: LoggedContainer, { at, stream, text, isCut, source }: LogRecord): LogLine | undefined {
  if (at === undefined || stream === undefined || text === undefined) return undefined;
  return {
    type: 'line',
    containerId: container.id,
    container: container.name,
    hostName: container.hostName,
    replica: container.replica,
    ...(container.version && { version: container.version }),
    ...(source && { source }),
    at,
    stream,
    text,
    ...(isCut === true ? { isCut } : {}),
  };
}

const missingEntry = (container: LoggedContainer, { code, codedMessage }: ShoalError): LogMissing => ({
  type: 'missing',
  containerId: container.id,
  container: container.name,
  replica: container.replica,
  hostId: container.hostId,
  hostName: container.hostName,
  code,
  ...toDetail(codedMessage, DETAIL_LENGTH_MAX),
});
