import { assert, expect, it } from 'vitest';
import { hashSource } from '../../../../agent/stacks/builds/input-hashes.ts';
import { FakeGit, type FakeRepository } from '../../../../agent/stacks/builds/source/git-fake.ts';
import { indexUpload } from '../../../../agent/stacks/builds/source/read-upload.ts';
import { selectSource } from '../../../../agent/stacks/builds/source/select-source.ts';
import { memoryFile } from '../../../../protocol/build-context/file-tree.ts';
import { packContext } from '../../../../protocol/build-context/pack-context.ts';
import type { Digest } from '../../../../protocol/digest.ts';

const url = 'https://git.test/app.git';
const { signal } = new AbortController();
const git = new FakeGit();
const link = (content: string) => ({ mode: '120000', content }) as const;
const initial = {
  'web/a.js': '1',
  'web/up': link('../api'),
  'api/a.js': '1',
  'package.json': '1',
  'README.md': '1',
  '.dockerignore': '**/*.log',
};

interface Inputs {
  readonly files?: Parameters<FakeRepository['commit']>[0];
  readonly args?: Record<string, string>;
  readonly base?: string;
  readonly secretIds?: string[];
}

function hashesOf(steps: string, { files, args = {}, base = 'one', secretIds = [] }: Inputs = {}) {
  git.repository(url).refs.clear();
  const commit = git.repository(url).commit({ ...initial, Dockerfile: `FROM base AS first\n${steps}`, ...files });
  const resolveBase = async (repository: string) =>
    repository === 'unknown' ? undefined : { repository, digest: `sha256:${base}` as Digest };
  return git.readCommit({ url }, { ref: 'refs/heads/main', commit }, signal, async ({ tree }) => {
    const source = await selectSource(tree, { type: 'dockerfile', args });
    return hashSource(
      { findImage: async () => undefined },
      { ...source, arch: 'amd64', commit, secretIds, resolveBase },
      signal,
    );
  });
}

const edit = (path: string): Inputs => ({ files: { [path]: '2' } });

it.each<[string, Inputs]>([
  ['COPY web /app', edit('api/a.js')],
  ['COPY web /app', edit('website/a.js')],
  ['COPY . /app', edit('web/debug.log')],
  ['COPY ["package*.json", "./web/", "$HOME"]', edit('README.md')],
  ['COPY api /a\nFROM base\nCOPY web /app', edit('api/a.js')],
  ['FROM base\nCOPY --from=first . /app', edit('api/a.js')],
  ['RUN --mount=source=web,target=/a --mount=type=cache,target=/b make', edit('api/a.js')],
  ['COPY <<EOF /a\ntext\nEOF', edit('api/a.js')],
  ['ARG A=$HOME', { args: { B: '1' } }],
  ['RUN make', { files: { Dockerfile: '# note\nFROM base AS first\nRUN make' } }],
])('keeps the image of %j after %j', async (steps, change) => {
  expect(await hashesOf(steps, change)).toContain((await hashesOf(steps))[0]);
});

it.each<[string, Inputs]>([
  ['COPY web /app', edit('web/new/b.js')],
  ['COPY web /app', { files: { 'web/a.js': null } }],
  ['COPY web /app', { files: { 'web/a.js': null, 'web/b.js': '1' } }],
  ['COPY web /app', { files: { 'web/a.js': { mode: '100755', content: '1' } } }],
  ['COPY web /app', { files: { '.dockerignore': '**/*.js' } }],
  ['COPY package*.json /app/', edit('package-lock.json')],
  ...[
    '/api/',
    './/api/.',
    '../api',
    'web/../api',
    'a?i',
    '[a]pi',
    '*/a.js',
    '**/a.js',
    '"api"',
    'a\\pi',
    '$DIR',
    'web/up',
    'web/up/a.js',
    'web/*',
  ].map((source): [string, Inputs] => [`COPY README.md ${source} /app/`, edit('api/a.js')]),
  ['COPY a\u00a0b /app', edit('a\u00a0b')],
  ['add api /app', edit('api/a.js')],
  ['RUN --mount=target=/a make', edit('api/a.js')],
  ['RUN --mount=type=bind,SRC=api,target=/a make', edit('api/a.js')],
  ['COPY api /a\nFROM base\nCOPY --from=0 /a /a', edit('api/a.js')],
  ['ONBUILD COPY api /a\nFROM first', edit('api/a.js')],
  ['ARG A B=2', { args: { B: '1' } }],
  ['ARG $NAME', { args: { B: '1' } }],
  ['ARG SHOAL_GIT_COMMIT', {}],
  ['RUN make', { args: { SOURCE_DATE_EPOCH: '1' } }],
  ['RUN make', { base: 'two' }],
  ['RUN make', { secretIds: ['two'] }],
  ['RUN make', { files: { Dockerfile: 'FROM base AS first\nRUN make all' } }],
])('builds %j again after %j', async (steps, change) => {
  expect(new Set([...(await hashesOf(steps)), ...(await hashesOf(steps, change))]).size).toBe(4);
});

it.each([edit('README.md'), { args: { B: '1' } }])('counts %j for a base image with triggers', async (change) => {
  const [, recorded] = await hashesOf('RUN make');
  expect(await hashesOf('RUN make')).toContain(recorded);
  expect(await hashesOf('RUN make', change)).not.toContain(recorded);
});

it.each(['ADD https://example.com/a /a', 'FROM unknown', 'FROM'])('always builds %j', async (steps) => {
  expect(await hashesOf(steps)).toEqual([]);
});

it('hashes an upload by the content that it copies, not by modification times', async () => {
  async function hashOf(files: Record<string, string>, year: number) {
    const all = Object.entries({ Dockerfile: 'FROM scratch\nCOPY web /', ...files });
    const entries = new Map(all.map(([path, text]) => [path, { ...memoryFile(text), modifiedAt: new Date(year, 0) }]));
    const source = await indexUpload(packContext(entries), { type: 'dockerfile' });
    assert(source);
    const none = async () => undefined;
    return (
      await hashSource({ findImage: none }, { ...source, arch: 'amd64', secretIds: [], resolveBase: none }, signal)
    )[0];
  }
  const first = await hashOf({ web: '1', api: '1' }, 2020);
  expect(await hashOf({ web: '1', api: '2' }, 2021)).toBe(first);
  expect(await hashOf({ web: '2', api: '1' }, 2020)).not.toBe(first);
});
