import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect, it } from 'vitest';
import { codeOf, importsOf, moduleOf, root, sourcesIn } from './import-graph.ts';

const LINES_MIN = 30;
/** A reader expects these files in their place, however small they are. */
const STANDARD =
  /\/(index|api|records|resources|commands|routes|problems|extension-points)\.ts$|\/routes\/|^(protocol\/messages|console\/text|agent\/cli\/commands)\//;

const partOf = (file: string) => moduleOf(file) || file.split('/')[0];
const isPure = (file: string) => file.includes('/core/');
const isLoadedOnDemand = (file: string, importer: string) =>
  new RegExp(`import\\(\\s*'[^']*/${basename(file)}'`).test(codeOf(importer));

it(`a file of under ${LINES_MIN} lines has several importers, or a reason to stand alone`, () => {
  const product = ['protocol', 'agent', 'console'].flatMap(sourcesIn);
  const imports = [...product, ...sourcesIn('test'), ...sourcesIn('scripts')].flatMap(importsOf);
  const byTarget = Map.groupBy(imports, ({ target }) => target);
  const foldable = product.flatMap((file) => {
    const [importer, ...others] = new Set(byTarget.get(file)?.map((each) => each.file));
    if (importer === undefined || others.length > 0 || STANDARD.test(file)) return [];
    if (partOf(file) !== partOf(importer) || (isPure(file) && !isPure(importer))) return [];
    const isSmall = readFileSync(join(root, file), 'utf8').trimEnd().split('\n').length < LINES_MIN;
    return isSmall && !isLoadedOnDemand(file, importer) ? `fold ${file} into ${importer}` : [];
  });
  expect(foldable).toEqual([]);
});
