import type { KeyPrefix, RecordKey } from './record-kind.ts';
import type { CatalogView, Write } from './verdict.ts';

const DELETES_MAX = 1_000;

/** Returns the sorted keys under a prefix, without reading their values if the view allows that. */
export const keysUnder = (view: CatalogView, prefix: KeyPrefix<unknown>): readonly string[] =>
  view.keys?.(prefix) ?? view.list(prefix).map(({ key }) => key);

/** Yields the values under a prefix one at a time. Use it for kinds that are on disk: `list` would load them all at once. */
export function* valuesUnder<T>(view: CatalogView, prefix: KeyPrefix<T>): Generator<T> {
  for (const key of keysUnder(view, prefix)) {
    const value = view.get(key as RecordKey<T>);
    if (value !== undefined) yield value;
  }
}

/** Returns the writes that delete the matching records, up to `DELETES_MAX`. An unreadable record stays. */
export const deleteWhere = <T>(
  view: CatalogView,
  prefix: KeyPrefix<T>,
  matches: (value: T) => boolean,
): readonly Write[] =>
  view
    .listReadable(prefix)
    .filter(({ value }) => matches(value))
    .slice(0, DELETES_MAX)
    .map(({ key }) => ({ key, value: undefined }));
