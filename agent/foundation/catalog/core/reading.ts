// A record has a value, is absent, or is unreadable. Nothing may be deleted, created in its place or allowed because it is unreadable.
//
// So `get` and `list` throw where they meet an unreadable record, and a write never replaces one. The command that depends on the
// record is then refused, and its controller waits. Code that can safely go on without it says so, with `listReadable`, a function
// here, or the `standIn` of a kind.

import { ShoalError } from '../../../../protocol/errors.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { KeyPrefix, RecordKey } from './record-kind.ts';
import { keysUnder } from './values-under.ts';
import type { CatalogView } from './verdict.ts';

/** A record that exists, but whose value is damaged or does not match the schema of its kind. */
export interface Unreadable {
  readonly state: 'unreadable';
  readonly key: string;
  readonly cause: Message;
}

/** The three results of reading a record. */
export type Reading<T> = { readonly state: 'present'; readonly value: T } | { readonly state: 'absent' } | Unreadable;

/** What a worker gets instead of the value of an unreadable record, which members cannot redact. */
export const UNREADABLE_MARK = '{"$unreadable":true}';

/** Work has met a record that it depends on, and cannot read. */
export class UnreadableRecordError extends ShoalError {
  readonly record: Unreadable;

  constructor(record: Unreadable) {
    super('record-unreadable', msg('catalog.record-unreadable', { key: record.key, cause: record.cause }));
    this.record = record;
  }
}

/** Checks whether a caught error is about an unreadable record, on this host or another one. */
export const isUnreadableError = (error: unknown): boolean =>
  error instanceof ShoalError && error.code === 'record-unreadable';

/** Returns the result of `read`, or `otherwise` if it meets an unreadable record. Choose a fallback that waits or denies. */
export function ifReadable<T, F>(read: () => T, otherwise: F): T | F {
  try {
    return read();
  } catch (error) {
    if (isUnreadableError(error)) return otherwise;
    throw error;
  }
}

/** Maps like `flatMap`, and leaves out each item for which `map` meets an unreadable record. */
export const mapReadable = <T, R>(items: Iterable<T>, map: (item: T) => R | readonly R[]): R[] =>
  [...items].flatMap((item) => ifReadable<R | readonly R[], readonly R[]>(() => map(item), []));

/** Returns the keys of the unreadable records under a prefix. */
export const unreadableUnder = (view: CatalogView, prefix: KeyPrefix<unknown>): string[] =>
  keysUnder(view, prefix).filter((key) => ifReadable(() => view.get(key as RecordKey<unknown>), null) === null);

/** Call it before you conclude from a lenient list that something is unused or free. @throws UnreadableRecordError */
export function requireReadable(view: CatalogView, ...kinds: readonly { prefix(): KeyPrefix<unknown> }[]): void {
  for (const kind of kinds) view.list(kind.prefix());
}

/** Returns a view that leaves out unreadable records. Use it only to show or estimate, or make up for each key that `onSkipped` reports. */
export function skippingView(view: CatalogView, onSkipped = (_key: string): void => {}): CatalogView {
  function get<T>(key: RecordKey<T>): T | undefined {
    const value = ifReadable(() => view.get(key), null);
    if (value === null) onSkipped(key);
    return value ?? undefined;
  }
  function list<T>(prefix: KeyPrefix<T>) {
    const all = ifReadable(() => view.list(prefix), undefined);
    if (all === undefined) for (const key of unreadableUnder(view, prefix)) onSkipped(key);
    return all ?? view.listReadable(prefix);
  }
  return { ...view, get, list };
}

/** Reads one stack, or else each stack that has a record of a kind. Only the list of all leaves out a stack whose records are unreadable. */
export function readStacks<T>(
  view: CatalogView,
  kind: { prefix(): KeyPrefix<unknown> },
  stack: string | undefined,
  read: (stack: string) => readonly T[],
): T[] {
  if (stack !== undefined) return [...read(stack)];
  return mapReadable(new Set(keysUnder(view, kind.prefix()).map((key) => key.split('/')[1] ?? '')), read);
}
