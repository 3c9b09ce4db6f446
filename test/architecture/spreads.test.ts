import { expect, it } from 'vitest';
import { codeOf, sourcesIn } from './import-graph.ts';

/** Finds the spreads of a plain object or array literal. They do nothing but keep the formatter from breaking a line. */
function literalSpreadsIn(code: string): string[] {
  return [...code.matchAll(/\.\.\.[{[]/g)].flatMap(({ 0: opening, index }) => {
    let end = index + opening.length;
    for (let depth = 1; depth > 0 && end < code.length; end++) {
      if ('{['.includes(code.charAt(end))) depth++;
      if ('}]'.includes(code.charAt(end))) depth--;
    }
    return /^\s*[,)\]}]/.test(code.slice(end)) ? [code.slice(index, end)] : [];
  });
}

it.each([
  ['{ a, b: { c } }, d', 1],
  ['[a, b[0]]\n]', 1],
  ['[a, b].map(f),', 0],
  ['[request]: Args)', 0],
])('a spread of %j has %i findings', (rest, count) => {
  expect(literalSpreadsIn(`...${rest}`)).toHaveLength(count);
});

it('no code spreads a literal', () => {
  const files = ['protocol', 'agent', 'console', 'scripts', 'test'].flatMap(sourcesIn);
  expect(files.flatMap((file) => literalSpreadsIn(codeOf(file)).map((spread) => `${file}: ${spread}`))).toEqual([]);
});
