import { effect, signal } from '@preact/signals';
import type { ApiEvent } from '../../protocol/api-client.ts';
import { readClock } from './clock.ts';
import { followStream } from './follow-stream.ts';
import { token } from './session.ts';
import { whileActive } from './while-active.ts';

export type Topic =
  'hosts' | 'containers' | 'apps' | 'operations' | 'events' | 'members' | 'images' | 'builds' | 'volumes';

type Changes = ApiEvent<'watchChanges'>['data'];

/** The member that serves this page, and its view of the mesh. */
type ServedBy = Omit<Changes, 'topics'>;

/** The state of the change stream. While it is reconnecting, the data may be out of date since `sinceMs`. */
export type Liveness =
  | { readonly state: 'connecting' }
  | { readonly state: 'live' }
  | { readonly state: 'reconnecting'; readonly sinceMs: number };

export const liveness = signal<Liveness>({ state: 'connecting' });
export const servedBy = signal<ServedBy | undefined>(undefined);

type Listener = (topics: ReadonlySet<string>) => void;
const listeners = new Set<Listener>();

/** Calls the listener with the topics of each change notification. Returns a function that unsubscribes. */
export function onChange(listener: Listener): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

/** Follows the change stream while a user is signed in and the tab is active. */
export function followChanges(): () => void {
  return effect(() => {
    if (token.value === undefined) return;
    return whileActive((abortSignal) => {
      liveness.value = { state: 'connecting' };
      void followStream('watchChanges', abortSignal, {
        onEvent: ({ event, data }) => event === 'changes' && publish(data),
        onDisconnect: markReconnecting,
      });
    });
  });
}

function markReconnecting(): void {
  const before = liveness.peek();
  if (before.state !== 'reconnecting') liveness.value = { state: 'reconnecting', sinceMs: readClock() };
}

function publish({ topics, ...served }: Changes): void {
  const known = servedBy.peek();
  if (known === undefined || JSON.stringify(known) !== JSON.stringify(served)) servedBy.value = served;
  liveness.value = liveness.peek().state === 'live' ? liveness.peek() : { state: 'live' };
  const changed = new Set(topics);
  for (const listener of [...listeners]) listener(changed);
}
