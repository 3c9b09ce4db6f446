import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';

const ROOT = join(import.meta.dirname, '../..');

/** A test file below `test/` without its extension, and the start of a title in it: `cluster/data/forks: stays confined`. */
export type NamedTest = `${string}/${string}: ${string}`;

/** Returns the path of a test's file in the repository, and the start of its title. */
export function partsOf(test: NamedTest): { readonly file: string; readonly title: string } {
  const end = test.indexOf(': ');
  return { file: `test/${test.slice(0, end)}.test.ts`, title: test.slice(end + 2) };
}

/** Returns the text of a test file, and of the helpers in or below its folder that it imports, which may define its tests. */
function textOf(file: string): string {
  const path = join(ROOT, file);
  if (!existsSync(path)) return '';
  const text = readFileSync(path, 'utf8');
  const helpers = [...text.matchAll(/ from '(\.\/[\w./-]+\.ts)'/g)].map(([, name = '']) => join(dirname(path), name));
  return [text, ...helpers.map((helper) => readFileSync(helper, 'utf8'))].join('\n');
}

/** Tells whether the file has a test with that title. */
export function testExists(test: NamedTest): boolean {
  const { file, title } = partsOf(test);
  const text = textOf(file);
  return ["'", '"', '`'].some((quote) => text.includes(quote + title));
}

/** Tells whether a test runs real agents with real Docker engines. */
export function runsOnRealHosts(test: NamedTest): boolean {
  const { file } = partsOf(test);
  return /^test\/(cluster|apps|vm|try)\//.test(file) || textOf(file).includes('RealCluster.up(');
}
