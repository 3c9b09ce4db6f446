/**
 * Returns `next` with the objects of `previous` for the unchanged items, or `previous` itself if nothing changed. Components can
 * then skip rendering by comparing references.
 */
export function reuse<T>(
  previous: readonly T[] | undefined,
  next: readonly T[],
  keyOf: (item: T) => string,
): readonly T[] {
  if (previous === undefined) return next;
  const known = new Map(previous.map((item) => [keyOf(item), item]));
  let isSame = previous.length === next.length;
  const merged = next.map((item, index) => {
    const old = known.get(keyOf(item));
    const kept = old !== undefined && old !== item && JSON.stringify(old) === JSON.stringify(item) ? old : item;
    isSame &&= kept === previous[index];
    return kept;
  });
  return isSame ? previous : merged;
}

/** Returns `previous` if it equals `next`, and `next` otherwise. */
export const reuseOne = <T>(previous: T | undefined, next: T): T =>
  previous !== undefined && JSON.stringify(previous) === JSON.stringify(next) ? previous : next;

/** Applies a delta to a list. Changed items keep their position, new items are appended, and the others keep their identity. */
export function merge<T>(
  before: readonly T[],
  changed: readonly T[],
  removed: ReadonlySet<string>,
  keyOf: (item: T) => string,
): readonly T[] {
  const updates = new Map(changed.map((item) => [keyOf(item), item]));
  const kept = before.flatMap((item) => {
    const key = keyOf(item);
    if (removed.has(key)) return [];
    const now = updates.get(key);
    updates.delete(key);
    return [now ?? item];
  });
  return [...kept, ...updates.values()];
}
