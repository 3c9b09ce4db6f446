import { globSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { expect, it } from 'vitest';
import { diskFiles } from '../../../../agent/cli/disk-files.ts';
import { loadProject } from '../../../../protocol/compose/load-project.ts';
import { mapProject } from '../../../../protocol/compose/map-project.ts';
import { memoryFiles } from '../../../../protocol/compose/memory-files.ts';
import { loadSource } from '../../../../protocol/compose/source/load-source.ts';
import { EMPTY_SOURCE } from '../../../../protocol/compose/source/stack-source.ts';
import { exportedFiles } from '../../../../protocol/stacks/exported-files.ts';

const target = { stack: 'shop', hasSecret: () => false };

it.each(globSync('{examples,test/apps/stacks}/*/compose.yaml'))(
  'the stored source of %s gives the same stack as its directory',
  (path) => {
    const root = dirname(resolve(path));
    const variables = { DB_PASSWORD: 'required by some' };
    const { project = expect.unreachable() } = loadProject({
      files: diskFiles,
      workingDirectory: root,
      composeFiles: [],
      variables,
      name: 'shop',
    });
    const { document = expect.unreachable(), builds } = mapProject(project, { stack: 'shop', files: diskFiles });
    const { source } = loadSource(EMPTY_SOURCE, { root, tree: diskFiles, set: variables }, target);
    const again = loadSource(JSON.parse(JSON.stringify(source)), {}, target);
    expect([again.document, again.builds, again.source]).toEqual([document, builds, source]);
  },
);

it('stores a read-only directory of which another mount hides a part', () => {
  const compose = 'services: { web: { image: a, volumes: ["./d:/d:ro", "./f:/d/b:ro"], tmpfs: /d/c } }';
  const tree = memoryFiles({ 'compose.yaml': compose, f: '', 'd/a': '', 'd/b': '', 'd/c/e': '' });
  const { source, document = expect.unreachable() } = loadSource(EMPTY_SOURCE, { tree }, target);
  expect(loadSource(source, {}, target).document).toEqual(document);
});

it('writes no file of an export outside its directory', () => {
  const files = ['compose.yaml', '../shared/a', '/etc/b'].map((path) => ({
    path,
    kind: 'file' as const,
    mode: 0o4755,
    contentBase64: '',
  }));
  const written = exportedFiles({
    files,
    composeFiles: [],
    envFiles: [],
    profiles: [],
    routes: [],
    variables: [],
    images: [],
  });
  expect(written.slice(0, 3)).toMatchObject([
    { path: 'project/compose.yaml', mode: 0o755 },
    { path: 'shared/a' },
    { path: 'project/etc/b' },
  ]);
});
