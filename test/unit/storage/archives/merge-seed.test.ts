import { Check } from 'typebox/value';
import { expect, it } from 'vitest';
import { mergeSeed } from '../../../../agent/storage/archives/core/merge-seed.ts';
import { type SeedEntry, Subpath } from '../../../../protocol/schemas/storage/seed.ts';
import { hashSeed, packSeed, unpackSeed } from '../../../../protocol/storage/seed-archive.ts';

/** Parses `FOLDER`, `FILE=CONTENT` and `LINK>TARGET`. */
const entries = (text: string, more: Partial<SeedEntry> = {}): SeedEntry[] =>
  `. ${text}`
    .trim()
    .split(' ')
    .map((word) => {
      const [path = '', content = ''] = word.split(/[=>]/);
      const kind = word.includes('=') ? 'file' : word.includes('>') ? 'symlink' : 'directory';
      return { path, kind, content, sizeBytes: 0, mode: 0o755, uid: 0, gid: 0, ...more };
    });

it.each([
  ['a=1', 'a=2', 'a=2', { conflicts: [], written: [] }],
  ['a=1', '', 'a=3', { conflicts: ['a'] }],
  ['a=1', 'a=2', 'a>1', { conflicts: ['a'], removed: ['a'] }],
  ['d d/e d/e/a=1', '', 'd d/e d/e/a=1', { conflicts: [], removed: ['d/e/a'], emptied: ['d/e', 'd'] }],
  ['d', 'd=1', 'd', { conflicts: ['d'] }],
  ['db=1', 'db=2', 'db=1 db-wal=x', { conflicts: ['db'], removed: ['db-wal'] }],
])('merges "%s", changed to "%s", into "%s"', (base, next, live, expected) => {
  expect(mergeSeed({ base: entries(base), next: entries(next), live: entries(live) })).toMatchObject(expected);
});

it("keeps the app's modes and owners, unless the user changes or overwrites them", () => {
  const sides = { base: entries('a=1'), next: entries('a=2 b=2'), live: entries('a=1', { uid: 53, mode: 0o700 }) };
  expect(mergeSeed(sides).written).toMatchObject([
    { uid: 53, mode: 0o700 },
    { uid: 53, mode: 0o755 },
  ]);
  expect(mergeSeed({ ...sides, next: entries('', { mode: 0o777 }) }).written).toMatchObject([{ uid: 53, mode: 0o777 }]);
  expect(mergeSeed(sides, true).written).toEqual(sides.next);
});

it.each(['..', 'a>/etc a/b=', 'a/b=', 'a a>b'])('refuses an archive with %s', async (text) => {
  const archive = packSeed(entries(text).map((entry) => ({ entry, body: [] })));
  await expect(hashSeed(unpackSeed(archive))).rejects.toMatchObject({ code: 'invalid-request' });
});

it('accepts only subpaths that stay inside', () => {
  const paths = ['', '.', '..', '/a', 'a/', 'a//b', 'a/../b', 'a\n/..', '.a/..b'];
  expect(paths.filter((path) => Check(Subpath, path))).toEqual(['.a/..b']);
});
