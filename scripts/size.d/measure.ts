import assert from 'node:assert/strict';
import { globSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { parseSync, Visitor } from 'vite';
import { buildProgram } from '../../agent/cli/program.ts';
import { modules, recordKinds } from '../../agent/daemon/modules.ts';
import { routes } from '../../protocol/generated/api-routes.ts';

const root = join(import.meta.dirname, '../..');

/** The parts of the product, and where each keeps a folder for every area. A file belongs to the first part that contains it. */
const PARTS = [
  { name: 'cli', folder: 'agent/cli/', areasIn: ['agent/cli/commands/'] },
  { name: 'agent', folder: 'agent/', areasIn: ['agent/'] },
  { name: 'protocol', folder: 'protocol/', areasIn: ['protocol/', 'protocol/schemas/'] },
  { name: 'console', folder: 'console/', areasIn: ['console/screens/'] },
] as const;

/** Documents, data and pictures are not code. */
const NOT_CODE = /\.(md|json|svg)$/;
const GENERATED = /^\/\/ Generated .* Do not edit\./;

interface Source {
  readonly path: string;
  readonly lines: number;
}

/** Lists the hand-written code of the product. Comments and blank lines count as lines. */
function readSources(): Source[] {
  const exclude = ['**/dist', '**/node_modules'];
  return globSync('{agent,protocol,console}/**', { cwd: root, withFileTypes: true, exclude }).flatMap((entry) => {
    if (!entry.isFile() || NOT_CODE.test(entry.name)) return [];
    const file = join(entry.parentPath, entry.name);
    const text = readFileSync(file, 'utf8');
    return GENERATED.test(text) ? [] : { path: relative(root, file), lines: text.split('\n').length - 1 };
  });
}

const sumLines = (sources: readonly Source[]): number => sources.reduce((sum, { lines }) => sum + lines, 0);

/** Returns the lines of each area in each part. What is in the folder of no area is `shared`. */
function linesByArea(sources: readonly Source[]) {
  const areas = [...new Set([...modules.folders.map((folder) => folder.replace(/\/.*/, '')), 'daemon'])];
  const placed = sources.map((source) => {
    const part = PARTS.find(({ folder }) => source.path.startsWith(folder));
    assert(part);
    const isInArea = (name: string) => part.areasIn.some((folder) => source.path.startsWith(`${folder}${name}/`));
    const area = areas.find(isInArea) ?? 'shared';
    return { ...source, part: part.name, area };
  });
  return [...areas, 'shared'].map((area) => {
    const own = placed.filter((source) => source.area === area);
    const linesIn = (part: (typeof PARTS)[number]['name']) => sumLines(own.filter((source) => source.part === part));
    return {
      area,
      agent: linesIn('agent'),
      protocol: linesIn('protocol'),
      cli: linesIn('cli'),
      console: linesIn('console'),
      total: sumLines(own),
    };
  });
}

/** Counts the commands that have a handler. Aliases, and parents that only hold subcommands, do not count. */
async function countCliCommands(): Promise<number> {
  const silent = { write() {}, isTty: false, columns: () => 100, rows: () => 24 };
  let count = 0;
  await buildProgram({ out: silent, err: silent }, () => void count++);
  return count;
}

/** Counts the properties of `upcalls`, through which a module calls a later one. */
function countBackReferences(): number {
  const file = 'agent/daemon/assemble.ts';
  let count: number | undefined;
  new Visitor({
    VariableDeclarator({ id, init }) {
      if (id.type === 'Identifier' && id.name === 'upcalls' && init?.type === 'ObjectExpression')
        count = init.properties.length;
    },
  }).visit(parseSync(file, readFileSync(join(root, file), 'utf8')).program);
  assert(count !== undefined, `${file} has no object literal named upcalls`);
  return count;
}

/** Measures the product in this checkout. */
export async function measure() {
  const sources = readSources();
  return {
    areas: linesByArea(sources),
    totals: {
      lines: sumLines(sources),
      files: sources.length,
      apiOperations: Object.keys(routes).length,
      cliCommands: await countCliCommands(),
      recordKinds: recordKinds.length,
      backReferences: countBackReferences(),
    },
  };
}

export type Size = Awaited<ReturnType<typeof measure>>;
