import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSync, Visitor } from 'vite';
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

/** Other words for a route, a healthy host and a deploy that succeeded. Code may use them: membership calls a host `alive`. */
const OTHER_WORDS = [
  [/\b[Aa]dd (a )?domain\b|\bDomains\W* tab\b|variables(,| and) domains|添加域名/, 'route (路由)'],
  [
    /(?<![\w{.-])alive\b(?![-}])|\b(is|are|be) online\b|\blive (host|member)|\bhosts? (that )?(is|are) up\b|\bhosts (ready|up)\b/,
    'healthy or reachable',
  ],
  [/存活的?(主机|成员)|在线|主机就绪/, '健康 or 可达'],
  [/\bsuccessful deploy|\bdeployed successfully|\b(deploy|push|stack)\b[^.]{0,20} is (live|done)\b/, 'succeeded'],
  [/^(Deployed( with .*)?|已部署|已?上线)$/, 'succeeded (成功)'],
] as const;

/** Lists the strings of a source file that users read. A single lowercase word is a value of the API, except among the console's texts. */
function textsOf(file: string): string[] {
  const texts: string[] = [];
  new Visitor({
    Literal: ({ value }) => void (typeof value === 'string' && texts.push(value)),
    TemplateLiteral: ({ quasis }) => void texts.push(quasis.map(({ value }) => value.cooked).join('{value}')),
  }).visit(parseSync(file, readFileSync(join(root, file), 'utf8')).program);
  return file.startsWith('console/') ? texts : texts.filter((text) => !/^[a-z.-]+$/.test(text));
}

it('the console, the CLI and the docs use one word for a route, a healthy host and a deploy that succeeded', () => {
  // The search knows the other words on purpose, and decision records describe the code.
  const sources = globSync('{console/text,protocol/messages,agent/cli}/**/*.ts', { cwd: root })
    .filter((file) => file !== 'console/text/action-text.ts')
    .map((file) => ({ file, texts: textsOf(file) }));
  const documents = globSync(['README.md', 'docs/**/*.md'], { cwd: root })
    .filter((file) => !file.startsWith('docs/decisions/'))
    .map((file) => ({ file, texts: readFileSync(join(root, file), 'utf8').split('\n') }));
  expect(sources.length).toBeGreaterThan(300);
  const found = [...sources, ...documents].flatMap(({ file, texts }) =>
    OTHER_WORDS.flatMap(([pattern, word]) =>
      texts.filter((text) => pattern.test(text)).map((text) => `${file}: write "${word}" in: ${text}`),
    ),
  );
  expect(found).toEqual([]);
});

/** The modules that perform an adoption, or that treat what was adopted differently. */
const KNOWS_ADOPTIONS =
  /^(cli|daemon|data\/|fleet\/adoption|foundation\/(access|migrations)|health\/problems|stacks\/deploys|storage\/volumes|tenancy\/|traffic\/ingress)/;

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
