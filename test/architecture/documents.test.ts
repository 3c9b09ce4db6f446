import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { FIRST_COMMAND, shortHelp } from '../../agent/cli/help.ts';
import { anchorOf } from '../../scripts/generate/markdown.ts';
import { root } from './import-graph.ts';

const documents = globSync(['*.md', '{agent,console,docs,protocol,scripts,test}/**/*.md'], { cwd: root });

const read = (file: string) => readFileSync(join(root, file), 'utf8');
const withoutCodeBlocks = (text: string) => text.replaceAll(/^```[\s\S]*?^```/gm, '');

/** Lists the targets of a document's links and images, except those with a URL scheme. */
function relativeLinksOf(file: string): string[] {
  const prose = withoutCodeBlocks(read(file)).replaceAll(/`[^`\n]*`/g, '');
  return [...prose.matchAll(/\]\((?![a-z]+:)([^)\s]+)\)/g)].map(([, target = '']) => target);
}

/** Lists the anchors that GitHub generates for a document's headings. */
function anchorsOf(file: string): string[] {
  return [...withoutCodeBlocks(read(file)).matchAll(/^#+ (.+)$/gm)].map(([, heading = '']) => anchorOf(heading));
}

function isResolvable(file: string, link: string): boolean {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? file : join(dirname(file), path);
  if (!existsSync(join(root, target))) return false;
  return anchor === undefined || !target.endsWith('.md') || anchorsOf(target).includes(anchor);
}

describe('documents', () => {
  it('link only to files and headings that exist', () => {
    const links = documents.flatMap((file) => relativeLinksOf(file).map((link) => ({ file, link })));
    expect(links.length).toBeGreaterThan(50);
    expect(links.filter(({ file, link }) => !isResolvable(file, link))).toEqual([]);
  });

  it('take the quickstart from the getting-started guide', () => {
    const quickstart = read('README.md').split('## Install it on servers')[1]?.split('\n#')[0];
    const commands = quickstart?.match(/^(shoal |git |\.\/).*/gm) ?? expect.fail('the README has no quickstart');
    expect(read('docs/start/getting-started.md').split('\n')).toEqual(expect.arrayContaining([...commands]));
  });

  it.each([
    ['README.md', read('README.md').split('## Install it on servers')[1]],
    ['docs/start/getting-started.md', read('docs/start/getting-started.md')],
    ['install.sh', read('install.sh').split('Next steps')[1]],
    ['shoal --help', shortHelp()],
  ])('%s suggests the same first deploy as the CLI', (_, text = '') => {
    expect(/shoal (deploy|up|stack deploy)\b( [^\s`]+)*/.exec(text)?.[0]).toBe(FIRST_COMMAND);
  });

  it.each([
    ['README.md', 1_000],
    ['ARCHITECTURE.md', 2_700],
  ])('%s has fewer than %i words', (file, limit) => {
    expect(read(file).trim().split(/\s+/).length).toBeLessThan(limit);
  });
});
