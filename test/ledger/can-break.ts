import { dirname } from 'node:path';

/** The area of each level whose files are not in the folder of one. */
const AREA_OF_LEVEL: Readonly<Record<string, string>> = { apps: 'stacks', upgrade: 'fleet', vm: 'fleet' };

/** What belongs to an area outside the folders that have its name. */
const OTHER_PATHS: Readonly<Record<string, readonly string[]>> = {
  fleet: ['install.sh', 'bin/', 'scripts/install.d/', 'scripts/package'],
  stacks: ['protocol/compose/', 'protocol/detect/', 'protocol/templates/'],
};

const AREA_PARENTS = ['agent', 'agent/cli/commands', 'protocol', 'protocol/schemas'];

/**
 * Tells whether a change of `path` makes a test file due. That is so for the file itself, for the helpers in and below its folder, and for
 * the product's code in its area, such as `agent/data/` for `test/cluster/data/forks.test.ts`.
 */
export function canBreak(path: string, file: string): boolean {
  if (path.endsWith('.md')) return false;
  if (path.endsWith('.test.ts')) return path === file;
  const [, level = '', folder = ''] = file.split('/');
  const area = AREA_OF_LEVEL[level] ?? folder;
  return [
    `${dirname(file)}/`,
    ...AREA_PARENTS.map((parent) => `${parent}/${area}/`),
    ...(OTHER_PATHS[area] ?? []),
    ...(level === 'browser' ? ['console/'] : []),
  ].some((start) => path.startsWith(start));
}
