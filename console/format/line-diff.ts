/** A line that was added or removed. */
interface ChangedLine {
  readonly sign: '−' | '+';
  /** The 1-based line number in the old text (removed) or the new text (added). */
  readonly number: number;
  readonly text: string;
}

/** Returns a minimal line diff of two texts, based on their longest common subsequence. */
export function changedLines(before: string, after: string): readonly ChangedLine[] {
  const [old, now] = [before.split('\n'), after.split('\n')];
  let same = 0;
  while (same < Math.min(old.length, now.length) && old[same] === now[same]) same += 1;
  const [a, b] = [old.slice(same), now.slice(same)];
  while (a.length > 0 && a.at(-1) === b.at(-1)) {
    a.pop();
    b.pop();
  }
  const commonFrom = countCommon(a, b);
  const changed: ChangedLine[] = [];
  for (let [i, j] = [0, 0]; i < a.length || j < b.length;) {
    const [removed, added] = [a[i], b[j]];
    if (removed === added) {
      i += 1;
      j += 1;
    } else if (added === undefined || (removed !== undefined && commonFrom(i + 1, j) >= commonFrom(i, j + 1))) {
      changed.push({ sign: '−', number: same + i + 1, text: removed ?? '' });
      i += 1;
    } else {
      changed.push({ sign: '+', number: same + j + 1, text: added });
      j += 1;
    }
  }
  return changed;
}

/** The table has one cell per pair of lines. Above this many cells, the whole changed region is shown as replaced. */
const PRODUCT_MAX = 4_000_000;

/** Returns a lookup for the length of the longest common subsequence of `a[i..]` and `b[j..]`. */
function countCommon(a: readonly string[], b: readonly string[]): (i: number, j: number) => number {
  if (a.length * b.length > PRODUCT_MAX) return () => 0;
  const width = b.length + 1;
  const counts = new Uint32Array((a.length + 1) * width);
  const at = (i: number, j: number): number => counts[i * width + j] ?? 0;
  for (let i = a.length - 1; i >= 0; i--)
    for (let j = b.length - 1; j >= 0; j--)
      counts[i * width + j] = a[i] === b[j] ? at(i + 1, j + 1) + 1 : Math.max(at(i + 1, j), at(i, j + 1));
  return at;
}
