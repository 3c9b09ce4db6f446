import { readFile, writeFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { build, type Plugin } from 'esbuild';
import type { assemble } from '../../agent/daemon/assemble.ts';
import { requiresFeature } from '../../protocol/foundation/features.ts';

const root = join(import.meta.dirname, '../..');

/** What the next release might add: the feature `colours` with the spec field `colour`, and the record kind `notes`. */
const insertions: Readonly<Record<string, readonly [after: RegExp, text: string]>> = {
  'protocol/foundation/features.ts': [/FEATURES.* = \[/g, "'colours',"],
  'protocol/schemas/workloads/version.ts': [
    /\.\.\.MainSpec\.properties,/g,
    `colour: Type.Optional(Type.String(${JSON.stringify(requiresFeature('colours'))})),`,
  ],
  'agent/foundation/hosts/index.ts': [
    /hostsModule = \{\s*records: \[/g,
    "{ name: 'notes', schema: {}, topics: [], owns: (key) => key.startsWith('notes/'), belongsAt: () => true },",
  ],
};

/** Returns a source file with its insertion, or undefined if it has none. */
async function patched(file: string): Promise<string | undefined> {
  const [after, text] = insertions[file] ?? [];
  if (after === undefined) return undefined;
  const source = await readFile(join(root, file), 'utf8');
  if (source.search(after) < 0) throw new Error(`${file} no longer matches ${after}`);
  return source.replace(after, (found) => found + text);
}

/** Turns a copy of this checkout into the sources of the newer build. */
export async function patchCheckout(copy: string): Promise<void> {
  for (const file of Object.keys(insertions)) await writeFile(join(copy, file), (await patched(file)) ?? '');
}

const patch: Plugin = {
  name: 'patch',
  setup({ onLoad, onResolve }) {
    // The simulator's fakes throw errors of this class to both builds.
    onResolve({ filter: /protocol\/errors\.ts$/ }, () => ({ path: join(root, 'protocol/errors.ts'), external: true }));
    onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const contents = await patched(relative(root, path));
      return contents === undefined ? undefined : { contents, loader: 'ts' };
    });
  },
};

/** Builds a second agent from patched sources, and returns its `assemble`. */
export async function newerBuild(): Promise<typeof assemble> {
  const outfile = join(root, '.cache/newer-build.js');
  const entryPoints = [join(root, 'agent/daemon/assemble.ts')];
  await build({
    entryPoints,
    outfile,
    bundle: true,
    format: 'esm',
    platform: 'node',
    packages: 'external',
    plugins: [patch],
  });
  return (await import(outfile)).assemble;
}
