/**
 * Chooses the items to delete in order to free `excess`: always the oldest item of the owner who has the most. One owner's new
 * items therefore never displace those of an owner who has less.
 */
export function fairEvictions<T>(
  oldestFirst: readonly T[],
  excess: number,
  ownerOf: (item: T) => string | undefined,
  sizeOf: (item: T) => number,
): T[] {
  if (excess <= 0) return [];
  const owners = [...Map.groupBy(oldestFirst, ownerOf).values()].map((items) => ({
    items,
    size: items.reduce((sum, item) => sum + sizeOf(item), 0),
  }));
  const evicted: T[] = [];
  for (let freed = 0; freed < excess;) {
    const [largest] = owners.sort((a, b) => b.size - a.size);
    const item = largest?.items.shift();
    if (largest === undefined || item === undefined) break;
    largest.size -= sizeOf(item);
    freed += sizeOf(item);
    evicted.push(item);
  }
  return evicted;
}
