import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Controllers } from '../../foundation/lib/controllers/controller.ts';
import { fairEvictions } from '../../foundation/lib/core/fair-evictions.ts';
import type { Folder } from '../../foundation/lib/folder.ts';
import { KeyedQueue } from '../../foundation/lib/keyed-queue.ts';
import type { Log } from '../../foundation/lib/log.ts';
import { HOUR_MS, type Range } from './core/range.ts';
import type { RingFormat } from './core/ring.ts';
import { RingFile } from './ring-file.ts';

const FLUSH_MS = 5 * 60_000;
/** A file that got a point within this time is not deleted for another file of its team. */
const ACTIVE_MS = HOUR_MS;
const HOST = 'host';

/** What a history is about: an app, one of its routes or, without any field, this host. */
export interface Subject {
  readonly appUid?: string;
  readonly routeId?: string;
}

interface Entry {
  /** Absent until a file of an earlier run is used. */
  file?: RingFile<unknown>;
  /** On the monotonic clock. */
  addedAtMs: number;
}

export interface HistoryStoreDeps {
  readonly hostId: HostId;
  readonly name: string;
  readonly folder: Folder;
  /** Returns an app's team, which is empty for the mesh admins, or undefined if the app does not exist. */
  readonly teamOf: (appUid: string) => string | undefined;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly controllers: Controllers;
  readonly clock: Clock;
  readonly log: Log;
}

/** Files are named after the app's uid, so a new app with the same name has none of them. */
const nameOf = (extension: string, { appUid = HOST, routeId }: Subject): string =>
  [appUid, ...(routeId === undefined ? [] : [routeId]), extension].join('.');
const ownerOf = (name: string): string => name.slice(0, name.indexOf('.'));

/** Keeps the history files of this host: writes them every five minutes, limits their number, and deletes those of deleted apps. */
export class HistoryStore {
  readonly #deps: HistoryStoreDeps;
  readonly #filesMax: number;
  readonly #entries = new Map<string, Entry>();
  /** The files that are still to be deleted. */
  readonly #removed = new Set<string>();
  /** The teams that have found no room since the last write. */
  readonly #fullTeams = new Set<string | undefined>();
  readonly #reportedAtMs = new Map<string, number>();
  /** A write during a deletion would create the file again. Each controller, and the agent's start or stop, adds one task. */
  readonly #queue = new KeyedQueue(4);
  #isListed = false;

  constructor(deps: HistoryStoreDeps, filesMax: number = limits.metricsFiles) {
    this.#deps = deps;
    this.#filesMax = filesMax;
    deps.controllers.define({
      name: 'metrics-history',
      reconcile: () => this.flush().then(() => ({ requeueAfterMs: FLUSH_MS })),
    });
  }

  /** Adds a value at the current time, or at `atMs`. */
  add<T>(format: RingFormat<T>, subject: Subject, value: T, atMs = this.#deps.clock.nowMs()): void {
    const name = nameOf(format.extension, subject);
    const entry = this.#entries.get(name) ?? this.#create(name);
    if (entry === undefined) return;
    entry.addedAtMs = this.#deps.clock.monotonicMs();
    this.#open(name, entry, format).add(atMs, value);
  }

  /** Returns the points of a range by their time, oldest first. @throws ShoalError not-stored */
  async read<T>(format: RingFormat<T>, subject: Subject, range: Range): Promise<ReadonlyMap<number, T>> {
    const name = nameOf(format.extension, subject);
    const entry = this.#entries.get(name);
    return entry === undefined ? new Map() : this.#open(name, entry, format).read(range);
  }

  /** Lists the routes of an app that have a history on this host, including deleted ones. */
  routesOf(appUid: string): string[] {
    const own = [...this.#entries.keys()].filter((name) => ownerOf(name) === appUid);
    return [...new Set(own.flatMap((name) => name.split('.').slice(1, -1)))];
  }

  /** Writes all new points. The first call finds the files of earlier runs. A failure is reported as an event. */
  flush(): Promise<void> {
    return this.#queue.run('', () => this.#flush());
  }

  async #flush(): Promise<void> {
    if (!this.#isListed)
      await this.#onDisk(async () => {
        for (const { name } of await this.#deps.folder.list())
          if (!this.#entries.has(name)) this.#entries.set(name, { addedAtMs: Number.NEGATIVE_INFINITY });
        this.#isListed = true;
      });
    this.#fullTeams.clear();
    await this.#deleteRemoved();
    for (const { file } of this.#entries.values()) await this.#onDisk(() => file?.flush());
  }

  async removeDeleted(): Promise<void> {
    for (const name of this.#entries.keys())
      if (ownerOf(name) !== HOST && this.#deps.teamOf(ownerOf(name)) === undefined) this.#remove(name);
    await this.#queue.run('', () => this.#deleteRemoved());
  }

  /** If there are too many files, the team that has the most gives up the one that it has not used for longest. */
  #create(name: string): Entry | undefined {
    const { teamOf, clock, name: host } = this.#deps;
    if (ownerOf(name) !== HOST && teamOf(ownerOf(name)) === undefined) return undefined;
    const entry = { addedAtMs: clock.monotonicMs() };
    if (ownerOf(name) !== HOST && this.#entries.size >= this.#filesMax) {
      const team = teamOf(ownerOf(name));
      if (this.#fullTeams.has(team)) return undefined;
      const files = [...this.#entries, [name, entry] as const]
        .filter(([each]) => ownerOf(each) !== HOST)
        .map(([each, { addedAtMs }]) => ({ name: each, addedAtMs, team: teamOf(ownerOf(each)) }))
        .sort((a, b) => a.addedAtMs - b.addedAtMs || 0);
      const [victim] = fairEvictions(
        files,
        1,
        (file) => file.team,
        () => 1,
      );
      this.#report('metrics.limited', msg('metrics.too-many-files', { host, max: this.#filesMax }));
      if (victim === undefined || (victim.team === team && entry.addedAtMs - victim.addedAtMs < ACTIVE_MS)) {
        this.#fullTeams.add(team);
        return undefined;
      }
      this.#remove(victim.name);
    }
    this.#removed.delete(name);
    this.#entries.set(name, entry);
    return entry;
  }

  #open<T>(name: string, entry: Entry, format: RingFormat<T>): RingFile<T> {
    const { folder, name: host } = this.#deps;
    entry.file ??= new RingFile<unknown>(folder, name, format, () =>
      this.#report('metrics.damaged', msg('metrics.file-damaged', { host, file: name })),
    );
    return entry.file as RingFile<T>;
  }

  #remove(name: string): void {
    this.#entries.delete(name);
    this.#removed.add(name);
  }

  async #deleteRemoved(): Promise<void> {
    for (const name of this.#removed)
      await this.#onDisk(() => this.#deps.folder.remove(name).then(() => void this.#removed.delete(name)));
  }

  async #onDisk(act: () => Promise<void> | undefined): Promise<void> {
    try {
      await act();
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      const message = msg('metrics.write-failed', { host: this.#deps.name, reason: error.codedMessage });
      // The event may not fit on the disk either.
      if (this.#report('metrics.failed', message))
        this.#deps.log.warn({ error }, 'could not write the metrics history');
    }
  }

  /** Records each kind of event at most once an hour. */
  #report(kind: string, message: Message): boolean {
    const { clock, events, hostId } = this.#deps;
    if (clock.monotonicMs() - (this.#reportedAtMs.get(kind) ?? Number.NEGATIVE_INFINITY) < HOUR_MS) return false;
    this.#reportedAtMs.set(kind, clock.monotonicMs());
    events.record({ kind, host: hostId, message });
    return true;
  }
}
