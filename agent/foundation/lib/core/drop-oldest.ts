/** Deletes the entries that were inserted first, until at most `sizeMax` are left. */
export function dropOldest<Key>(entries: Set<Key> | Map<Key, unknown>, sizeMax: number): void {
  for (const key of entries.keys()) {
    if (entries.size <= sizeMax) return;
    entries.delete(key);
  }
}
