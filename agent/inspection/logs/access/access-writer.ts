import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { RouteRecord } from '../../../../protocol/schemas/traffic/route.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { skippingView, unreadableUnder } from '../../../foundation/catalog/core/reading.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { EventRecorder } from '../../../foundation/events/event-recorder.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Controller, Controllers, Result } from '../../../foundation/lib/controllers/controller.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { AccessLogChunk } from '../../../traffic/ingress/core/proxy-state.ts';
import type { HttpProxy } from '../../../traffic/ingress/proxy.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { countLines, droppedLine, headerLine } from '../core/access-lines.ts';
import { logKeyOf } from '../core/log-keys.ts';
import type { SegmentStore } from '../history/segment-store.ts';

const DRAIN_MS = 1_000;
/** The wait after an empty chunk. If it were longer, a sudden flood of requests would fill the proxy's queue. */
const IDLE_DRAIN_MS = 2_000;
/** How long the last lines of a route are still collected after the proxy has stopped logging it. */
const LINGER_MS = 10_000;
/** Files also expire while nothing is written. */
const TRIM_EVERY_MS = 300_000;
/** Each kind of trouble causes at most one event in this time. */
const EVENT_EVERY_MS = 600_000;

/** What one chunk of the proxy's queue has for one app. */
export interface AppLines {
  readonly stack: string;
  readonly app: string;
  /** Headers, each followed by the proxy's lines. */
  readonly parts: Uint8Array[];
  droppedLines: number;
}

interface LoggedRoute extends Pick<RouteRecord, 'stack' | 'app'> {
  readonly key: string;
  readonly header: Uint8Array;
}

export interface AccessWriterDeps {
  readonly hostId: HostId;
  readonly hostName: string;
  readonly proxy: Pick<HttpProxy, 'takeAccessLog'>;
  readonly files: SegmentStore;
  readonly records: CatalogView;
  readonly forward: (lines: AppLines) => Promise<void>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly controllers: Controllers;
  readonly clock: Clock;
  readonly log: Log;
}

/** Moves the lines from the proxy's queue to this host's files, without parsing them. It has a timer only while a route logs. */
export class AccessWriter {
  /** The lines that the proxy or the disk has lost since the agent started. */
  droppedLines = 0;
  readonly #deps: AccessWriterDeps;
  readonly #controller: Controller;
  readonly #routes = new Map<string, LoggedRoute>();
  /** When the routes that are no longer logged were removed, on the monotonic clock. Their last lines may still be queued. */
  readonly #removedAtMs = new Map<string, number>();
  readonly #reportedAtMs = new Map<string, number>();
  /** The team of every app, by the key of its log. */
  #teams: ReadonlyMap<string, string> | undefined;
  #hasSeenRoutes = false;
  #needsTrim = false;
  #trimmedAtMs = 0;
  #isFailureReported = false;

  constructor(deps: AccessWriterDeps) {
    this.#deps = deps;
    this.#controller = deps.controllers.define({
      name: 'access-log',
      debounceMs: DRAIN_MS,
      reconcile: () => this.#run(),
    });
  }

  /** Finds the files of an earlier run, whose apps may have been deleted since. */
  async start(): Promise<void> {
    await this.#onDisk(() => this.#deps.files.load());
    this.appsChanged();
  }

  async stop(): Promise<void> {
    // The queue is in the proxy's memory, which a reboot would lose.
    if (this.#routes.size > 0) await this.#drain();
  }

  /** Sets the routes that this host's proxy logs. It must be called before the proxy gets them. */
  setRoutes(routes: readonly RouteRecord[]): void {
    const { clock, records } = this.#deps;
    for (const id of this.#routes.keys())
      if (!this.#removedAtMs.has(id)) this.#removedAtMs.set(id, clock.monotonicMs());
    for (const { id, stack, app, appUid } of routes) {
      const key = logKeyOf(appUid);
      this.#removedAtMs.delete(id);
      if (this.#routes.get(id)?.key === key) continue;
      // The proxy has been logging the first routes while the agent was down.
      const createdAt = this.#hasSeenRoutes
        ? undefined
        : skippingView(records).get(appRecords.key(stack, app))?.createdAt;
      const notBeforeMs = Math.min(clock.nowMs(), createdAt === undefined ? Infinity : Date.parse(createdAt));
      const header = Buffer.from(`${headerLine(id, notBeforeMs)}\n`);
      this.#routes.set(id, { stack, app, key, header });
    }
    this.#hasSeenRoutes = true;
    this.#wake();
  }

  /** Notes that an app was created, deleted or given to another team. */
  appsChanged(): void {
    this.#teams = undefined;
    this.#needsTrim = this.#deps.files.keys.length > 0;
    this.#wake();
  }

  #wake(): void {
    if (this.#routes.size > 0 || this.#needsTrim) this.#controller.wake();
  }

  async #run(): Promise<Result> {
    const { clock, files } = this.#deps;
    const chunk = this.#routes.size > 0 ? await this.#drain() : undefined;
    const hasMore = chunk?.hasMore === true;
    for (const [id, removedAtMs] of this.#removedAtMs) {
      if (hasMore || clock.monotonicMs() - removedAtMs <= LINGER_MS) continue;
      this.#routes.delete(id);
      this.#removedAtMs.delete(id);
    }
    if (this.#needsTrim || clock.monotonicMs() - this.#trimmedAtMs > TRIM_EVERY_MS) {
      [this.#needsTrim, this.#trimmedAtMs] = [false, clock.monotonicMs()];
      await this.#onDisk(async () => {
        if (await files.tidy((key) => this.#teamOf(key))) this.#needsTrim = true;
      });
    }
    if (hasMore) return { requeueAfterMs: 0 };
    if (this.#needsTrim || chunk?.batches.length) return { requeueAfterMs: DRAIN_MS };
    if (this.#routes.size > 0) return { requeueAfterMs: IDLE_DRAIN_MS };
  }

  /** Stores one chunk of the queue. Returns it, or undefined if the proxy is down. */
  async #drain(): Promise<AccessLogChunk | undefined> {
    const { proxy, files, forward, events, hostId, hostName: host } = this.#deps;
    let chunk: AccessLogChunk;
    try {
      // Stopping does not abort the call, because the proxy has already given up the lines that are on their way.
      chunk = await proxy.takeAccessLog(new AbortController().signal);
    } catch (error) {
      // The ingress module reports a proxy that is down.
      if (error instanceof ShoalError) return undefined;
      throw error;
    }
    const count = chunk.dropped.reduce((sum, dropped) => sum + dropped.count, 0);
    this.droppedLines += count;
    if (count > 0) this.#report('access-log.dropped', msg('access-logs.queue-full', { host, count }));
    if (chunk.isFirst && files.keys.length > 0)
      this.#report('access-log.interrupted', msg('access-logs.proxy-restarted', { host }));
    let isStored = chunk.batches.length > 0;
    for (const [key, lines] of this.#byApp(chunk)) {
      if (!(await this.#write(key, lines))) isStored = false;
      await forward(lines);
    }
    if (isStored && this.#isFailureReported) {
      this.#isFailureReported = false;
      events.record({ kind: 'access-log.recovered', host: hostId, message: msg('access-logs.recovered', { host }) });
    }
    return chunk;
  }

  #byApp({ batches, dropped }: AccessLogChunk): ReadonlyMap<string, AppLines> {
    const apps = new Map<string, AppLines>();
    const linesOf = ({ key, stack, app }: LoggedRoute): AppLines => {
      const lines = apps.get(key) ?? { stack, app, parts: [], droppedLines: 0 };
      apps.set(key, lines);
      return lines;
    };
    for (const { routeId, lines } of batches) {
      const route = this.#routes.get(routeId);
      if (route !== undefined) linesOf(route).parts.push(route.header, lines);
    }
    for (const { routeId, count } of dropped) {
      const route = this.#routes.get(routeId);
      if (route !== undefined) linesOf(route).droppedLines += count;
    }
    return apps;
  }

  async #write(key: string, { parts, droppedLines }: AppLines): Promise<boolean> {
    const { files, clock } = this.#deps;
    const lost = droppedLines + (files.find(key)?.unwrittenLines ?? 0);
    const report = lost === 0 ? [] : [Buffer.from(`${droppedLine(clock.nowMs(), lost)}\n`)];
    const isStored = await this.#onDisk(() => files.append(key, Buffer.concat([...report, ...parts])));
    this.#needsTrim = true;
    if (isStored) return true;
    // Every second part is a header.
    const count = parts.reduce((sum, part) => sum + countLines(part), 0) - parts.length / 2;
    this.droppedLines += count;
    files.addUnwritten(key, count + droppedLines);
    return false;
  }

  /** Returns whether the action succeeded, and reports a disk that fails. */
  async #onDisk(act: () => Promise<unknown>): Promise<boolean> {
    try {
      await act();
      return true;
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      const message = msg('access-logs.write-failed', { host: this.#deps.hostName, reason: error.codedMessage });
      if (this.#report('access-log.failed', message)) {
        this.#isFailureReported = true;
        // The event may not fit on the disk either.
        this.#deps.log.warn({ error }, 'could not write the access log');
      }
      return false;
    }
  }

  #report(kind: string, message: Message): boolean {
    const { clock, events, hostId } = this.#deps;
    if (clock.monotonicMs() - (this.#reportedAtMs.get(kind) ?? -Infinity) < EVENT_EVERY_MS) return false;
    this.#reportedAtMs.set(kind, clock.monotonicMs());
    events.record({ kind, host: hostId, message });
    return true;
  }

  #teamOf(key: string): string | undefined {
    const { records } = this.#deps;
    this.#teams ??= new Map(
      records
        .listReadable(appRecords.prefix())
        .map(({ value }) => [logKeyOf(value.uid), ownerOf(skippingView(records), 'stack', value.stack) ?? '']),
    );
    // A log without an app is deleted, but it may be that of an unreadable one.
    return this.#teams.get(key) ?? (unreadableUnder(records, appRecords.prefix()).length > 0 ? '' : undefined);
  }
}
