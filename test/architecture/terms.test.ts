import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { moduleOf, root, sourcesIn } from './import-graph.ts';

/** Phrases that give a second meaning to a term of the glossary in docs/start/concepts.md, with what to write instead. */
const REPLACEMENTS = [
  ['shared pool', 'shared limit'],
  ['floating pool', 'floating range'],
  ['template catalog', 'template library'],
  ['image catalog', 'image metadata'],
  ['release job', 'release command job'],
  ['release snapshot', 'release command snapshot'],
  ['release timeout', 'release command timeout'],
  ['recovery report', 'restore report'],
  ['public zone', 'public DNS zone'],
  ['challenge zone', 'challenge DNS zone'],
] as const;

it('code and docs use each term of the glossary for one thing', () => {
  const files = globSync(['*.md', '{agent,console,docs,protocol,scripts}/**/*.{md,ts,tsx}'], { cwd: root })
    .filter((file) => file !== 'CHANGELOG.md')
    .map((file) => ({ file, text: readFileSync(join(root, file), 'utf8') }));
  expect(files.length).toBeGreaterThan(1_000);
  const found = REPLACEMENTS.flatMap(([phrase, replacement]) => {
    // This also matches the phrase in kebab-case, snake_case and camelCase.
    const pattern = new RegExp(phrase.replace(' ', '[ _-]?'), 'i');
    return files
      .filter(({ text }) => pattern.test(text))
      .map(({ file }) => `${file}: replace "${phrase}" with "${replacement}"`);
  });
  expect(found).toEqual([]);
});

/** The modules that perform an adoption, or that treat what was adopted differently. */
const KNOWS_ADOPTIONS =
  /^(cli|daemon|data\/|fleet\/adoption|foundation\/access|health\/problems|stacks\/deploys|storage\/volumes|tenancy\/|traffic\/ingress)/;

// An agent *recovers* its own containers, a restored mesh *matches* them, and versions are *merged*.
it('the agent says "adopt" only for taking over what a user has run without Shoal', () => {
  const misuses = sourcesIn('agent').filter((file) => {
    if (KNOWS_ADOPTIONS.test(moduleOf(file)) && !/mesh-restore|integrity/.test(file)) return false;
    // `DisposableStack` has a method of that name.
    const text = readFileSync(join(root, file), 'utf8').replaceAll(/\b(cleanup|opened|stack|started)\.adopt\(/g, '');
    // The runtime keeps the settings of an adopted app.
    return (moduleOf(file) === 'workloads/runtime' ? /\b[Aa]dopts?\b/ : /adopt|Adopt/).test(text);
  });
  expect(misuses).toEqual([]);
});
