import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { guarantees } from '../../test/evidence/guarantees.ts';
import { partsOf } from '../../test/evidence/named-test.ts';
import type { Generated } from '../generate.ts';
import { linkTo, linkToTest, withBlocks } from './markdown.ts';

const CONCEPTS = 'docs/start/concepts.md';
const TESTING = 'docs/testing.md';

/** Generates the list of guarantees with their tests, and the table of the faults that show that these tests can fail. */
export async function guaranteePages(root: string): Promise<readonly Generated[]> {
  const read = (path: string) => readFileSync(join(root, path), 'utf8');
  const list = Object.values(guarantees).map(({ text, check }) => `- ${text} Test: ${linkToTest(CONCEPTS, check)}.`);
  const rows = Object.entries(guarantees).map(([name, { text, check }]) => {
    const patch = `test/planted/faults/guarantee-${name}.patch`;
    const [, mistake] = /^Mistake: (.+)/.exec(read(patch)) ?? [];
    const [sentence] = text.replaceAll(/\[([^\]]+)\]\([^)]+\)/g, '$1').split(/(?<=\.) /);
    const test = `${linkToTest(TESTING, check)}: “${partsOf(check).title}…”`;
    return `| ${sentence} | ${test} | ${mistake} (${linkTo(TESTING, 'patch', patch)}) |`;
  });
  const table = ['| Guarantee | Its test | The fault that makes it fail |', '|---|---|---|', ...rows];
  return [
    { path: CONCEPTS, text: withBlocks(CONCEPTS, read(CONCEPTS), { guarantees: list.join('\n') }) },
    { path: TESTING, text: withBlocks(TESTING, read(TESTING), { guarantees: table.join('\n') }) },
  ];
}
