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
  let known: ReadonlyMap<string, T> | undefined;
  let isSame = previous.length === next.length;
  const merged = next.map((item, index) => {
    const inPlace = previous[index];
    if (inPlace === item) return item;
    // Most updates move nothing, so a long list is indexed only if needed.
    const isMoved = inPlace === undefined || keyOf(inPlace) !== keyOf(item);
    if (isMoved) known ??= new Map(previous.map((one) => [keyOf(one), one]));
    const old = isMoved ? known?.get(keyOf(item)) : inPlace;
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
  const kept: T[] = [];
  for (const item of before) {
    const key = keyOf(item);
    if (removed.has(key)) continue;
    kept.push(updates.get(key) ?? item);
    updates.delete(key);
  }
  return [...kept, ...updates.values()];
}
