import { hash } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, describe, expect, it } from 'vitest';
import { resolveDestination } from '../../../../agent/foundation/access/destination.ts';
import { GitProgram } from '../../../../agent/stacks/builds/source/git-program.ts';
import { selectSource } from '../../../../agent/stacks/builds/source/select-source.ts';
import { withProjectFiles } from '../../../../agent/stacks/builds/source/with-project-files.ts';
import { Forge, type ForgeFile, type ForgeRepository } from '../../../framework/forge.ts';
import { readTar } from '../../../framework/read-tar.ts';

const forge = await Forge.start();
const directory = mkdtempSync(join(tmpdir(), 'shoal-lfs-'));
const git = new GitProgram({
  directory,
  resolve: async (server) => (server.host.endsWith('.test') ? ['127.0.0.1'] : resolveDestination(server)),
});
const { signal } = new AbortController();
const attributes = { '.gitattributes': '*.png filter=lfs diff=lfs merge=lfs -text' };
const oid = hash('sha256', 'image');
const storage = forge.repository('storage');
const pointer = storage.lfs('image');

let count = 0;
let repository: ForgeRepository;
let requests: { url: string; authorization: string | undefined }[];
/** Replaces the response to a request to the repository's own LFS server, if it returns a value. */
let respond: (path: string, response: ServerResponse) => unknown;

beforeEach(() => {
  repository = forge.repository(`app${++count}`);
  repository.token = 'the-token';
  repository.lfs('image');
  requests = [];
  respond = () => false;
  forge.intercept = ({ url = '', headers: { authorization } }, response) => {
    if (!url.includes('/lfs/')) return false;
    requests.push({ url, authorization });
    return url.startsWith('/app') && Boolean(respond(url, response));
  };
});

afterAll(async () => {
  await forge[Symbol.asyncDispose]();
  rmSync(directory, { recursive: true });
});

function checkOut(files: Record<string, ForgeFile> = {}) {
  const commit = repository.commit({ ...attributes, 'logo.png': pointer, ...files });
  const url = `http://forge.test:${forge.port}/app${count}.git`;
  const request = { ref: 'refs/heads/main', commit, submodules: true, maxBytes: 2 ** 20 };
  return git.checkout({ url, login: { type: 'token', token: 'the-token' } }, request, signal);
}

async function contextOf(files?: Record<string, ForgeFile>) {
  await using checkout = await checkOut(files);
  const { entries } = await selectSource(checkout.tree, { type: 'dockerfile', dockerfileInline: '' });
  return await readTar(checkout.archive(entries));
}

it('packs the content of the files that git would smudge, also in submodules', async () => {
  const library = forge.repository('library');
  library.token = repository.token;
  const files = await contextOf({
    'a/页 1.png': { mode: '100755', content: repository.lfs('x'.repeat(200_000)) },
    'copy.png': pointer,
    'plain.png': 'committed without LFS',
    'example.txt': pointer,
    '.dockerignore': 'unused.png',
    'unused.png': storage.lfs('never uploaded'),
    '.gitmodules': '[submodule "lib"]\npath = lib\nurl = ../library.git',
    lib: { mode: '160000', content: library.commit({ ...attributes, 'icon.png': library.lfs('icon') }) },
  });
  expect(files).toMatchObject({
    'logo.png': 'image',
    'copy.png': 'image',
    'a/页 1.png*': 'x'.repeat(200_000),
    'plain.png': 'committed without LFS',
    'example.txt': pointer,
    'lib/icon.png': 'icon',
  });
  expect(requests.filter(({ url }) => url.endsWith('/batch'))).toHaveLength(2);
});

it('downloads a file only when it is read, and tries again after a server error', async () => {
  await using checkout = await checkOut();
  expect([await checkout.tree.stat('logo.png'), requests]).toMatchObject([{ sizeBytes: 5 }, []]);
  respond = (_, response) => requests.length === 2 && response.writeHead(503).end();
  expect(await withProjectFiles(checkout.tree, '/', (files) => String(files.read('/logo.png')))).toBe('image');
});

it.each([
  ['missing', storage.lfs('other'), /Git LFS file "logo.png".*git lfs push/],
  ['too large', pointer.replace('size 5', 'size 2000000'), /Raise the disk limit/],
  ['longer than its pointer says', pointer.replace('size 5', 'size 4'), /size or hash differs/],
  ['encoded by an extension', pointer.replace('oid', `ext-0-zip sha256:${oid}\noid`), /needs an extension/],
])('fails if an object is %s', async (_, file, reason) => {
  await expect(contextOf({ 'logo.png': file })).rejects.toThrow(reason);
});

it('refuses other content of the same size', async () => {
  repository.lfsObjects.set(oid, 'virus');
  await expect(contextOf()).rejects.toThrow('size or hash differs');
});

it('refuses an endless or oversized response', async () => {
  respond = (location, response) => response.writeHead(307, { location }).end();
  await expect(contextOf()).rejects.toThrow('too many redirects');
  respond = (_, response) => response.end(`${' '.repeat(2 ** 21)}{"objects":[]}`);
  await expect(contextOf()).rejects.toThrow('not valid');
});

it("logs in if .lfsconfig names the repository's own server", async () => {
  expect(await contextOf({ '.lfsconfig': `[lfs]\nurl = git@forge.test:app${count}` })).toMatchObject({
    'logo.png': 'image',
  });
});

const detours: Record<string, (server: string) => ReturnType<typeof contextOf>> = {
  '.lfsconfig': (server) => contextOf({ '.lfsconfig': `[lfs]\nurl = ${server}` }),
  'a link': (server) => {
    respond = (_, response) =>
      response.end(JSON.stringify({ objects: [{ oid, actions: { download: { href: `${server}/objects/${oid}` } } }] }));
    return contextOf();
  },
  'a redirect': (server) => {
    respond = (path, response) =>
      path.endsWith(oid) && response.writeHead(302, { location: `${server}/objects/${oid}` }).end();
    return contextOf();
  },
};

describe.each(Object.entries(detours))('a server named by %s', (_, contextFrom) => {
  const serverAt = (host: string) => `http://${host}:${forge.port}/storage.git/info/lfs`;
  const logins = () =>
    new Set(requests.filter(({ url }) => url.startsWith('/storage')).map(({ authorization }) => authorization));

  it.each(['forge.test', 'other.test'])('gets no token on %s', async (host) => {
    expect(await contextFrom(serverAt(host))).toMatchObject({ 'logo.png': 'image' });
    expect([...logins()]).toEqual([undefined]);
  });

  it('cannot be on loopback or on disk', async () => {
    await expect(contextFrom(serverAt('127.0.0.1'))).rejects.toThrow('loopback');
    await expect(contextFrom('file:///etc')).rejects.toThrow(/not (valid|supported)/);
    expect([...logins()]).toEqual([]);
  });
});
