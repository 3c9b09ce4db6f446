/**
 * Regenerates all generated files in the repository. With `--check`, it writes nothing and fails if a file is out of date.
 */
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { benchmarkPage } from './generate/benchmark-page.ts';
import { featureLabels } from './generate/feature-labels.ts';
import { guaranteePages } from './generate/guarantee-pages.ts';
import { lists } from './generate/lists.ts';
import { programs } from './generate/programs.ts';
import { protobuf } from './generate/protobuf.ts';

/** A generated file. `path` is relative to the repository root. */
export interface Generated {
  readonly path: string;
  readonly text: string;
}

const generators: readonly ((root: string) => Promise<readonly Generated[]>)[] = [
  protobuf,
  lists,
  programs,
  benchmarkPage,
  featureLabels,
  guaranteePages,
  // These load the agent, which imports the files that are generated above.
  async (root) => (await import('./generate/openapi.ts')).openApi(root),
  async () => (await import('./generate/cli-reference.ts')).cliReference(),
  async () => (await import('./generate/command-reference.ts')).commandReference(),
  async (root) => (await import('./generate/compose-reference.ts')).composeReference(root),
  async (root) => (await import('./generate/option-reference.ts')).optionReference(root),
  async () => {
    const { configSchemaText } = await import('../agent/cli/config/json-schema.ts');
    return [{ path: 'protocol/generated/shoal.schema.json', text: configSchemaText() }];
  },
];

const root = join(import.meta.dirname, '..');
const isCheck = process.argv.includes('--check');
const stale: string[] = [];

for (const generate of generators) {
  for (const { path, text } of await generate(root)) {
    const current = await readFile(join(root, path), 'utf8').catch(() => undefined);
    if (current === text) continue;
    stale.push(path);
    if (!isCheck) await writeFile(join(root, path), text);
  }
}

for (const path of stale) process.stdout.write(`${isCheck ? 'out of date' : 'written'}: ${path}\n`);
if (isCheck && stale.length > 0) process.exitCode = 1;
