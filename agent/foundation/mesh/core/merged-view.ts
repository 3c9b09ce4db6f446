import type { HostId } from '../../../../protocol/ids.ts';
import { dropOldest } from '../../lib/core/drop-oldest.ts';
import { MEMBER_PREFIX } from './records/keys.ts';

/**
 * The kinds of entries in a worker's view, which start their keys.
 *
 * - `catalog`: a catalog record, stamped with its HLC
 * - `host`: a host record, stamped with its version
 * - `status`: a host's liveness. A better status has a higher stamp
 * - `peer`: the addresses of a member to dial
 */
export type EntryKind = 'catalog' | 'host' | 'status' | 'peer';

/** One item of a worker's view. `value` is JSON. Of two entries with one key, the higher stamp wins. */
export interface ViewEntry {
  readonly key: string;
  readonly stamp: string;
  readonly value: string;
}

/** What has changed in an uplink's view. A removal has the stamp of the uplink's own record or tombstone. */
export interface ViewDifference {
  readonly changed: readonly ViewEntry[];
  readonly removed: readonly Omit<ViewEntry, 'value'>[];
}

const FLOORS_MAX = 4_096;

export const entryKey = (kind: EntryKind, id: string): string => `${kind}/${id}`;
export const parseEntryKey = (key: string) => ({ kind: key.split('/', 1)[0], id: key.slice(key.indexOf('/') + 1) });
const isVersioned = (key: string): boolean => key.startsWith('catalog/') || key.startsWith('host/');

/**
 * Merges the views that a worker gets from its uplinks, any of which may be behind. A record never goes back to an older version,
 * and an uplink that has never seen a record cannot remove it. All methods return the keys that have changed.
 */
export class MergedView {
  readonly held = new Map<string, ViewEntry>();
  readonly #views = new Map<HostId, Map<string, ViewEntry>>();
  /** The held keys that an uplink has removed from its view. */
  readonly #withdrawn = new Set<string>();
  /** The stamps of recent deletions. */
  readonly #floors = new Map<string, string>();

  apply(uplink: HostId, { changed, removed }: ViewDifference): string[] {
    const view = this.#views.get(uplink) ?? new Map<string, ViewEntry>();
    this.#views.set(uplink, view);
    const deleted = removed.flatMap(({ key, stamp }) => {
      view.delete(key);
      const held = this.held.get(key);
      if (held === undefined) return [];
      this.#withdrawn.add(key);
      if (!isVersioned(key) || stamp <= held.stamp) return this.#choose(key);
      this.#floors.set(key, stamp);
      dropOldest(this.#floors, FLOORS_MAX);
      return this.#erase([key]);
    });
    const updated = changed.flatMap((entry) => {
      view.set(entry.key, entry);
      this.#withdrawn.delete(entry.key);
      return this.#choose(entry.key, entry);
    });
    return [...deleted, ...updated, ...this.#eraseWithdrawn()];
  }

  /** Forgets an uplink. What only it has sent stays until `prune`. */
  end(uplink: HostId): string[] {
    const keys = [...(this.#views.get(uplink)?.keys() ?? [])];
    this.#views.delete(uplink);
    return [...keys.flatMap((key) => this.#choose(key)), ...this.#eraseWithdrawn()];
  }

  /** Removes all that no uplink has in its view. Call it once an uplink is known to be up to date. */
  prune(): string[] {
    return this.#erase([...this.held.keys()].filter((key) => this.#best(key) === undefined));
  }

  /** Waits while the uplinks lack a held version, because that record may be the reason for the others. */
  #eraseWithdrawn(): string[] {
    const unused = [...this.#withdrawn].filter((key) => this.#best(key) === undefined);
    const isUnknown = ({ key, stamp }: ViewEntry) =>
      key.startsWith('catalog/') &&
      !key.startsWith(entryKey('catalog', MEMBER_PREFIX)) &&
      !this.#withdrawn.has(key) &&
      (this.#best(key)?.stamp ?? '') < stamp;
    return unused.length === 0 || this.held.values().some(isUnknown) ? [] : this.#erase(unused);
  }

  #erase(keys: string[]): string[] {
    for (const key of keys) {
      this.held.delete(key);
      this.#withdrawn.delete(key);
    }
    return keys;
  }

  /** Two uplinks may redact one version differently. The `latest` to arrive then wins. */
  #choose(key: string, latest?: ViewEntry): string[] {
    const best = this.#best(key, latest);
    const held = this.held.get(key);
    if (best === undefined || (best.stamp === held?.stamp && best.value === held.value)) return [];
    if (isVersioned(key) && best.stamp < (held?.stamp ?? this.#floors.get(key) ?? '')) return [];
    this.held.set(key, best);
    return [key];
  }

  #best(key: string, preferred?: ViewEntry): ViewEntry | undefined {
    let best = preferred;
    for (const view of this.#views.values()) {
      const entry = view.get(key);
      if (entry !== undefined && (best === undefined || entry.stamp > best.stamp)) best = entry;
    }
    return best;
  }
}
