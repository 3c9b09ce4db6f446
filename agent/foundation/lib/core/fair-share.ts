/** Returns at most `max` items, taking one of each owner in turn, so that no owner can crowd out the others. */
export function fairShare<T>(items: readonly T[], ownerOf: (item: T) => string | undefined, max: number): T[] {
  return [...Map.groupBy(items, ownerOf).values()]
    .flatMap((own) => own.map((item, rank) => ({ item, rank })))
    .sort((a, b) => a.rank - b.rank)
    .slice(0, max)
    .map(({ item }) => item);
}
