import { type HostId, newId } from '../../protocol/ids.ts';
import { type MessageOrText, toDetail } from '../../protocol/messages/message.ts';
import type { Event } from '../../protocol/schemas/event.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { Clock } from '../lib/clock.ts';
import type { Log } from '../lib/log.ts';
import { eventRecords } from './records.ts';

const FLUSH_MS = 500;
/** One host must not fill the timeline of the mesh, nor one app that of its host. */
const MAX_PER_MINUTE = 300;
const MAX_PER_APP_AND_MINUTE = 60;
const MESSAGE_LENGTH_MAX = 2_048;

/** What happened; the recorder adds id, time and source. */
export type NewEvent = Omit<Event, 'id' | 'at' | 'source' | 'message' | 'codedMessage'> & {
  readonly message: MessageOrText;
};

export interface EventRecorderDeps {
  readonly catalog: Pick<Catalog, 'draft' | 'commit'>;
  readonly clock: Clock;
  readonly log: Log;
  readonly hostId: HostId;
}

/** Appends to the timeline. Events are not worth a wait: they are written in batches and reach others by gossip. */
export class EventRecorder {
  readonly #deps: EventRecorderDeps;
  /** At most a minute's events: they are flushed far more often. */
  #queue: Event[] = [];
  #cancelFlush: (() => void) | undefined;
  #isStopped = false;
  /** What people did has room of its own, whatever their containers tell. */
  readonly #minutes = { acts: newMinute(0), notes: newMinute(0) };
  /** Time in the last event's id: each is later than the one before, so that their order is that of their ids. */
  #lastIdMs = 0;

  constructor(deps: EventRecorderDeps) {
    this.#deps = deps;
  }

  record(event: NewEvent): void {
    if (this.#isStopped || !this.#isWithinRate(event)) return;
    this.#add(event);
  }

  #add(event: NewEvent): void {
    const { clock, hostId } = this.#deps;
    const nowMs = clock.nowMs();
    this.#lastIdMs = Math.max(nowMs, this.#lastIdMs + 1);
    const { detail, codedDetail } = toDetail(event.message, MESSAGE_LENGTH_MAX);
    this.#queue.push({
      ...event,
      message: detail,
      ...(codedDetail === undefined ? {} : { codedMessage: codedDetail }),
      id: newId('event', this.#lastIdMs, () => clock.random()),
      at: new Date(nowMs).toISOString(),
      source: hostId,
    });
    this.#cancelFlush ??= clock.after(FLUSH_MS, () => void this.#flush());
  }

  /** Writes what is left. Nothing is recorded any more. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelFlush?.();
    await this.#flush();
  }

  async #flush(): Promise<void> {
    const { catalog, log } = this.#deps;
    this.#cancelFlush = undefined;
    const batch = this.#queue;
    this.#queue = [];
    if (batch.length === 0) return;
    try {
      await catalog.commit(catalog.draft(batch.map((event) => ({ key: eventRecords.key(event.id), value: event }))));
    } catch (error) {
      log.warn({ error, count: batch.length }, 'events could not be stored');
    }
  }

  #isWithinRate({ group = '', app = '', actor }: NewEvent): boolean {
    const kind = actor === undefined ? 'notes' : 'acts';
    const index = Math.floor(this.#deps.clock.monotonicMs() / 60_000);
    if (index !== this.#minutes[kind].index) {
      const { dropped } = this.#minutes[kind];
      this.#minutes[kind] = newMinute(index);
      if (dropped > 0)
        this.#add({ kind: 'events.dropped', message: `${dropped} events in a minute were too many to keep` });
    }
    const minute = this.#minutes[kind];
    const key = `${group}/${app}`;
    const ofApp = (minute.byApp.get(key) ?? 0) + 1;
    const isWithin = minute.recorded < MAX_PER_MINUTE && (app === '' || ofApp <= MAX_PER_APP_AND_MINUTE);
    if (!isWithin) {
      minute.dropped += 1;
      return false;
    }
    minute.byApp.set(key, ofApp);
    minute.recorded += 1;
    return true;
  }
}

interface Minute {
  readonly index: number;
  recorded: number;
  dropped: number;
  /** At most as many entries as events are recorded. */
  readonly byApp: Map<string, number>;
}

const newMinute = (index: number): Minute => ({ index, recorded: 0, dropped: 0, byApp: new Map() });
