/** Returns the known name that `typed` is most likely a misspelling of, ignoring case, or undefined if none is close. */
export function closestName(typed: string, known: readonly string[]): string | undefined {
  const editsMax = Math.min(typed.length - 1, Math.max(2, typed.length / 4));
  return known
    .filter((name) => Math.abs(name.length - typed.length) <= 3)
    .map((name) => ({ name, edits: editDistance(typed.toLowerCase(), name.toLowerCase()) }))
    .filter(({ edits }) => edits <= editsMax)
    .sort((a, b) => a.edits - b.edits)[0]?.name;
}

/** Returns the Levenshtein distance. */
function editDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (const letter of from) {
    let left = Number.POSITIVE_INFINITY;
    row = row.map((above, index, previous) => {
      left = Math.min(left + 1, above + 1, (previous[index - 1] ?? left) + (letter === to[index - 1] ? 0 : 1));
      return left;
    });
  }
  return row.at(-1) ?? 0;
}
