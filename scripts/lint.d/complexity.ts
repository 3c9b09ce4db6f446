// Fails if a function in agent/ or protocol/ has a cognitive complexity above 20, unless complex-functions.ts lists it.
// The limit is in biome.json. The rule is off there, because Biome has no list of exceptions by function.

import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSync, Visitor } from 'vite';
import { COMPLEX_FUNCTIONS } from './complex-functions.ts';

const root = join(import.meta.dirname, '../..');

interface Location {
  readonly path: string;
  readonly start: { readonly line: number };
}

function findComplexFunctions(): Location[] {
  const flags = ['--only=complexity/noExcessiveCognitiveComplexity', '--max-diagnostics=none', '--reporter=json'];
  const biome = join(root, 'node_modules/.bin/biome');
  const { stdout, stderr } = spawnSync(biome, ['lint', ...flags, 'agent', 'protocol'], { cwd: root, encoding: 'utf8' });
  if (!stdout) throw new Error(`Biome has printed no report: ${stderr}`);
  const report: { diagnostics: { location: Location }[] } = JSON.parse(stdout);
  return report.diagnostics.map(({ location }) => location);
}

/** Returns the file and the name of the outermost function, method or variable that contains a location. */
function nameAt({ path, start }: Location): string {
  const text = readFileSync(join(root, path), 'utf8');
  const lineAt = (offset: number) => text.slice(0, offset).split('\n').length;
  const names: string[] = [];
  const note = (node: { start: number; end: number }, name: { start: number; end: number } | null) => {
    const isAround = lineAt(node.start) <= start.line && start.line <= lineAt(node.end);
    if (isAround && name !== null) names.push(text.slice(name.start, name.end));
  };
  new Visitor({
    FunctionDeclaration: (node) => note(node, node.id),
    MethodDefinition: (node) => note(node, node.key),
    PropertyDefinition: (node) => note(node, node.key),
    VariableDeclarator: (node) => note(node, node.id),
  }).visit(parseSync(path, text).program);
  return `${path} ${names[0]?.replace(/:.*/s, '')}`;
}

const found = findComplexFunctions().map(nameAt);
const problems = [
  ...found.filter((name) => !COMPLEX_FUNCTIONS.includes(name)).map((name) => `${name}: split it into named steps`),
  ...COMPLEX_FUNCTIONS.filter((name) => !found.includes(name)).map(
    (name) => `${name}: it is simple now, so remove it from scripts/lint.d/complex-functions.ts`,
  ),
];
for (const problem of problems) console.error(`error: ${problem}`);
process.exitCode = Number(problems.length > 0);
