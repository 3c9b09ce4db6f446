function parse(version: string) {
  const [core = '', ...rest] = version.replace(/\+.*/, '').split('-');
  return { core: core.split('.'), prerelease: rest.length === 0 ? undefined : rest.join('-').split('.') };
}

function compareParts([a, ...restOfA]: readonly string[], [b, ...restOfB]: readonly string[]): number {
  if (a === undefined || b === undefined) return Number(a !== undefined) - Number(b !== undefined);
  const isNumberA = /^\d+$/.test(a);
  const isNumberB = /^\d+$/.test(b);
  const order =
    isNumberA && isNumberB
      ? Number(a) - Number(b)
      : Number(isNumberB) - Number(isNumberA) || Number(a > b) - Number(a < b);
  return order || compareParts(restOfA, restOfB);
}

/** Compares two versions by the precedence in section 11 of Semantic Versioning 2.0.0. */
export function isOlderVersion(version: string, than: string): boolean {
  const a = parse(version);
  const b = parse(than);
  const order = compareParts(a.core, b.core);
  if (order !== 0) return order < 0;
  return a.prerelease !== undefined && (b.prerelease === undefined || compareParts(a.prerelease, b.prerelease) < 0);
}
