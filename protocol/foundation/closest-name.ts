/** Returns the known name that `typed` is most likely a misspelling of, ignoring case, or undefined if none is close. */
export function closestName(typed: string, known: readonly string[]): string | undefined {
  const editsMax = Math.min(typed.length - 1, Math.max(2, typed.length / 4));
  return known
    .filter((name) => Math.abs(name.length - typed.length) <= 3)
    .map((name) => ({ name, edits: editDistance(typed.toLowerCase(), name.toLowerCase()) }))
    .filter(({ edits }) => edits <= editsMax)
    .sort((a, b) => a.edits - b.edits)[0]?.name;
}

/** Returns the optimal string alignment distance: like Levenshtein's, but swapping two adjacent letters is one edit. */
function editDistance(from: string, to: string): number {
  const rows = [Array.from({ length: to.length + 1 }, (_, index) => index)];
  const at = (i: number, j: number): number => rows[i]?.[j] ?? Number.POSITIVE_INFINITY;
  for (let i = 1; i <= from.length; i++) {
    const row = [i];
    rows.push(row);
    for (let j = 1; j <= to.length; j++) {
      const replaced = at(i - 1, j - 1) + (from[i - 1] === to[j - 1] ? 0 : 1);
      const isSwap = from[i - 1] === to[j - 2] && from[i - 2] === to[j - 1];
      row.push(Math.min(at(i - 1, j) + 1, at(i, j - 1) + 1, replaced, isSwap ? at(i - 2, j - 2) + 1 : replaced));
    }
  }
  return at(from.length, to.length);
}
