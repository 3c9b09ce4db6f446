import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSync, Visitor } from 'vite';
import { expect, it } from 'vitest';
import { root, sourcesIn } from './import-graph.ts';

/** What shell, SQL and Python have, and help texts, YAML and configuration files do not. */
const SIGNS_OF_A_PROGRAM = [
  /^\s*(set -\w|export \w+=|exec |fi$|done$|esac$)|; (then|do)$|\$\(|<<'?[A-Z]|\s(\|\||&&)\s/m,
  /\b(SELECT|PERFORM|INSERT INTO|DELETE FROM|(CREATE|ALTER|DROP) [A-Z]+)\b/,
  /^(import \w|from \S+ import |def \w+\()/m,
];
/** Only a file with such a line can have a template literal that goes on in the next line. */
const ODD_BACKTICKS = /^[^`\n]*`([^`\n]*`[^`\n]*`)*[^`\n]*$/m;

/** Returns the first line of each template literal that has several lines and looks like a program. */
function programsIn(code: string): string[] {
  if (!ODD_BACKTICKS.test(code.replaceAll('\\`', ''))) return [];
  const found: string[] = [];
  new Visitor({
    TemplateLiteral({ quasis }) {
      const text = quasis
        .map(({ value }) => value.raw)
        .join('VALUE')
        .trim();
      if (text.includes('\n') && SIGNS_OF_A_PROGRAM.some((sign) => sign.test(text)))
        found.push(text.replace(/\n.*/s, ''));
    },
  }).visit(parseSync('code.ts', code).program);
  return found;
}

it.each([
  ['cd /data\n[ -e dump ] || exit 1', 1],
  ['\nSELECT name\nFROM pg_settings', 1],
  ['import os\nprint(os.getpid())', 1],
  ['test -e ready && exec "$@"', 0],
  ['Examples:\n  shoal deploy shop/web --image nginx', 0],
])('the string %j has %i findings', (text, count) => {
  expect(programsIn(`const text = \`${text}\`;`)).toHaveLength(count);
});

it('no program of several lines is a string. Put it in a `programs` folder, as CONTRIBUTING.md describes', () => {
  const files = ['protocol', 'agent'].flatMap(sourcesIn);
  const found = files.flatMap((file) =>
    programsIn(readFileSync(join(root, file), 'utf8')).map((line) => `${file}: ${line}`),
  );
  expect(found).toEqual([]);
});
