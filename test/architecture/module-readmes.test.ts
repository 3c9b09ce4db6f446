import { globSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { codeOf, root, sourcesIn } from './import-graph.ts';

const read = (file: string) => readFileSync(join(root, file), 'utf8');

const readmes = ['ARCHITECTURE.md', ...globSync('{agent,protocol}/**/README.md', { cwd: root })];

/** The files and folders that a README may name. */
const paths = ['agent', 'bin', 'console', 'docs', 'examples', 'protocol', 'scripts', 'test'].flatMap((top) => [
  top,
  ...readdirSync(join(root, top), { recursive: true, encoding: 'utf8' }).map((name) => join(top, name)),
]);

/** The code without its comments, which may be as outdated as a README. */
const code = [
  ...['agent', 'protocol', 'test/sim/framework'].flatMap(sourcesIn).map(codeOf),
  ...paths.filter((path) => /^bin\/|^agent\/.*\.(lua|conf|sh|sql|py)$/.test(path)).map(read),
].join('\n');
const words = new Set(code.match(/\w+(?:-\w+)*/g));

/** Checks whether a file or folder exists. A README names its own by the end of their path, and others with their module or area. */
function hasPath(readme: string, name: string): boolean {
  const folder = dirname(readme);
  const end = name.startsWith('../') ? posix.join(folder, name) : name.replace(/\/$/, '');
  const pattern = new RegExp(`(^|/)${end.replaceAll('.', '\\.').replaceAll('*', '[^/]*')}$`);
  const isOwn = /^(core\/.*|[^/]+\.\w+)$/.test(name) && !name.endsWith('.test.ts') && folder !== '.';
  return paths.some((path) => (!isOwn || path.startsWith(`${folder}/`)) && pattern.test(path));
}

/** Checks a text in backticks. Commands, examples and names with a placeholder in capitals are not checked. */
function isKnown(readme: string, name: string): boolean {
  if (!/^(\.\.\/)?[a-zA-Z*][\w*./-]*$/.test(name) || /\b[A-Z]{3,}\b/.test(name)) return true;
  if (/\.(tsx?|lua|proto)$/.test(name)) return hasPath(readme, name);
  // These can also be the keys of records, or files in the data directory.
  if (/\/|\.json$/.test(name)) return hasPath(readme, name) || code.includes(name);
  return name.split('.').every((word) => word === '*' || words.has(word)) || hasPath(readme, name);
}

function unknownNamesIn(readme: string, text = read(readme)): string[] {
  const names = text.replaceAll(/^```[\s\S]*?^```/gm, '').matchAll(/`([^`\n]+)`/g);
  return [...names].map(([, name = '']) => name).filter((name) => !isKnown(readme, name));
}

describe('the READMEs of modules', () => {
  it.each([
    ['`secret-values.ts`, `core/usage.ts`, `apps/core/stacks.ts`, `*-files.ts` and `MeshView.stewardOf`', []],
    ['`shoal secret set --unknown`, `MAIN-NAME.NAME` and `mesh.json`', []],
    ['`gone.ts`, `gone/` and `gone.json`', ['gone.ts', 'gone/', 'gone.json']],
    ['`core/stacks.ts` and `supervisor.ts` of other modules', ['core/stacks.ts', 'supervisor.ts']],
    ['`MeshView.goneOf` and `MISSING_NAME_MS`', ['MeshView.goneOf', 'MISSING_NAME_MS']],
  ])('find in "%s" the unknown names %j', (text, names) => {
    expect(unknownNamesIn('agent/workloads/secrets/README.md', text)).toEqual(names);
  });

  it('name only files and identifiers that exist', () => {
    expect(readmes.length).toBeGreaterThan(50);
    expect(readmes.flatMap((readme) => unknownNamesIn(readme).map((name) => `${readme}: ${name}`))).toEqual([]);
  });
});
