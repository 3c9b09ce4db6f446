import { createHash } from 'node:crypto';
import { beforeEach, describe, expect, it } from 'vitest';
import { limits } from '../../../../protocol/limits.ts';
import type { FileRecord, FileSpec } from '../../../../protocol/schemas/workloads/file.ts';
import type { Version, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { newWorld, type World } from '../../../framework/model-world.ts';

const sha256 = (content: string | Uint8Array) => createHash('sha256').update(content).digest('hex');
const app = { stack: 'web', app: 'shop' };

let world: World;
beforeEach(() => {
  world = newWorld();
  world.do({ kind: 'app.put', ...app });
});

const make = (files: readonly FileSpec[], more: Partial<VersionSpec> = {}) =>
  world.do({ kind: 'version.create', ...app, spec: { image: 'x:1', ...more, files: [...files] } }).body as Version;
const contents = () => world.list<FileRecord>('files/web/shop/').map(({ value }) => value.contentBase64);

describe('the files of a version', () => {
  it('are stored by digest and sorted by path, with their contents in separate records', () => {
    const version = make([
      { path: '/etc/b', content: 'höhe = 1\n', mode: '0600', uid: 7 },
      { path: '/etc/a', contentBase64: 'AP8=', uid: 0, gid: 0 },
    ]);
    expect(version.spec.files).toEqual([
      { path: '/etc/a', sha256: sha256(Buffer.from([0, 255])), sizeBytes: 2, mode: '0444' },
      { path: '/etc/b', sha256: sha256('höhe = 1\n'), sizeBytes: 10, mode: '0600', uid: 7 },
    ]);
    expect(world.get(`files/web/shop/${sha256('höhe = 1\n')}`)).toEqual({
      ...app,
      sizeBytes: 10,
      contentBase64: Buffer.from('höhe = 1\n').toString('base64'),
    });
  });

  it('reuse the existing version if they are equivalent', () => {
    const first = make([
      { path: '/a', content: 'x' },
      { path: '/b', content: 'y' },
    ]);
    const again = make([
      { path: '/b', contentBase64: 'eQ==', mode: '0444' },
      { path: '/a', sha256: sha256('x'), sizeBytes: 1 },
    ]);
    expect(again).toEqual(first);
    expect(make([{ path: '/a', content: 'x' }]).number).toBe(2);
    expect(make([{ path: '/a', content: 'z' }]).number).toBe(3);
    expect(make([{ path: '/a', content: 'z', mode: '0400' }]).number).toBe(4);
  });

  it('do not change the spec hash if the list is empty', () => {
    const create = (spec: VersionSpec) => world.do({ kind: 'version.create', ...app, spec }).body as Version;
    const without = create({ image: 'x:1' });
    expect(without.specHash).toBe(sha256(`{"image":"x:1","memoryBytes":${64 * 1024 ** 2}}`).slice(0, 16));
    expect(create({ image: 'x:1', files: [] })).toEqual(without);
  });

  it('store identical content once', () => {
    make([
      { path: '/a', content: 'same' },
      { path: '/b', content: 'same', mode: '0400' },
    ]);
    make([{ path: '/c', content: 'same' }]);
    expect(contents()).toEqual(['c2FtZQ==']);
  });

  it('can be given by digest only if the app has that content', () => {
    const files = [{ path: '/a', sha256: sha256('x') }];
    const verdict = world.try({ kind: 'version.create', ...app, spec: { image: 'x:1', files } });
    expect(verdict).toMatchObject({ ok: false, fieldErrors: [{ pointer: '/spec/files/0/sha256' }] });
  });
});

describe('files that are refused', () => {
  const file = (path: string): FileSpec => ({ path, content: '' });
  const volume = { name: 'data', target: '/data/' };
  const cases: readonly (readonly [what: string, files: readonly FileSpec[], pointer: string])[] = [
    ['a path with ".."', [file('/etc/../a')], '/spec/files/0/path'],
    ['the root', [file('/')], '/spec/files/0/path'],
    ['a path that is not normalized', [file('/etc//a')], '/spec/files/0/path'],
    ['a path that ends like a directory', [file('/etc/')], '/spec/files/0/path'],
    ['a file name longer than 255 bytes', [file(`/etc/${'ü'.repeat(128)}`)], '/spec/files/0/path'],
    ['a duplicate path', [file('/a'), file('/b'), file('/a')], '/spec/files/2/path'],
    ['a path under a file', [file('/a/b'), file('/a')], '/spec/files/0/path'],
    ['a directory at the path of a volume', [{ ...file('/data/x'), directory: '/data' }], '/spec/volumes/0/target'],
    ['the path of a volume', [file('/data')], '/spec/files/0/path'],
    ['a path under /proc', [file('/proc/x')], '/spec/files/0/path'],
    ['a directory that is no parent', [{ ...file('/a/b'), directory: '/a/..' }], '/spec/files/0/directory'],
    ['the root as a directory', [{ ...file('/a'), directory: '/' }], '/spec/files/0/directory'],
    ['no content', [{ path: '/a' }], '/spec/files/0'],
    ['two contents', [{ path: '/a', content: '', contentBase64: '' }], '/spec/files/0'],
    ['invalid base64', [{ path: '/a', contentBase64: 'a' }], '/spec/files/0/contentBase64'],
    ['invalid Unicode', [{ path: '/a', content: '\ud800' }], '/spec/files/0/content'],
    [
      'a file above the size limit',
      [{ path: '/a', content: 'ü'.repeat(limits.fileBytes / 2 + 1) }],
      '/spec/files/0/content',
    ],
    [
      'files above the size limit per version',
      ['/a', '/b', '/c'].map((path) => ({ path, content: 'x'.repeat(limits.fileBytes) })),
      '/spec/files',
    ],
  ];
  it.each(cases)('%s', (_what, files, pointer) => {
    const spec = { image: 'x:1', volumes: [volume], files: [...files] };
    const verdict = world.try({ kind: 'version.create', ...app, spec });
    expect(verdict).toMatchObject({ ok: false, code: 'invalid-request', fieldErrors: [{ pointer }] });
    expect(contents()).toEqual([]);
  });

  it('a volume inside a directory', () => {
    const files = [{ ...file('/a/x'), directory: '/a' }];
    const spec = { image: 'x:1', volumes: [{ name: 'v', target: '/a/b' }], files };
    const fieldErrors = [{ pointer: '/spec/volumes/0/target' }];
    expect(world.try({ kind: 'version.create', ...app, spec })).toMatchObject({ ok: false, fieldErrors });
  });

  it('a volume under a file', () => {
    const spec = { image: 'x:1', volumes: [{ name: 'v', target: '/a/b' }], files: [file('/a')] };
    expect(world.try({ kind: 'version.create', ...app, spec })).toMatchObject({ ok: false });
  });

  it('files above the size limit for all versions of an app', () => {
    const versions = limits.appFileBytes / limits.versionFileBytes;
    const filesOf = (version: number) =>
      [0, 1].map((part) => ({ path: `/${part}`, content: `${version}.${part}.`.padEnd(limits.fileBytes, 'x') }));
    for (let version = 1; version <= versions; version++) make(filesOf(version));
    const more = { image: 'x:1', files: [{ path: '/a', content: 'one more' }] };
    const verdict = world.try({ kind: 'version.create', ...app, spec: more });
    expect(verdict).toMatchObject({ ok: false, code: 'too-large', fieldErrors: [{ pointer: '/spec/files' }] });
    expect(make(filesOf(1)).number).toBe(versions + 1);
  });
});
