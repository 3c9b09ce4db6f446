import { ShoalError } from '../../../../protocol/errors.ts';
import { isUp } from '../../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import {
  type AccessLogCursor,
  type AccessLogEntry,
  AccessLogRecord,
  type AccessLogRequest,
} from '../../../../protocol/schemas/inspection/access-log.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { Watchers } from '../../../foundation/catalog/watchers.ts';
import { hostLostError } from '../../../foundation/hosts/host-loss.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { pause } from '../../../foundation/lib/pause.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { type LogBatch, MergedLogs } from '../merged-logs.ts';
import { type RecordStreamDeps, receiveRecords } from '../record-stream.ts';
import { type AccessSource, accessLogStream, noticeOf } from './access-source.ts';

/** The delay before reconnecting to a host whose stream ended. */
const RETRY_MS = 2_000;

/** Selects lines of an app's access log. */
export type AccessLogOptions = Omit<AccessLogRequest, 'cursor'> & { readonly app: string };

/** How far the log of one host has been read. */
interface Progress {
  readonly hostId: HostId;
  readonly hostName: string;
  cursor?: AccessLogCursor;
  isMissing?: boolean;
}

export interface AccessReaderDeps extends RecordStreamDeps {
  readonly hostId: HostId;
  readonly view: Pick<MeshView, 'members' | 'host'>;
  readonly source: Pick<AccessSource, 'read'>;
  readonly records: CatalogView;
  readonly watchers: Pick<Watchers, 'watch'>;
  readonly clock: Clock;
}

/** Reads an app's access log from all hosts. It does not read ahead, so a slow client slows the hosts down. */
export class AccessReader {
  readonly #deps: AccessReaderDeps;

  constructor(deps: AccessReaderDeps) {
    this.#deps = deps;
  }

  /** Yields the existing lines, merged by time. With `follow`, it then yields new lines as they arrive, until the app is deleted. */
  async *read(options: AccessLogOptions, outer: AbortSignal): AsyncGenerator<readonly AccessLogEntry[]> {
    const { clock, watchers, records, view } = this.#deps;
    const { app, tail, ...request } = options;
    const done = new AbortController();
    const signal = AbortSignal.any([outer, done.signal]);
    const beganMs = clock.monotonicMs();
    const hosts: Progress[] = view.members().map(({ hostId, name }) => ({ hostId, hostName: name }));
    using cleanup = new DisposableStack();
    cleanup.defer(() => done.abort());

    const history = new MergedLogs<AccessLogEntry>(signal);
    for (const host of hosts) history.add(this.#attempt(host, { ...options, follow: false }, signal), false);
    yield* tail === undefined ? history.entries(false) : newest(history.entries(false), tail);
    if (!request.follow) return;

    const live = new MergedLogs<AccessLogEntry>(signal);
    const followed = new Set<HostId>();
    const update = () => {
      if (records.get(appRecords.key(request.stack, app))?.uid !== request.appUid) return done.abort();
      for (const { hostId, name } of view.members().filter((member) => !followed.has(member.hostId))) {
        followed.add(hostId);
        const host = hosts.find((each) => each.hostId === hostId) ?? { hostId, hostName: name };
        live.add(this.#follow(host, request, beganMs, signal), true);
      }
    };
    cleanup.defer(watchers.watch((topics) => (topics.has('hosts') || topics.has('apps')) && update()));
    update();
    yield* live.entries(true);
  }

  /** Follows one host, and reconnects when its stream ends. */
  async *#follow(host: Progress, request: AccessLogRequest, beganMs: number, signal: AbortSignal) {
    const { clock } = this.#deps;
    const { sinceMs = 0, ...rest } = request;
    do {
      // A host that was not reached before starts where the follow began. Relative times must not move with a retry.
      const elapsedMs = clock.monotonicMs() - beganMs + 1;
      const { cursor } = host;
      const from = cursor === undefined ? { sinceMs: -elapsedMs } : { cursor };
      yield* this.#attempt(host, { ...rest, sinceMs: sinceMs < 0 ? sinceMs - elapsedMs : sinceMs, ...from }, signal);
    } while (await pause(clock, RETRY_MS, signal));
  }

  /** Reads from one connection to a host. Reports once that the host is missing, and once that it is back. */
  async *#attempt(
    host: Progress,
    request: AccessLogRequest,
    outer: AbortSignal,
  ): AsyncGenerator<LogBatch<AccessLogEntry>> {
    const { hostName } = host;
    const done = new AbortController();
    try {
      for await (const records of this.#records(host, request, AbortSignal.any([outer, done.signal]))) {
        const entries = records.flatMap(({ entry }) => entry ?? []);
        if (host.isMissing)
          entries.unshift(noticeOf('resumed', hostName, msg('access-logs.resumed', { host: hostName })));
        host.isMissing = false;
        const cursor = records.findLast((record) => record.cursor)?.cursor;
        if (cursor !== undefined) host.cursor = cursor;
        yield { entries, isLive: false };
        if (records.some(({ isEnd }) => isEnd)) return;
      }
      throw new ShoalError('host-unreachable', msg('logs.connection-lost'));
    } catch (error) {
      if (outer.aborted || host.isMissing) return;
      host.isMissing = true;
      const reason = error instanceof ShoalError ? error.codedMessage : msg('logs.read-failed');
      const notice = noticeOf('missing', hostName, msg('access-logs.missing', { host: hostName, reason }));
      yield { entries: [notice], isLive: true };
    } finally {
      done.abort();
    }
  }

  #records({ hostId, hostName }: Progress, request: AccessLogRequest, signal: AbortSignal) {
    const { source, view } = this.#deps;
    if (hostId === this.#deps.hostId) return source.read(request, signal);
    const status = view.host(hostId)?.status;
    if (!isUp(status)) throw hostLostError(hostName, status);
    return receiveRecords(
      this.#deps,
      { hostId, definition: accessLogStream, request, schema: AccessLogRecord },
      signal,
    );
  }
}

/** Yields the last `count` lines, and then all notices. */
async function* newest(batches: AsyncIterable<readonly AccessLogEntry[]>, count: number) {
  let lines: AccessLogEntry[] = [];
  const notices: AccessLogEntry[] = [];
  for await (const entries of batches) {
    for (const entry of entries) (entry.type === 'line' ? lines : notices).push(entry);
    lines = lines.slice(Math.max(0, lines.length - count));
  }
  yield [...lines, ...notices];
}
