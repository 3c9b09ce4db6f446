import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseSync, Visitor } from 'vite';
import { describe, expect, it } from 'vitest';
import { commonTexts } from '../../console/text/resource-text.ts';
import { zhResources } from '../../console/text/zh/resources.ts';
import { capitalize } from '../../protocol/resources/columns.ts';
import { pluralOf } from '../../protocol/resources/resource.ts';
import { resourceKinds } from '../../protocol/schemas/resource-kinds.ts';
import { containerOptions } from '../../protocol/workloads/container-options.ts';
import { splitCommand } from '../../protocol/workloads/split-command.ts';
import { complaintAbout } from '../framework/command-lines.ts';
import { root } from './import-graph.ts';

const MAX_GUIDES = 39;
const MAX_WORDS = 45_000;

/** Decision records describe the past, so they may name commands and pages that are gone. */
const documents = globSync(['README.md', 'CHANGELOG.md', 'docs/**/*.md'], { cwd: root }).filter(
  (file) => !file.startsWith('docs/decisions/'),
);
const guides = documents.filter((file) => /^docs\/(?!reference\/|grafana\/).+\//.test(file));

const read = (file: string) => readFileSync(join(root, file), 'utf8');

const CODE_BLOCK = /^ *```(\w*)\n(.*?)^ *```/gms;
const INLINE_CODE = /`([^`\n]+)`/g;
/** Matches `shoal` as a program. It is not one in a path, or as the value of a flag, as in `journalctl -u shoal -f`. */
const PROGRAM = /(?<![\w./@:=-]| --?\w[\w-]* )shoal (?!-- )(?=[a-z-])/g;
/** Matches one word of a shell command. A comment, an operator, a redirection, `[options]` and `...` are none. */
const WORD = /(?!#|\[|\d>|\.\.\.)(?:'[^']*'|"(?:\\.|[^"\\])*"|[^\s|;&<>()'"])+/;
const WORDS = new RegExp(`^(?:${WORD.source} *)*`);

/** Lists the arguments of each `shoal` command in a piece of code. */
function commandsIn(code: string): (readonly string[])[] {
  const joined = code.replaceAll(/\\\n/g, ' ');
  return [...joined.matchAll(PROGRAM)].map(({ index, 0: program }) => {
    const rest = joined.slice(index + program.length).replaceAll(/\$\([^)\n]*\)/g, 'OUTPUT');
    return splitCommand(WORDS.exec(rest)?.[0] ?? '') ?? [];
  });
}

/** Lists the commands of a document. Those in shell blocks are meant to be typed, and must be complete. */
function commandsOf(text: string) {
  const blocks = [...text.matchAll(CODE_BLOCK)].map(([, type, code = '']) => ({ code, isComplete: type === 'sh' }));
  const spans = [...text.replaceAll(CODE_BLOCK, '').matchAll(INLINE_CODE)].map(([, code = '']) => ({
    // A table escapes the pipes in its cells.
    code: code.replaceAll('\\|', '|'),
    isComplete: false,
  }));
  return [...blocks, ...spans].flatMap(({ code, isComplete }) =>
    commandsIn(code).map((argv) => ({ argv, isComplete })),
  );
}

async function commandFaultsOf(text: string): Promise<string[]> {
  const faults: string[] = [];
  for (const { argv, isComplete } of commandsOf(text)) {
    const complaint = await complaintAbout(argv, isComplete);
    if (complaint !== undefined) faults.push(`shoal ${argv.join(' ')}: ${complaint}`);
  }
  return faults;
}

/** Lists the strings of a source file. The console's text modules need a browser, so they cannot be imported. */
function stringsOf(file: string): string[] {
  const strings: string[] = [];
  new Visitor({
    Literal: ({ value }) => void (typeof value === 'string' && strings.push(value)),
  }).visit(parseSync(file, read(file)).program);
  return strings;
}

const consoleTexts = new Set([
  ...globSync('console/text/*.ts', { cwd: root }).flatMap(stringsOf),
  ...Object.values(containerOptions).map(({ label }) => label),
  // The keys of these translations are the English texts in the declarations of resources.
  ...Object.values(zhResources).flatMap((texts) => Object.keys(texts)),
  ...resourceKinds.flatMap(({ noun }) => [
    capitalize(noun),
    capitalize(pluralOf(noun)),
    commonTexts.add.replace('{noun}', noun),
  ]),
]);

const proseOf = (text: string) => text.replaceAll(CODE_BLOCK, '').replaceAll(INLINE_CODE, 'CODE');
const boldTextsOf = (text: string) =>
  [...proseOf(text).matchAll(/\*\*(.+?)\*\*/gs)].map(([, bold = '']) => bold.replaceAll(/\s+/g, ' '));
const isInConsole = (path: string) => path.split(' > ').every((label) => consoleTexts.has(label));

describe('commands in the documents', () => {
  const block = (code: string) => `\`\`\`sh\n${code}\n\`\`\``;

  it.each([
    ['`shoal stack undo`', "unknown command 'undo'"],
    ['| `shoal stack ls --prune` |', "unknown option '--prune'"],
    ['`shoal scale shop/web 3 4`', 'too many arguments'],
    ['`shoal stack rollback --bad --to`', "unknown option '--bad'"],
    ['`shoal agent init --bad`', "unknown option '--bad'"],
    [block('shoal stack rollback'), 'missing required argument'],
    [block('shoal deploy shop/web \\\n  --bad'), "unknown option '--bad'"],
    [block('echo "$(shoal ps --bad)" | cat'), "unknown option '--bad'"],
  ])('%j is refused with "%s"', async (text, complaint) => {
    expect(await commandFaultsOf(text)).toEqual([expect.stringContaining(complaint)]);
  });

  it.each([
    '`shoal stack`, `shoal stack rollback --to` and `journalctl -u shoal -f`',
    block("shoal scale 'shop/web' NUMBER >out.txt    # a comment"),
    block('shoal exec shop/web ls --all | grep --count x'),
  ])('%j is accepted', async (text) => {
    expect(await commandFaultsOf(text)).toEqual([]);
  });

  it('are found', () => {
    expect(guides.flatMap((file) => commandsOf(read(file))).length).toBeGreaterThan(200);
  });

  it.each(documents)('of %s are accepted by the CLI', async (file) => {
    expect(await commandFaultsOf(read(file))).toEqual([]);
  });
});

describe('console pages in the documents', () => {
  it('are known only if each part of their path is', () => {
    const text = 'Open **Settings >\nNotifications**, not `**code**` or **Settings > Nothing**.';
    expect(boldTextsOf(text).map(isInConsole)).toEqual([true, false]);
  });

  // A guide uses bold only for the console's labels. Other documents also use it for emphasis, so only their paths are checked.
  it.each(documents)('of %s exist', (file) => {
    const labels = boldTextsOf(read(file)).filter((bold) => guides.includes(file) || bold.includes(' > '));
    expect(labels.filter((label) => !isInConsole(label))).toEqual([]);
  });
});

describe('guides', () => {
  it(`are at most ${MAX_GUIDES}, with at most ${MAX_WORDS} words`, () => {
    expect(guides.length).toBeLessThanOrEqual(MAX_GUIDES);
    expect(guides.flatMap((file) => read(file).trim().split(/\s+/)).length).toBeLessThanOrEqual(MAX_WORDS);
  });

  it('have one title each', () => {
    expect(guides.filter((file) => proseOf(read(file)).match(/^# /gm)?.length !== 1)).toEqual([]);
  });

  it('are all listed in docs/README.md', () => {
    const index = read('docs/README.md');
    expect(guides.filter((file) => !index.includes(`](${file.slice('docs/'.length)})`))).toEqual([]);
  });
});
