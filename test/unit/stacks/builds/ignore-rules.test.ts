import { createRequire } from 'node:module';
import type { Ignore } from '@balena/dockerignore';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { IgnoreRules } from '../../../../protocol/build-context/ignore-rules.ts';

const reference: () => Ignore = createRequire(import.meta.url)('@balena/dockerignore');
const at = (text: string, path: string) =>
  path.split('/').reduce((rules, name) => rules.enter(name), IgnoreRules.parse(text));

describe('.dockerignore', () => {
  it.each([
    ['\ufeff.env\r\n', '.env', true],
    ['#a', '#a', false],
    ['/a/', 'a/b', true],
    ['./a', 'b/a', false],
    ['A', 'a', false],
    ['**.log', 'a/b.log', true],
    ['app/(admin)/c++', 'app/(admin)/c++', true],
    ['\\[id\\]', '[id]', true],
    ['*', 'constructor', true],
    [`${'*a'.repeat(30)}b`, 'a'.repeat(200), false],
  ])('%j on %s', (text, path, isIgnored) => {
    expect(at(text, path).isIgnored).toBe(isIgnored);
  });

  it("agrees with a port of Docker's matcher", async () => {
    const pathOf = (...names: string[]) =>
      fc.array(fc.constantFrom(...names), { minLength: 1, maxLength: 3 }).map((all) => all.join('/'));
    const line = fc
      .tuple(fc.constantFrom('', '!'), pathOf('a', 'b', '*', '**', 'a*', '?', '[a-b]b'))
      .map((parts) => parts.join(''));
    const property = fc.property(fc.array(line, { maxLength: 4 }), pathOf('a', 'b', 'ab', 'c'), (lines, path) => {
      expect(at(lines.join('\n'), path).isIgnored).toBe(reference().add(lines).ignores(path));
    });
    await fc.assert(property, { numRuns: 3_000, seed: 1 });
  });

  it('enters an ignored directory only if an exception can match in it', () => {
    expect(['a', 'b'].map((path) => at('*\n!a/keep', path).hasExceptionsBelow)).toEqual([true, false]);
  });

  it('refuses invalid and oversized patterns', () => {
    expect(() => IgnoreRules.parse('[a')).toThrow('"[a"');
    expect(() => IgnoreRules.parse('a\n'.repeat(20_000))).toThrow('more than');
  });
});
