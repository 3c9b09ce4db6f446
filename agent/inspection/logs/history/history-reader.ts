import { ShoalError } from '../../../../protocol/errors.ts';
import { isUp } from '../../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { HistoryRecord, type HistoryRequest } from '../../../../protocol/schemas/inspection/log-history.ts';
import type { LogEntry, LogPositions } from '../../../../protocol/schemas/inspection/logs.ts';
import { hostLostError } from '../../../foundation/hosts/host-loss.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { dropOldest } from '../../../foundation/lib/core/drop-oldest.ts';
import { type LogBatch, MergedLogs } from '../merged-logs.ts';
import { type RecordStreamDeps, receiveRecords } from '../record-stream.ts';
import { hostGap } from './history-search.ts';
import { type HistorySource, historyStream } from './history-source.ts';

/** After a longer search, a follower also gets what the history has received since, from containers that may be gone by now. */
const CATCH_UP_MS = 1_000;
const ROUNDS_MAX = 4;
/** A worker can make up container names without end. */
const POSITIONS_MAX = 20_000;

interface SearchedHost {
  readonly hostId: HostId;
  readonly hostName: string;
  cursors?: HistoryRequest['cursors'] | undefined;
}

export interface HistoryReaderDeps extends RecordStreamDeps {
  readonly hostId: HostId;
  readonly view: Pick<MeshView, 'hosts' | 'host' | 'hasRun'>;
  readonly source: Pick<HistorySource, 'read'>;
  readonly clock: Clock;
}

/** Searches the histories of many hosts. It does not read ahead, so a slow client slows the hosts down. */
export class HistoryReader {
  readonly #deps: HistoryReaderDeps;

  constructor(deps: HistoryReaderDeps) {
    this.#deps = deps;
  }

  /**
   * Yields the lines of all hosts, merged by time. Returns, by `HOST_ID/CONTAINER_NAME`, the positions up to which they were delivered.
   *
   * @param onlyHost the only host that can have the lines
   */
  async *read(request: HistoryRequest, isFollowed: boolean, onlyHost: HostId | undefined, signal: AbortSignal) {
    const { view, clock } = this.#deps;
    const positions = new Map<string, LogPositions>();
    let hosts: SearchedHost[] = view
      .hosts()
      .filter(({ hostId }) => (onlyHost ?? hostId) === hostId && view.hasRun(hostId, { ...request, ...request.scope }))
      .map(({ hostId, name }) => ({ hostId, hostName: name }));
    const { tail: _, sinceMs, ...later } = request;
    const beganMs = clock.monotonicMs();
    for (let round = 0; round < ROUNDS_MAX; round++) {
      const roundMs = clock.monotonicMs();
      // A relative time must not move with the rounds.
      const asked =
        round === 0 ? request : { ...later, ...(sinceMs !== undefined && { sinceMs: sinceMs - (roundMs - beganMs) }) };
      const merged = new MergedLogs(signal);
      for (const host of hosts) merged.add(this.#search(host, asked, positions, signal), false);
      yield* merged.entries(false);
      hosts = hosts.filter(({ cursors }) => cursors !== undefined);
      if (!isFollowed || signal.aborted || clock.monotonicMs() - roundMs < CATCH_UP_MS) break;
    }
    return positions;
  }

  async *#search(
    host: SearchedHost,
    request: HistoryRequest,
    positions: Map<string, LogPositions>,
    outer: AbortSignal,
  ): AsyncGenerator<LogBatch> {
    const { cursors } = host;
    // A worker must not hide the lines of a container on another host.
    const keyOf = (container: string) => `${host.hostId}/${container}`;
    const done = new AbortController();
    host.cursors = undefined;
    try {
      const signal = AbortSignal.any([outer, done.signal]);
      for await (const records of this.#records(host, { ...request, ...(cursors && { cursors }) }, signal)) {
        const entries: LogEntry[] = [];
        for (const { entry, end } of records) {
          if (entry !== undefined) entries.push(entry);
          // If the search breaks off, Docker's logs continue after these.
          if (entry?.type === 'line') {
            const known = positions.get(keyOf(entry.container)) ?? {};
            known[entry.source === undefined ? entry.stream : 'sources'] = entry.at;
            positions.set(keyOf(entry.container), known);
          }
          for (const [name, reached] of Object.entries(end?.positions ?? {})) positions.set(keyOf(name), reached);
          host.cursors ??= end?.cursors;
        }
        dropOldest(positions, POSITIONS_MAX);
        yield { entries, isLive: false };
        if (host.cursors !== undefined) return;
      }
      throw new ShoalError('host-unreachable', msg('logs.connection-lost'));
    } catch (error) {
      if (outer.aborted) return;
      const { code, codedMessage: reason } =
        error instanceof ShoalError ? error : new ShoalError('internal', msg('logs.read-failed'));
      yield {
        entries: [hostGap(host, code, msg('logs.history-missing', { host: host.hostName, reason }))],
        isLive: true,
      };
    } finally {
      done.abort();
    }
  }

  #records({ hostId, hostName }: SearchedHost, request: HistoryRequest, signal: AbortSignal) {
    const { source, view } = this.#deps;
    if (hostId === this.#deps.hostId) return source.read(request, signal);
    const status = view.host(hostId)?.status;
    if (!isUp(status)) throw hostLostError(hostName, status);
    return receiveRecords(this.#deps, { hostId, definition: historyStream, request, schema: HistoryRecord }, signal);
  }
}
