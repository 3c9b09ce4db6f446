import { existsSync, globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { buildProgram } from '../../agent/cli/program.ts';
import { anchorOf } from '../../scripts/generate/markdown.ts';
import { type Feature, features } from '../evidence/features.ts';
import { type NamedTest, runsOnRealHosts, testExists } from '../evidence/named-test.ts';
import { commandPaths } from '../framework/command-lines.ts';
import { root } from './import-graph.ts';

const read = (file: string) => readFileSync(join(root, file), 'utf8');
const readAll = (pattern: string) => globSync(pattern, { cwd: root }).map(read).join('\n');

const all = Object.entries(features);
const marked = all.flatMap(([id, feature]) => (feature.label === 'stable' ? [] : { id, ...feature }));
const mixedSimulation = readAll('test/mixed/{actions/*,checks/*,intent/*,faults,layout}.ts');
const screens = readAll('console/screens/**/*.tsx');
const paths = commandPaths();

function lacksOfTest(test: NamedTest, needsRealHosts: boolean): string[] {
  if (!testExists(test)) return [`there is no test "${test}"`];
  return needsRealHosts && !runsOnRealHosts(test) ? [`"${test}" has no real hosts`] : [];
}

/** Lists what a feature lacks for its label. */
function lacksOf(feature: Feature): string[] {
  if (feature.label === 'experimental') return lacksOfTest(feature.imitated, false);
  const tests = [feature.real, feature.underFaults ?? []].flat().flatMap((test) => lacksOfTest(test, true));
  if (feature.label === 'beta' || typeof feature.mixed === 'string') return tests;
  const unknown = feature.mixed.filter((name) => !new RegExp(`'${name}[':]|^  ${name}: `, 'm').test(mixedSimulation));
  return [...tests, ...unknown.map((name) => `the mixed simulation has no "${name}"`)];
}

function isGuide(guide: string): boolean {
  const [path = '', anchor] = `docs/${guide}`.split('#');
  if (!existsSync(join(root, path))) return false;
  const anchors = [...read(path).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => anchorOf(heading));
  return anchor === undefined || anchors.includes(anchor);
}

/** Lists the features that a line of the README names without their label in the same clause. */
function unlabelledIn(line: string): string[] {
  const text = line.replaceAll(/\]\([^)]*\)/g, '');
  return marked.flatMap(({ name, label, title }) => {
    const [clause] = text.slice(name.exec(text)?.index ?? text.length).split(/[,.] |\.$/);
    return clause && !clause.includes(`(${label})`) ? title : [];
  });
}

describe('the label of a feature', () => {
  it.for(all)('is earned by %s', ([, feature]) => {
    expect(lacksOf(feature)).toEqual([]);
    expect(isGuide(feature.guide), feature.guide).toBe(true);
  });

  it.for<[Partial<Feature>, string]>([
    [{ underFaults: 'cluster/foundation/power: flies' }, 'there is no test'],
    [{ real: 'cluster/foundation/gone: is detected' }, 'there is no test'],
    [{ real: 'sim/workloads/apps/gpus: places a replica' }, 'has no real hosts'],
    [{ real: 'browser/foundation/sign-in: adds and revokes an SSH key' }, 'has no real hosts'],
    [{ mixed: ['paint'] }, 'the mixed simulation has no'],
  ])('is not earned with %j', ([change, lack]) => {
    expect(lacksOf({ ...features.apps, ...change } as Feature)).toEqual([expect.stringContaining(lack)]);
  });
});

describe('the CLI', () => {
  const named = all.flatMap(([, { commands = [] }]) => commands);

  it('has every command and flag that a feature names', () => {
    expect([...named, ...marked.flatMap(({ partOf = [] }) => partOf)].filter((path) => !paths.includes(path))).toEqual(
      [],
    );
  });

  it('has no command without a feature', () => {
    expect(paths.filter((path) => !path.includes(' ') && path !== 'version' && !named.includes(path))).toEqual([]);
  });

  it.for([
    ['--help', /^ {2}mcp .*\(beta\)$/m],
    ['host --help', /^ {2}pool .*\(experimental\)$/m],
    ['host pool set --help', /\(experimental\)/],
    ['volume create --help', /--nfs <share>[^(]*\(experimental\)/],
    ['adopt --help', /Adopting from Coolify and Dokploy: experimental/],
  ] as const)('shows a label in shoal %s', async ([line, label]) => {
    const help: string[] = [];
    const out = { write: (text: string) => void help.push(text), isTty: false, columns: () => 200, rows: () => 24 };
    const program = await buildProgram({ out, err: out }, () => {});
    await expect(program.parseAsync(line.split(' '), { from: 'user' })).rejects.toMatchObject({ exitCode: 0 });
    expect(help.join('')).toMatch(label);
  });
});

it('the console shows the label of each feature that is not stable', () => {
  const missing = marked.filter(({ id, hasNoScreen }) => !hasNoScreen && !screens.includes(`<FeatureLabel of="${id}"`));
  expect(missing.map(({ id }) => id)).toEqual([]);
});

describe("the README's list of features", () => {
  const lines = read('README.md').split('## Features')[1]?.split('\n#')[0]?.match(/^- .*/gm) ?? expect.fail('no list');

  it('links each line to the guide of a feature', () => {
    const guides = all.map(([, { guide }]) => `](docs/${guide.split('#')[0]}`);
    expect(lines.filter((line) => !guides.some((guide) => line.includes(guide)))).toEqual([]);
  });

  it('says which features are not stable', () => {
    expect(unlabelledIn('- Autoscaling, and [templates](a.md) (beta).')).toEqual(['Autoscaling']);
    expect(lines.flatMap(unlabelledIn)).toEqual([]);
  });
});
