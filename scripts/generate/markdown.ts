import { posix } from 'node:path';
import { type NamedTest, partsOf } from '../../test/evidence/named-test.ts';

/** Returns the anchor that GitHub generates for a heading. */
export const anchorOf = (heading: string): string =>
  heading
    .toLowerCase()
    .replaceAll(/[^\w -]/g, '')
    .replaceAll(' ', '-');

/** Returns a link from a page to a file, both by their paths in the repository. */
export const linkTo = (page: string, text: string, file: string): string =>
  `[${text}](${posix.relative(posix.dirname(page), file)})`;

/** Returns a link from a page to the file of a test, such as `[forks](../test/cluster/data/forks.test.ts)`. */
export function linkToTest(page: string, test: NamedTest): string {
  const { file } = partsOf(test);
  return linkTo(page, posix.basename(file, '.test.ts'), file);
}

/** Replaces the lines after each `<!-- generated: NAME -->` of a page, up to the next empty one. Throws if the page lacks a name. */
export function withBlocks(page: string, text: string, blocks: Readonly<Record<string, string>>): string {
  return Object.entries(blocks).reduce((before, [name, block]) => {
    const place = new RegExp(`(?<=<!-- generated: ${name} -->\\n)(?:.+\\n)*`);
    if (!place.test(before)) throw new Error(`${page} has no place for "${name}"`);
    return before.replace(place, () => `${block.trimEnd()}\n`);
  }, text);
}
