import { expect, it } from 'vitest';
import { modules } from '../../agent/daemon/modules.ts';
import { type Import, importsOf, moduleOf, sourcesIn } from './import-graph.ts';
import { daemonOnlyFiles, publicFiles } from './public-files.ts';

const pathsOf = (table: Readonly<Record<string, string>>): string[] =>
  Object.entries(table).flatMap(([module, names]) =>
    names.split(/\s+/).map((name) => `agent/${module}/${name}${name.endsWith('/') ? '' : '.ts'}`),
  );

const [publicPaths, daemonPaths] = [pathsOf(publicFiles), pathsOf(daemonOnlyFiles)];
const standardPaths = modules.folders.flatMap((folder) => pathsOf({ [folder]: 'index api records extension-points' }));
const isAmong = (paths: readonly string[], { target }: Import) => paths.some((path) => target.startsWith(path));

/** The imports between modules that need an entry in `public-files.ts`. */
const imports = sourcesIn('agent')
  .flatMap(importsOf)
  .filter(({ file, target }) => target.startsWith('agent/') && moduleOf(file) !== moduleOf(target))
  .filter((each) => !isAmong(['agent/foundation/lib/', ...standardPaths], each));
const { daemon = [], others = [] } = Object.groupBy(imports, ({ file }) =>
  moduleOf(file) === 'daemon' ? 'daemon' : 'others',
);

it('modules import only the public files of other modules', () => {
  const forbidden = [...others, ...daemon.filter((each) => !isAmong(daemonPaths, each))].filter(
    (each) => !isAmong(publicPaths, each),
  );
  expect(forbidden.map(({ file, target }) => `${file} imports ${target}`)).toEqual([]);
});

it.each([
  ['publicFiles', publicPaths, others],
  ['daemonOnlyFiles', daemonPaths, daemon],
])('%s has no unused entry', (_name, paths, uses) => {
  expect(paths.filter((path) => !uses.some((each) => isAmong([path], each)))).toEqual([]);
});
