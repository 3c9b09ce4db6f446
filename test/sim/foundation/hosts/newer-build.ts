import { readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { build, type Plugin } from 'esbuild';
import type { assemble } from '../../../../agent/daemon/assemble.ts';
import { requiresFeature } from '../../../../protocol/features.ts';

const root = join(import.meta.dirname, '../../../..');

/** What the next release might add: the feature `colours` with the spec field `colour`, and the record kind `notes`. */
const insertions: Readonly<Record<string, readonly [after: RegExp, text: string]>> = {
  'protocol/features.ts': [/FEATURES.* = \[/g, "'colours',"],
  'protocol/schemas/workloads/version.ts': [
    /\.\.\.MainSpec\.properties,/g,
    `colour: Type.Optional(Type.String(${JSON.stringify(requiresFeature('colours'))})),`,
  ],
  'agent/foundation/hosts/index.ts': [
    /records: \[/g,
    "{ name: 'notes', schema: {}, topics: [], owns: (key) => key.startsWith('notes/'), belongsAt: () => true },",
  ],
};

const patch: Plugin = {
  name: 'patch',
  setup({ onLoad, onResolve }) {
    // The simulator's fakes throw errors of this class to both builds.
    onResolve({ filter: /protocol\/errors\.ts$/ }, () => ({ path: join(root, 'protocol/errors.ts'), external: true }));
    onLoad({ filter: /\.ts$/ }, async ({ path }) => {
      const insertion = insertions[relative(root, path)];
      if (insertion === undefined) return undefined;
      return {
        contents: (await readFile(path, 'utf8')).replace(insertion[0], (found) => found + insertion[1]),
        loader: 'ts',
      };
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
