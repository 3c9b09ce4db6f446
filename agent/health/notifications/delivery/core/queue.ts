import type {
  DeliveryRecord,
  DeliveryState,
  QueuedNotification,
} from '../../../../../protocol/schemas/health/delivery.ts';
import type { Notification } from '../../core/incidents.ts';

const utf8 = new TextEncoder();

export const sizeBytesOf = (value: unknown): number => utf8.encode(JSON.stringify(value)).length;

/** Shortens a text until it takes at most `maxBytes` in a record. */
export function clip(text: string, maxBytes: number): string {
  if (sizeBytesOf(text) <= maxBytes) return text;
  let kept = text.slice(0, maxBytes - 5);
  while (sizeBytesOf(kept) > maxBytes - 3) kept = kept.slice(0, Math.floor(kept.length * 0.9));
  return `${kept.toWellFormed()}…`;
}

export const emptyState: DeliveryState = { alerts: [], past: [], queue: [], dropped: 0 };

/** Returns the record that counts. After a partition, that is the one of the side that had the majority. */
export const newestOf = (records: readonly DeliveryRecord[]): DeliveryRecord | undefined =>
  records.toSorted((a, b) => b.majorityWrites - a.majorityWrites || b.writes - a.writes)[0];

/** Appends messages. While the state is too large, the team that uses most of the queue loses its oldest message. */
export function enqueue(state: DeliveryState, added: readonly QueuedNotification[], maxBytes: number): DeliveryState {
  const sized = [...state.queue, ...added].map((item) => ({ item, sizeBytes: sizeBytesOf(item) + 1 }));
  const total = (items: typeof sized) => items.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0);
  const roomBytes = maxBytes - sizeBytesOf({ ...state, queue: [] });
  const count = sized.length;
  while (total(sized) > roomBytes) {
    const byTeam = [...Map.groupBy(sized, ({ item }) => item.team).values()];
    const oldest = byTeam.sort((a, b) => total(b) - total(a))[0]?.[0];
    if (oldest === undefined) break;
    sized.splice(sized.indexOf(oldest), 1);
  }
  return { ...state, queue: sized.map(({ item }) => item), dropped: state.dropped + count - sized.length };
}

/** Returns the message to send next. */
export function nextOf({ queue: [first], dropped, failure }: DeliveryState): Notification | undefined {
  if (first === undefined) return undefined;
  const notes = [...first.notification.notes];
  if (failure !== undefined) notes.push(`This message is late, because deliveries have failed since ${failure.since}.`);
  if (dropped > 0)
    notes.push(`Messages that were dropped, because the queue was full: ${dropped}. See: shoal event ls`);
  return { ...first.notification, notes };
}

/** Returns what is sent instead of a message that the receiver keeps rejecting. It has no text from an app. */
export function summaryOf({ id, state, incidents }: Notification): Notification {
  return {
    id,
    state,
    title: `${incidents[0]?.kind}: the receiver rejected the full message`,
    notes: ['For the details, run: shoal notify alerts, or: shoal event ls'],
    incidents: incidents.map((each) => ({
      ...each,
      message: [each.stack, each.app].filter(Boolean).join('/') || (each.hostId ?? 'mesh'),
    })),
  };
}

/** Removes a message that was delivered. */
export function dequeue(state: DeliveryState, id: string): DeliveryState {
  const queue = state.queue.filter(({ notification }) => notification.id !== id);
  if (queue.length === state.queue.length) return state;
  const { failure: _failure, ...rest } = state;
  return { ...rest, queue, dropped: 0 };
}
