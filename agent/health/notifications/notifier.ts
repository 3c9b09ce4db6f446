import type { HostId } from '../../../protocol/ids.ts';
import { toDetail } from '../../../protocol/messages/message.ts';
import { pathOf } from '../../../protocol/resources/resource.ts';
import type { DeliveryRecord, DeliveryState, DeliveryStatus } from '../../../protocol/schemas/health/delivery.ts';
import { type ChannelRecord, notificationLimits } from '../../../protocol/schemas/health/notification.ts';
import type { Write } from '../../foundation/catalog/core/verdict.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { Result } from '../../foundation/lib/controllers/controller.ts';
import { backoffMs } from '../../foundation/lib/core/backoff.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { elapsedMs } from '../../foundation/lib/elapsed.ts';
import { STEWARD_KEY } from '../problems/records.ts';
import { advance } from './delivery/core/advance.ts';
import { dequeue, emptyState, newestOf, nextOf, summaryOf } from './delivery/core/queue.ts';
import { channelIdIn, deliveryRecords, segmentOf } from './delivery/records.ts';
import { readSituations } from './delivery/situations.ts';
import { channelRecords } from './records.ts';
import type { Send } from './send.ts';
import { type TrackerDeps, trackIncidents } from './track-incidents.ts';

const CHECK_MS = { idle: 10_000, active: 5_000 };
/** Chat services accept about one message per second. */
const NEXT_MESSAGE_MS = 1_000;
const RETRY_MS = { first: 10_000, max: 120_000 };
/** After a takeover, the incidents and the predecessor's last write arrive within this time. */
const TAKEOVER_MS = 3_000;
/** A member that starts, or regains the majority, may displace a sender that is alive. That one finishes its attempt within this time. */
const HANDOVER_MS = 30_000;

export interface NotifierDeps extends TrackerDeps, Pick<CatalogServices, 'steward'> {
  readonly hostId: HostId;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly send: Send;
}

/** What the sender keeps in memory for a channel. Times are on the monotonic clock. */
interface Sender {
  /** The time before which it leaves the channel alone. */
  waitsUntilMs: number;
  /** When it began to wait, until it has looked at the channel. */
  waitedSinceMs: number | undefined;
  hadMajority: boolean;
  /** The revision of the channel. A change of its settings is tried at once. */
  revision: string;
  attempts: number;
  /** How many of the last attempts in a row the receiver has rejected. */
  rejections: number;
  retryMs: number;
  /** The last delivered message, so that it is not repeated if its removal from the queue could not be stored. */
  deliveredId?: string;
}

/** Queues and delivers the messages of all channels while this member is the steward. Each channel has its own queue in the catalog. */
export class Notifier {
  readonly #deps: NotifierDeps;
  readonly #situation: ReturnType<typeof readSituations>;
  readonly #senders = new Map<string, Sender>();
  readonly #attempts = new Set<Promise<void>>();
  readonly #startedMs: number;

  constructor(deps: NotifierDeps) {
    const { catalog } = deps;
    this.#deps = deps;
    this.#situation = readSituations({ ...deps, incidents: trackIncidents(deps, () => controller.wakeAll()) });
    this.#startedMs = deps.clock.monotonicMs();
    const idIn = (key: string) => key.slice(channelRecords.prefix().length);
    const controller = deps.controllers.define({
      name: 'notifications',
      watches: [watchRecords(catalog, [channelRecords], (key) => [idIn(key)])],
      keys: () => [
        ...catalog.keys(channelRecords.prefix()).map(idIn),
        ...catalog.keys(deliveryRecords.prefix()).map(channelIdIn),
      ],
      stewardKey: () => STEWARD_KEY,
      requires: ['synced', 'resumed'],
      // A receiver that hangs must not delay another. The number of channels is limited.
      concurrency: Number.POSITIVE_INFINITY,
      reconcile: (id, signal) => this.#reconcile(id, signal),
      forget: (id) => this.#senders.delete(id),
    });
  }

  /** Waits until the running attempts are recorded, so that a restart repeats no message. */
  async stop(): Promise<void> {
    await Promise.allSettled(this.#attempts);
  }

  statusOf(channel: Pick<ChannelRecord, 'name' | 'team' | 'createdAt'>): DeliveryStatus {
    const { queue, failure } = this.#recordOf(channel)?.state ?? emptyState;
    return { queued: queue.length, ...(failure && { failure }) };
  }

  #recordOf(channel: Pick<ChannelRecord, 'name' | 'team' | 'createdAt'>): DeliveryRecord | undefined {
    const records = this.#deps.catalog.listReadable(deliveryRecords.prefix(segmentOf(pathOf(channel))));
    return newestOf(records.flatMap(({ value }) => (value.channelCreatedAt === channel.createdAt ? value : [])));
  }

  async #reconcile(id: string, signal: AbortSignal): Promise<Result> {
    const { catalog, clock, steward } = this.#deps;
    const stored = catalog.get(channelRecords.key({ name: id }));
    if (stored === undefined) {
      this.#senders.delete(id);
      const keys = catalog.keys(deliveryRecords.prefix(segmentOf(id)));
      return await steward.change(deliveryRecords.prefix(segmentOf(id)), () => keys.map(deletion));
    }
    const { value: channel, revision } = stored;
    const sender = this.#senderOf(channel, revision);
    if (clock.monotonicMs() < sender.waitsUntilMs) return { requeueAfterMs: sender.waitsUntilMs - clock.monotonicMs() };
    await this.#update(channel, (state) => this.#advance(channel, sender, state));
    sender.waitedSinceMs = undefined;
    if (!signal.aborted && clock.monotonicMs() >= sender.retryMs) {
      const attempt = this.#attempt(channel, sender);
      this.#attempts.add(attempt);
      await attempt.finally(() => this.#attempts.delete(attempt));
    }
    const { queue, alerts } = this.#recordOf(channel)?.state ?? emptyState;
    if (queue.length > 0 && clock.monotonicMs() >= sender.retryMs) return { requeueAfterMs: NEXT_MESSAGE_MS };
    return { requeueAfterMs: alerts.some(({ state }) => state !== 'sent') ? CHECK_MS.active : CHECK_MS.idle };
  }

  #senderOf(channel: ChannelRecord, revision: string): Sender {
    const { clock, view } = this.#deps;
    const id = pathOf(channel);
    const nowMs = clock.monotonicMs();
    const { majority } = view.conditions();
    const hadOtherSender = elapsedMs(clock, channel.createdAt) > nowMs - this.#startedMs;
    const sender: Sender = this.#senders.get(id) ?? {
      waitsUntilMs: Math.max(nowMs + TAKEOVER_MS, hadOtherSender ? this.#startedMs + HANDOVER_MS : 0),
      waitedSinceMs: nowMs,
      hadMajority: majority,
      revision,
      attempts: 0,
      rejections: 0,
      retryMs: 0,
    };
    if (majority && !sender.hadMajority) {
      sender.waitsUntilMs = nowMs + HANDOVER_MS;
      sender.waitedSinceMs ??= nowMs;
    }
    if (revision !== sender.revision) sender.retryMs = 0;
    this.#senders.set(id, Object.assign(sender, { hadMajority: majority, revision }));
    return sender;
  }

  #advance(channel: ChannelRecord, { waitedSinceMs, deliveredId = '' }: Sender, state: DeliveryState): DeliveryState {
    const { clock } = this.#deps;
    const shared = this.#situation();
    const waitedMs = waitedSinceMs === undefined ? 0 : clock.monotonicMs() - waitedSinceMs;
    return advance(dequeue(state, deliveredId), {
      ...shared,
      incidents: shared.incidents.filter(({ at }) => at === undefined || at >= channel.createdAt),
      lastLookMs: shared.nowMs - waitedMs,
      team: channel.team,
    });
  }

  async #attempt(channel: ChannelRecord, sender: Sender): Promise<void> {
    const { clock, events, send } = this.#deps;
    const notification = nextOf(this.#recordOf(channel)?.state ?? emptyState);
    if (notification === undefined) return;
    let failure = await send(channel, notification);
    sender.rejections = failure?.isRejected ? sender.rejections + 1 : 0;
    // A receiver that also rejects the summary rejects everything, so the message keeps waiting.
    if (sender.rejections >= notificationLimits.attempts) failure = await send(channel, summaryOf(notification));
    if (failure === undefined || failure.isPartial) {
      if (failure !== undefined) events.record({ kind: 'notification.failed', message: failure.message });
      Object.assign(sender, { attempts: 0, rejections: 0, deliveredId: notification.id });
      return await this.#update(channel, (state) => dequeue(state, notification.id));
    }
    sender.attempts += 1;
    const pauseMs = Math.max(backoffMs(sender.attempts, RETRY_MS.first, RETRY_MS.max), failure.retryAfterMs ?? 0);
    sender.retryMs = clock.monotonicMs() + pauseMs;
    const detail = toDetail(failure.message, 512);
    await this.#update(channel, (state) => {
      if (state.failure === undefined) events.record({ kind: 'notification.failed', message: failure.message });
      const since = state.failure?.since ?? new Date(clock.nowMs()).toISOString();
      return { ...state, failure: { since, ...detail } };
    });
  }

  /** Stores a change of a channel's state on two members. */
  #update(channel: ChannelRecord, change: (state: DeliveryState) => DeliveryState): Promise<void> {
    const { catalog, steward, view, hostId } = this.#deps;
    const id = pathOf(channel);
    const prefix = deliveryRecords.prefix(segmentOf(id));
    return steward.change(prefix, () => {
      if (catalog.get(channelRecords.key(channel))?.value.createdAt !== channel.createdAt) return [];
      const { state: before = emptyState, majorityWrites = 0, writes = 0 } = this.#recordOf(channel) ?? {};
      const state = change(before);
      if (canonicalJson(state) === canonicalJson(before)) return [];
      const { majority } = view.conditions();
      const key = deliveryRecords.key(id, hostId);
      const value: DeliveryRecord = {
        ...(channel.team && { team: channel.team }),
        channelCreatedAt: channel.createdAt,
        majorityWrites: majorityWrites + Number(majority),
        writes: writes + 1,
        state,
      };
      // The sender of a record that is left may still be writing it, on the other side of a partition.
      const isStale = (other: string) => other !== key && majority && !this.#isDownSender(other);
      return [{ key, value }, ...catalog.keys(prefix).filter(isStale).map(deletion)];
    });
  }

  #isDownSender(key: string): boolean {
    const { view } = this.#deps;
    return view.hostIds().some((id) => key.endsWith(`/${id}`) && !view.liveHostIds().includes(id));
  }
}

const deletion = (key: string): Write => ({ key, value: undefined });
