import type { HostId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import { type ChannelRecord, notificationLimits } from '../../protocol/schemas/notification.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { Clock } from '../lib/clock.ts';
import { type Incident, payloadOf } from './core/incidents.ts';
import { findIncidents, type IncidentSources } from './find-incidents.ts';
import type { PostWebhook } from './post-webhook.ts';
import { channelRecords, notifiedRecords, STEWARD_KEY } from './records.ts';

/** A condition must last this long to be reported. */
const GRACE_MS = 30_000;
/** A condition must be absent this long to end, so that a crash loop is one incident. */
const RECOVERY_MS = 120_000;
const FIRST_RETRY_MS = 10_000;

export const urlPurpose = (channel: string): string => `notification channel ${channel}`;

export interface NotifierDeps extends IncidentSources, Pick<CatalogServices, 'steward' | 'cipher' | 'isReady'> {
  readonly hostId: HostId;
  readonly clock: Clock;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly postWebhook: PostWebhook;
}

/** Sends new incidents while this member is the steward, and records them so that a successor does not repeat them. */
export class Notifier {
  readonly #deps: NotifierDeps;
  readonly #seen = new Map<string, { firstMs: number; lastMs: number }>();
  readonly #retries = new Map<string, { attempts: number; dueMs: number }>();
  #stewardSinceMs: number | undefined;

  constructor(deps: NotifierDeps) {
    this.#deps = deps;
  }

  async send({ name, format, encryptedUrl }: ChannelRecord, incidents: readonly Incident[]): ReturnType<PostWebhook> {
    const { cipher, postWebhook } = this.#deps;
    return await postWebhook(cipher.decrypt(encryptedUrl, urlPurpose(name)), payloadOf(format, incidents));
  }

  async step(): Promise<void> {
    const { catalog, view, hostId, clock, isReady } = this.#deps;
    const channels = catalog.list(channelRecords.prefix()).map(({ value }) => value);
    for (const name of this.#retries.keys())
      if (!channels.some((channel) => channel.name === name)) this.#retries.delete(name);
    if (channels.length === 0 || view.stewardOf(STEWARD_KEY) !== hostId || !isReady()) {
      this.#seen.clear();
      this.#stewardSinceMs = undefined;
      return;
    }
    const nowMs = clock.monotonicMs();
    this.#stewardSinceMs ??= nowMs;
    const due: Incident[] = [];
    for (const incident of findIncidents(this.#deps, clock.nowMs())) {
      const firstMs = this.#seen.get(incident.id)?.firstMs ?? nowMs;
      this.#seen.set(incident.id, { firstMs, lastMs: nowMs });
      if (incident.at !== undefined || nowMs - firstMs >= GRACE_MS) due.push(incident);
    }
    for (const [id, { lastMs }] of this.#seen) if (nowMs - lastMs > RECOVERY_MS) this.#seen.delete(id);
    const canEnd = nowMs - this.#stewardSinceMs > RECOVERY_MS;
    await Promise.all(channels.map((channel) => this.#update(channel, due, canEnd)));
  }

  async #update(channel: ChannelRecord, due: readonly Incident[], canEnd: boolean): Promise<void> {
    const { catalog, steward } = this.#deps;
    const key = notifiedRecords.key(channel.name);
    const before = catalog.get(key)?.value.ids ?? [];
    const kept = before.filter((id) => !canEnd || this.#seen.has(id));
    const batch = due
      .filter(({ id, at }) => !kept.includes(id) && (at === undefined || at >= channel.createdAt))
      .slice(0, Math.min(notificationLimits.perRequest, notificationLimits.incidents - kept.length));
    const isDone = batch.length > 0 && (await this.#attempt(channel, batch));
    if (!isDone && kept.length === before.length) return;
    const ids = isDone ? [...kept, ...batch.map(({ id }) => id)] : kept;
    await steward.change(STEWARD_KEY, () =>
      catalog.get(channelRecords.key(channel.name)) === undefined ? [] : [{ key, value: { ids } }],
    );
  }

  /** Returns true if the batch was delivered, or its last attempt failed. */
  async #attempt(channel: ChannelRecord, batch: readonly Incident[]): Promise<boolean> {
    const { clock, events } = this.#deps;
    const { name } = channel;
    const { attempts = 0, dueMs = 0 } = this.#retries.get(name) ?? {};
    if (clock.monotonicMs() < dueMs) return false;
    const reason = await this.send(channel, batch);
    if (reason !== undefined && attempts + 1 < notificationLimits.attempts) {
      this.#retries.set(name, { attempts: attempts + 1, dueMs: clock.monotonicMs() + FIRST_RETRY_MS * 2 ** attempts });
      return false;
    }
    this.#retries.delete(name);
    if (reason !== undefined)
      events.record({ kind: 'notification.failed', message: msg('notifications.failed', { name, reason }) });
    return true;
  }
}
