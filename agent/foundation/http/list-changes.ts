import { randomBytes } from 'node:crypto';
import type { CatalogApi } from '../catalog/api.ts';
import type { Topic } from '../catalog/core/topics.ts';

/** The largest delta that is sent. Above this size, reloading the list is just as cheap. */
const CHANGES_MAX = 500;
/** How many removed ids are remembered. */
const REMOVED_MAX = 1_000;
/** The tracked state is dropped after this long without a request. */
const IDLE_MS = 60_000;

/** The changes to a list since an earlier response from this member. */
export interface ListSince<T> {
  readonly items: readonly T[];
  readonly revision: string;
  readonly removed: readonly string[];
  /** True if too much has changed or the revision is unknown. No changes are included, and the client must reload the list. */
  readonly stale: boolean;
}

interface Known<T> {
  readonly item: T;
  readonly text: string;
  readonly changedAt: number;
}

interface ListOptions<T> {
  readonly platform: Pick<CatalogApi, 'watch'>;
  readonly topics: readonly Topic[];
  readonly items: () => readonly T[];
  readonly idOf: (item: T) => string;
}

/**
 * Tracks the revisions of a list while clients poll it. The list is compared once per change notification, however many clients
 * there are. A request that arrives after a notification always sees that change.
 */
export class ListChanges<T> {
  readonly #options: ListOptions<T>;
  readonly #known = new Map<string, Known<T>>();
  /** The removed items, oldest first. */
  readonly #removed = new Map<string, Omit<Known<T>, 'text'>>();
  #epoch = '';
  #revision = 0;
  /** Removals up to this revision have been forgotten. */
  #floor = 0;
  /** A change of access can show or hide unchanged items, so a filtered list from before this revision is stale. */
  #accessChangedAt = 0;
  #isDirty = true;
  #unwatch: (() => void) | undefined;
  #idle: NodeJS.Timeout | undefined;

  constructor(options: ListOptions<T>) {
    this.#options = options;
  }

  /** Returns the changes since the `revision` of an earlier response. Any other revision gives a stale result. */
  since(revision: string, filter?: (item: T) => boolean): ListSince<T> {
    const isVisible = filter ?? (() => true);
    this.#begin();
    if (this.#isDirty) this.#compare();
    const current = { revision: `${this.#epoch}.${this.#revision}`, stale: false };
    const [epoch, number] = revision.split('.');
    const at = Number(number);
    if (
      epoch !== this.#epoch ||
      at < this.#floor ||
      at > this.#revision ||
      (filter !== undefined && at < this.#accessChangedAt)
    )
      return { ...current, items: [], removed: [], stale: true };
    const items = [...this.#known.values()]
      .filter(({ changedAt }) => changedAt > at)
      .map(({ item }) => item)
      .filter(isVisible);
    const removed = [...this.#removed]
      .filter(([, { item, changedAt }]) => changedAt > at && isVisible(item))
      .map(([id]) => id);
    if (items.length + removed.length > CHANGES_MAX) return { ...current, items: [], removed: [], stale: true };
    return { ...current, items, removed };
  }

  /** Drops the tracked state. The next request starts a new epoch. */
  stop(): void {
    clearTimeout(this.#idle);
    this.#unwatch?.();
    this.#unwatch = undefined;
    this.#known.clear();
    this.#removed.clear();
  }

  #begin(): void {
    clearTimeout(this.#idle);
    this.#idle = setTimeout(() => this.stop(), IDLE_MS).unref();
    if (this.#unwatch !== undefined) return;
    this.#epoch = randomBytes(8).toString('hex');
    this.#isDirty = true;
    [this.#revision, this.#floor, this.#accessChangedAt] = [0, 0, 0];
    this.#unwatch = this.#options.platform.watch((topics) => {
      if (topics.has('members')) this.#accessChangedAt = ++this.#revision;
      this.#isDirty ||= this.#options.topics.some((topic) => topics.has(topic));
    });
  }

  #compare(): void {
    this.#isDirty = false;
    const next = this.#revision + 1;
    const seen = new Set<string>();
    for (const item of this.#options.items()) {
      const id = this.#options.idOf(item);
      const text = JSON.stringify(item);
      seen.add(id);
      if (this.#known.get(id)?.text === text) continue;
      this.#known.set(id, { item, text, changedAt: next });
      this.#removed.delete(id);
      this.#revision = next;
    }
    for (const [id, { item }] of this.#known) {
      if (seen.has(id)) continue;
      this.#known.delete(id);
      this.#removed.set(id, { item, changedAt: next });
      this.#revision = next;
    }
    for (const [id, { changedAt }] of this.#removed) {
      if (this.#removed.size <= REMOVED_MAX) break;
      this.#removed.delete(id);
      this.#floor = changedAt;
    }
  }
}
