import Type from 'typebox';
import { Name, Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';

// The size of a record limits these.
const Text = Type.String();
const Count = Type.Integer({ minimum: 0 });
const EpochMs = Type.Number();

const StoredIncident = Type.Object({
  id: Text,
  kind: Text,
  message: Text,
  at: Type.Optional(Text),
  stack: Type.Optional(Text),
  app: Type.Optional(Text),
  hostId: Type.Optional(Text),
});

/** An incident that a channel has yet to be told about, or whose end it has. */
const TrackedAlert = Type.Object({
  incident: StoredIncident,
  team: Type.Optional(Name),
  /** `pending` has not lasted long enough. `silenced` is `due`, and has been withheld by a silence. `sent` is in the queue or delivered. */
  state: Type.Enum(['pending', 'due', 'silenced', 'sent']),
  sinceMs: EpochMs,
  /** Present while the condition is absent. */
  endedMs: Type.Optional(EpochMs),
  /** The id of the message about lost hosts to which it belongs. */
  outage: Type.Optional(Text),
  /** Present for a host that is down: its name, and `STACK/APP` of what it ran. */
  host: Type.Optional(Type.Object({ name: Text, apps: Type.Array(Text) })),
});
export type TrackedAlert = Type.Static<typeof TrackedAlert>;

const QueuedNotification = Type.Object({
  /** The team whose part of the queue it uses. */
  team: Type.Optional(Name),
  notification: Type.Object({
    id: Text,
    state: Type.Enum(['firing', 'resolved']),
    title: Text,
    incidents: Type.Array(StoredIncident),
    notes: Type.Array(Text),
  }),
});
export type QueuedNotification = Type.Static<typeof QueuedNotification>;

const DeliveryState = Type.Object({
  alerts: Type.Array(TrackedAlert),
  /** Failures that need no further message, and conditions that ended recently, with how often each has. */
  past: Type.Array(Type.Object({ id: Text, atMs: EpochMs, count: Count })),
  /** Since when Shoal has had nothing more to do about the lost hosts that are not reported yet. */
  settledMs: Type.Optional(EpochMs),
  queue: Type.Array(QueuedNotification),
  /** The messages that were dropped since the last delivery. */
  dropped: Count,
  failure: Type.Optional(Type.Object({ since: Timestamp, detail: Text, codedDetail })),
});
export type DeliveryState = Type.Static<typeof DeliveryState>;

/** The state of one channel, as one sender last wrote it. */
export const DeliveryRecord = Type.Object({
  team: Type.Optional(Name),
  /** Tells the channel from an earlier one with its name. */
  channelCreatedAt: Timestamp,
  /** The number of writes that were made with a majority, and of all writes. The record with the highest numbers counts. */
  majorityWrites: Count,
  writes: Count,
  state: DeliveryState,
});
export type DeliveryRecord = Type.Static<typeof DeliveryRecord>;

/** How the deliveries to a channel are going. */
export const DeliveryStatus = Type.Object({
  queued: Type.Integer({ description: 'The messages that are waiting to be delivered.' }),
  failure: DeliveryState.properties.failure,
});
export type DeliveryStatus = Type.Static<typeof DeliveryStatus>;
