import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { readFileOrDirectory } from '../../../agent/cli/local-directory.ts';
import { mergeFiles, parseConfigFile } from '../../../agent/cli/parse/config-file.ts';
import { parseSpecFile } from '../../../agent/cli/parse/spec-file.ts';
import { limits } from '../../../protocol/limits.ts';

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'shoal-directory-'));
  mkdirSync(join(root, 'bin'));
  writeFileSync(join(root, 'a.conf'), 'a');
  writeFileSync(join(root, 'bin/run'), 'b', { mode: 0o700 });
});
afterEach(() => rmSync(root, { recursive: true }));

const ship = (suffix = '') => parseConfigFile(`${root}:/etc/app${suffix}`, readFileOrDirectory);
const directory = '/etc/app';

describe('a local directory', () => {
  it('is shipped with its folders, executable bits and inner links', async () => {
    symlinkSync('../a.conf', join(root, 'bin/link'));
    const files = [
      { path: '/etc/app/a.conf', directory, content: 'a' },
      { path: '/etc/app/bin/link', directory, content: 'a' },
      { path: '/etc/app/bin/run', directory, content: 'b', mode: '0555' },
    ];
    expect(ship('/')).toEqual(files);
    expect(ship(':0640').map(({ mode }) => mode)).toEqual(['0640', '0640', '0750']);
    const { spec } = await parseSpecFile(
      `files: [{path: /etc/app, source: ${root}, uid: 7}]`,
      'a',
      readFileOrDirectory,
    );
    expect(spec.files).toEqual(files.map((file) => ({ ...file, uid: 7 })));
  });

  it('replaces everything that an earlier version had below its path', () => {
    const kept = { path: '/etc/application', content: '' };
    const base = [kept, { path: '/etc/app/old', directory, content: '' }];
    expect(mergeFiles(base, ship())).toEqual([kept, ...ship()]);
  });

  it('sends text as base64 if escaping would make it much larger', () => {
    writeFileSync(join(root, 'a.conf'), '\u0001'.repeat(3_000));
    expect(ship()[0]?.contentBase64).toHaveLength(4_000);
  });

  const fill = (count: number, sizeBytes: number) => () => {
    for (let index = 0; index < count; index++) writeFileSync(join(root, `f${index}`), Buffer.alloc(sizeBytes));
  };
  it.each<readonly [string, () => unknown]>([
    ['x is a symbolic link that leaves', () => symlinkSync(import.meta.filename, join(root, 'x'))],
    ['x is a symbolic link to its own parent', () => symlinkSync('..', join(root, 'bin/x'))],
    ['x: no such file', () => symlinkSync('gone', join(root, 'x'))],
    ['has more than 512 files', fill(limits.files, 0)],
    ['per file', fill(1, limits.fileBytes + 1)],
    ['is larger than the limit of 2', fill(2, limits.fileBytes)],
  ])('is refused: %s', (text, prepare) => {
    prepare();
    expect(ship).toThrow(text);
  });
});
