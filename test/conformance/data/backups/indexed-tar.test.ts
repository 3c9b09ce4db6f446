import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterAll, expect, it } from 'vitest';
import { IndexedTar } from '../../../../agent/data/backups/places/tar/indexed-tar.ts';
import { indexTar } from '../../../../agent/data/backups/places/tar/tar-index.ts';
import { sparse } from '../../../framework/bombs/raw-tar.ts';

const cwd = mkdtempSync(join(tmpdir(), 'shoal-index-'));
afterAll(() => rmSync(cwd, { recursive: true }));
const sh = (script: string, input?: Buffer) => execFileSync('sh', ['-ec', script], { cwd, input, maxBuffer: 2 ** 26 });
const LONG = '长'.repeat(70);
const tar = sh(`mkdir -p v/d/sub v/d2 v/latin; cd v
  head -c 3000000 /dev/urandom >big; echo first >a; ln a d/outer; echo inner >d/in1; ln d/in1 d/sub/in2
  echo odd >'d/new
line *'; echo long >d/${LONG}; : >d/empty; ln -s /etc d/link; ln -s ${LONG} d/long-link; echo x >d2/x
  truncate -s 1M d/sparse; echo data >>d/sparse; truncate -s 3M d/sparse; ln d/sparse z; mkfifo pipe
  echo x >"latin/$(printf '\\377')"
  tar --create --format=posix --sparse --xattrs --blocking-factor=128 --sort=name .`);

async function store(archive: Buffer): Promise<IndexedTar> {
  const chunks = Array.from({ length: archive.length / 50_000 + 1 }, (_, at) =>
    archive.subarray(at * 50_000, (at + 1) * 50_000),
  );
  return new IndexedTar(() => Readable.from(chunks), await indexTar(Readable.from(chunks)));
}

const stored = await store(tar);
const read = async (path: string, from = stored) => buffer((await from.read(path)).chunks);
const list = (path: string, from = stored) =>
  Array.fromAsync(from.list(path), ({ name, type, sizeBytes }) => `${name} ${type} ${sizeBytes}`);

it.each(['big', 'd/outer', 'd/new\nline *', `d/${LONG}`, 'd/empty', 'd/sparse', 'z'])(
  'reads %j from GNU tar',
  async (path) => {
    expect((await read(path)).equals(readFileSync(join(cwd, 'v', path)))).toBe(true);
  },
);

it('lists hard links and sparse files with their real sizes', async () => {
  expect((await list('')).join()).toBe(
    'a file 6,big file 3000000,d directory 0,d2 directory 0,latin directory 0,pipe other 0,z file 3145728',
  );
  expect(await list('d/link')).toEqual(['link link 0']);
});

it('packs a folder that GNU tar extracts to the same files', async () => {
  const script = 'mkdir out; tar -x -C out; diff -r --no-dereference out v/d; stat -c %h out/in1';
  expect(String(sh(script, await read('d')))).toBe('2\n');
});

it.each([
  ['d/link', 'is a link'],
  ['d/link/passwd', 'does not exist'],
  ['pipe', 'special file'],
  ['latin', 'not valid UTF-8'],
])('refuses %s', (path, reason) => expect(read(path)).rejects.toThrow(reason));

it('infers the folders of an uploaded archive, and hides what is outside it', async () => {
  const uploaded = await store(sh('cd v; tar -cP d2/x ../v/a'));
  expect(await list('', uploaded)).toEqual(['d2 directory 0']);
});

it.each([randomBytes(200_000), tar.subarray(0, 200_000)])(
  'lists no entries of a broken archive (%#)',
  async (archive) => expect(store(archive)).rejects.toThrow('damaged or incomplete. Download the whole volume'),
);

it('names the limit that kept an archive from being indexed', async () => {
  const deep = sh(`tar -c --transform 's,^,${'a/'.repeat(600)},' v/a`);
  await expect(store(deep)).rejects.toThrow('limit of 512 levels');
});

it('lists a huge sparse file, but does not download its holes', async () => {
  const huge = await store(sparse('d/f', 9e14, [0]));
  expect(await list('d', huge)).toEqual(['f file 900000000000000']);
  await expect(read('d', huge)).rejects.toThrow('limit of 1 TiB');
});
