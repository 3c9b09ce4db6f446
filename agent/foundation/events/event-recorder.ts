import { isOutageOf } from '../../../protocol/errors.ts';
import { type HostId, newId } from '../../../protocol/ids.ts';
import { fromDetail, type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { Event } from '../../../protocol/schemas/foundation/event.ts';
import type { Catalog } from '../catalog/catalog.ts';
import type { Write } from '../catalog/core/verdict.ts';
import { draftRows } from '../catalog/draft-rows.ts';
import type { Clock } from '../lib/clock.ts';
import { shareOf } from '../lib/core/share.ts';
import type { Log } from '../lib/log.ts';
import { eventRecords, surplusEventRecords } from './records.ts';

const FLUSH_MS = 500;
const RETRY_MS = 5_000;
/** How many events a worker keeps in memory until an uplink accepts them. */
const HELD_MAX = 100;
/** Rate limits, so that one host cannot flood the timeline and one app cannot use up its host's share. */
const MAX_PER_MINUTE = 300;
const MAX_PER_APP_AND_MINUTE = 60;
const MESSAGE_LENGTH_MAX = 2_048;

/** An event to record. The recorder adds the id, the time and the source host. */
export type NewEvent = Omit<Event, 'id' | 'at' | 'source' | 'severity' | 'message' | 'codedMessage'> & {
  readonly message: Message;
};

/** Divides the timeline among teams and users. The `quotas` module provides it. */
export interface EventShares {
  teamCount(): number;
  /** Returns whose share an event uses, if anyone's. */
  holderOfEvent(event: Pick<Event, 'stack' | 'actor'>): string | undefined;
  /** Checks whether a holder has used up its share. */
  hasSurplusEvents(holder: string): boolean;
}

type EventSubject = Pick<Event, 'kind' | 'stack' | 'app'> & { readonly message: Message | string };

/** Checks whether an event is about a stack or an app that users never see. Its deploy or its drill reports what happened. */
export type IsInternal = (event: EventSubject) => boolean;

export interface EventRecorderDeps {
  readonly catalog: Pick<Catalog, 'draft' | 'commit'>;
  readonly clock: Clock;
  readonly log: Log;
  readonly hostId: HostId;
  readonly shares?: () => EventShares;
  readonly isInternal?: IsInternal;
}

/** Appends events to the timeline. Callers never wait: events are written in batches and reach other members by gossip. */
export class EventRecorder {
  readonly #deps: EventRecorderDeps;
  /** Events that are not written yet. The rate limits and the flush interval keep this short. */
  #queue: Event[] = [];
  /** The latest events that no uplink has accepted yet, and the number of older ones that are lost. */
  #held: { readonly events: readonly Event[]; readonly lost: number } = { events: [], lost: 0 };
  #cancelFlush: (() => void) | undefined;
  #isStopped = false;
  /** User actions have their own rate limit, so events from containers cannot crowd them out. */
  readonly #minutes = { user: newMinute(0), system: newMinute(0) };
  /** The time in the last event id. It strictly increases, so ids sort in the order of recording. */
  #lastIdMs = 0;

  constructor(deps: EventRecorderDeps) {
    this.#deps = deps;
  }

  record(event: NewEvent): void {
    if (this.#isStopped || this.#deps.isInternal?.(event) || !this.#isWithinRate(event)) return;
    this.#add(event);
  }

  /**
   * Returns the write of an event that reports lost or replaced data. Commit it with the change that it reports, so that no crash can
   * separate the two. No rate limit drops it.
   */
  writeOf(event: NewEvent): Write {
    return this.#write(this.#create(event), this.#isSurplus(this.#deps.shares?.().holderOfEvent(event)));
  }

  /**
   * Returns the write of a worker's event. It gets a new id and time, because readers of the timeline rely on their order.
   *
   * @param hasRoom decides whether an event that uses no team's share may displace those of others
   */
  accept(sent: Event, hasRoom: () => boolean): Write {
    const { kind, message, codedMessage, source, actor, host, stack, app, container, operation } = sent;
    const fields = { kind, message, codedMessage, source, actor, host, stack, app, container, operation };
    const value = { ...fields, ...this.#stamp() };
    const holder = this.#deps.shares?.().holderOfEvent(sent);
    return this.#write(value, holder === undefined ? !hasRoom() : this.#isSurplus(holder));
  }

  #isSurplus(holder: string | undefined): boolean {
    return holder !== undefined && this.#deps.shares?.().hasSurplusEvents(holder) === true;
  }

  #write(value: Pick<Event, 'id'>, isSurplus: boolean): Write {
    return { key: (isSurplus ? surplusEventRecords : eventRecords).key(value.id), value };
  }

  #stamp(): Pick<Event, 'id' | 'at'> {
    const { clock } = this.#deps;
    const nowMs = clock.nowMs();
    this.#lastIdMs = Math.max(nowMs, this.#lastIdMs + 1);
    return { id: newId('event', this.#lastIdMs, () => clock.random()), at: new Date(nowMs).toISOString() };
  }

  #add(event: NewEvent): void {
    this.#queue.push(this.#create(event));
    this.#flushAfter(FLUSH_MS);
  }

  #create(event: NewEvent): Event {
    const { detail, codedDetail } = toDetail(event.message, MESSAGE_LENGTH_MAX);
    return {
      ...event,
      message: detail,
      ...(codedDetail === undefined ? {} : { codedMessage: codedDetail }),
      ...this.#stamp(),
      source: this.#deps.hostId,
    };
  }

  #flushAfter(delayMs: number): void {
    if (!this.#isStopped) this.#cancelFlush ??= this.#deps.clock.after(delayMs, () => void this.#flush());
  }

  /** The uplink gives an event the time of its arrival, so the message says when it happened. */
  #delayed({ codedMessage, ...event }: Event): Event {
    const original = fromDetail({ detail: event.message, codedDetail: codedMessage });
    return this.#create({ ...event, message: msg('events.delayed', { event: original, at: event.at }) });
  }

  /** Flushes the queue. Later events are ignored. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#cancelFlush?.();
    await this.#flush();
  }

  async #flush(): Promise<void> {
    const { catalog, log } = this.#deps;
    this.#cancelFlush = undefined;
    const queue = this.#queue;
    const { events: held, lost } = this.#held;
    this.#queue = [];
    this.#held = { events: [], lost: 0 };
    const notice = { kind: 'events.dropped', host: this.#deps.hostId, message: msg('events.lost', { count: lost }) };
    const batch = [...(lost > 0 ? [this.#create(notice)] : []), ...held.map((each) => this.#delayed(each)), ...queue];
    if (batch.length === 0) return;
    try {
      const writes = [...Map.groupBy(batch, (event) => this.#deps.shares?.().holderOfEvent(event))].flatMap(
        ([holder, events]) => {
          const isSurplus = this.#isSurplus(holder);
          return events.map((event) => this.#write(event, isSurplus));
        },
      );
      const { records, refused } = draftRows(catalog, writes);
      if (refused !== undefined) log.warn({ error: refused, count: refused.count }, 'cannot store events');
      await catalog.commit(records);
    } catch (error) {
      if (this.#isStopped || !(isOutageOf('host', error) || isOutageOf('load', error)))
        return log.warn({ error, count: batch.length }, 'cannot store events');
      const all = [...held, ...this.#held.events, ...queue];
      const events = all.slice(-HELD_MAX);
      this.#held = { events, lost: this.#held.lost + lost + all.length - events.length };
      this.#flushAfter(RETRY_MS);
    }
  }

  #isWithinRate(event: NewEvent): boolean {
    const { stack = '', app = '', actor } = event;
    const kind = actor === undefined ? 'system' : 'user';
    const index = Math.floor(this.#deps.clock.monotonicMs() / 60_000);
    if (index !== this.#minutes[kind].index) {
      const { dropped } = this.#minutes[kind];
      this.#minutes[kind] = newMinute(index);
      if (dropped > 0) this.#add({ kind: 'events.dropped', message: msg('events.dropped', { count: dropped }) });
    }
    const minute = this.#minutes[kind];
    const key = `${stack}/${app}`;
    const ofApp = (minute.byApp.get(key) ?? 0) + 1;
    const holder = this.#deps.shares?.().holderOfEvent(event);
    const ofHolder = minute.byHolder.get(holder) ?? 0;
    const share = shareOf({
      capacity: MAX_PER_MINUTE,
      usedByOthers: minute.recorded - ofHolder,
      holder: holder === undefined ? 'admin' : 'team',
      teamCount: this.#deps.shares?.().teamCount() ?? 0,
    });
    const isWithin = ofHolder < share && (app === '' || ofApp <= MAX_PER_APP_AND_MINUTE);
    if (!isWithin) {
      minute.dropped += 1;
      return false;
    }
    minute.byApp.set(key, ofApp);
    minute.byHolder.set(holder, ofHolder + 1);
    minute.recorded += 1;
    return true;
  }
}

interface Minute {
  readonly index: number;
  recorded: number;
  dropped: number;
  /** Recorded events per app. Has at most `MAX_PER_MINUTE` entries. */
  readonly byApp: Map<string, number>;
  readonly byHolder: Map<string | undefined, number>;
}

const newMinute = (index: number): Minute => ({
  index,
  recorded: 0,
  dropped: 0,
  byApp: new Map(),
  byHolder: new Map(),
});
