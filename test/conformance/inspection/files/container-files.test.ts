import { execFile, execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import fs from 'node:fs';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Duplex, PassThrough, Readable, type Writable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { promisify } from 'node:util';
import { gzipSync } from 'node:zlib';
import { type Header, pack } from 'tar-stream';
import { beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import { localTree } from '../../../../agent/cli/local-tree.ts';
import { systemClock } from '../../../../agent/foundation/lib/system-clock.ts';
import { BLOCK_BYTES, BlockWriter, ContainerTree } from '../../../../agent/inspection/files/container-tree.ts';
import { committedConfig } from '../../../../agent/inspection/files/core/committed-config.ts';
import { parseEntries } from '../../../../agent/inspection/files/core/parse-entries.ts';
import { SERVE_FILES_SH } from '../../../../agent/inspection/files/programs/generated.ts';
import { serveSftp } from '../../../../agent/inspection/files/sftp/serve-sftp.ts';
import { SftpSession } from '../../../../agent/inspection/files/sftp/sftp-session.ts';
import { packFiles, unpackFiles } from '../../../../protocol/inspection/file-archive.ts';

/** The types of Node.js know only a pair of web streams. */
const duplexOf = (readable: Readable, writable: Writable) => Duplex.from({ readable, writable } as never);

const large = randomBytes(2 * BLOCK_BYTES + 17);
const ODD_NAME = "-r $(touch injected) '\\ é*";
let root: string;
const at = (path: string) => join(root, path);

beforeEach(() => {
  root = fs.mkdtempSync(join(tmpdir(), 'shoal-files-'));
  fs.mkdirSync(at('source/sub'), { recursive: true });
  fs.writeFileSync(at('source/sub/large'), large, { mode: 0o500 });
  fs.utimesSync(at('source/sub/large'), 1e9, 1e9);
  return () => fs.rmSync(root, { recursive: true });
});

/** Runs the script on this machine, with `root` as its working directory. */
function connect(tools = 'coreutils'): Promise<ContainerTree> {
  fs.mkdirSync(at('bin'));
  if (tools === 'busybox') execFileSync('busybox', ['--install', '-s', at('bin')]);
  const { stdin, stdout } = spawn('sh', ['-c', SERVE_FILES_SH], { cwd: root, env: { PATH: `${at('bin')}:/bin` } });
  onTestFinished(() => void stdin.end());
  return ContainerTree.connect(duplexOf(stdout, stdin), systemClock);
}

function expectLarge(path: string): void {
  expect(fs.readFileSync(at(path)).equals(large)).toBe(true);
  expect(fs.statSync(at(path))).toMatchObject({ mode: 0o100500, mtimeMs: 1e12 });
}

describe.each(['coreutils', 'busybox'])('the files of a container with %s', (tools) => {
  it('are copied in and out with their modes, times, links and unusual names', async () => {
    const tree = await connect(tools);
    fs.writeFileSync(at(`source/${ODD_NAME}`), '');
    fs.symlinkSync('/etc/passwd', at('source/.link'));
    const copied = { files: 3, sizeBytes: large.length };
    expect(await unpackFiles(tree, '-in', packFiles(localTree, at('source')))).toEqual(copied);
    expect(await unpackFiles(localTree, at('out'), packFiles(tree, '-in'))).toEqual(copied);
    expectLarge('out/sub/large');
    expect(fs.readlinkSync(at('out/.link'))).toBe('/etc/passwd');
    expect(fs.readdirSync(at('out')).sort()).toEqual([ODD_NAME, '.link', 'sub']);
    expect(fs.existsSync(at('injected'))).toBe(false);
  });

  it('stay usable after errors, and never run the data of a failed write', async () => {
    const tree = await connect(tools);
    const writer = new BlockWriter(tree, 'missing/file', 0);
    await writer.write(Buffer.from('mkdir\n./injected\n700\n0\n'.repeat(10_000)));
    await expect(writer.flush()).rejects.toMatchObject({ code: 'not-found' });
    await expect(writer.write(Buffer.from('more'))).rejects.toMatchObject({ code: 'not-found' });
    await expect(tree.create('missing/file')).rejects.toMatchObject({ code: 'not-found' });
    await expect(tree.list('missing')).rejects.toMatchObject({ code: 'not-found' });
    await expect(tree.stat('a\nb')).rejects.toMatchObject({ code: 'invalid-request' });
    await expect(tree.readBlock('/dev/zero', 0)).rejects.toThrow('Not a regular file');
    expect((await tree.list('.')).map(({ name }) => name)).toEqual(['bin', 'source']);
  });

  it("are served to OpenSSH's sftp", async () => {
    const audited: string[] = [];
    const session = new SftpSession(await connect(tools), (action, paths, running) => {
      audited.push(`${action} ${paths}`);
      return running;
    });
    await using server = createServer({ allowHalfOpen: true }, (socket) => {
      const write = async (packet: Buffer) => void socket.write(packet);
      void serveSftp({ input: socket, write, warn: async () => {} }, session).finally(() => socket.destroy());
    });
    await once(server.listen(at('socket')), 'listening');
    fs.writeFileSync(at('partial'), large.subarray(0, 1_001));
    const commands = [
      'put -rp source in',
      'rename in moved',
      'get -rp moved out',
      'ln -s moved link',
      'ls -l link/sub',
    ];
    const more = ['reput source/sub/large partial', 'rm moved/sub/large', 'rmdir moved/sub'];
    fs.writeFileSync(at('batch'), [...commands, ...more].join('\n'));
    const { stdout } = await promisify(execFile)('sftp', ['-b', 'batch', '-D', 'socat - UNIX:socket'], { cwd: root });
    expect(stdout).toMatch(new RegExp(`-r-x------ .* ${large.length} Sep .*large`));
    expectLarge('out/sub/large');
    expect(fs.readFileSync(at('partial')).equals(large)).toBe(true);
    expect(fs.readdirSync(at('moved'))).toEqual([]);
    expect(audited).toContain(`sftpWrite ${at('in/sub/large')}`);
    expect(audited).toContain(`sftpRead ${at('moved/sub/large')}`);
  });
});

describe('unpacking', () => {
  type Entry = Partial<Header> & { name: string };
  const link = (name: string, linkname: string): Entry => ({ name, type: 'symlink', linkname });
  async function unpack(destination: string, entries: readonly Entry[]) {
    const archive = pack();
    for (const entry of entries) archive.entry(entry, '');
    archive.finalize();
    return unpackFiles(localTree, at(destination), Readable.from([gzipSync(await buffer(archive))]));
  }

  it.each<[string, string, Entry[]]>([
    ['a parent path', 'source', [{ name: 'a/../../escaped' }]],
    ['a path through a link', 'source', [link('a', '..'), { name: 'a/escaped' }]],
    ['a link as the destination', 'new', [link('a', '.'), { name: 'a/escaped' }]],
    [
      'a link in place of a directory',
      'source',
      [{ name: 'a', type: 'directory' }, link('a', '..'), { name: 'a/escaped' }],
    ],
    ['a device', '.', [{ name: 'escaped', type: 'block-device' }]],
  ])('refuses %s', async (_, destination, entries) => {
    await expect(unpack(destination, entries)).rejects.toThrow(/Cannot unpack|directory/);
    expect(fs.existsSync(at('escaped'))).toBe(false);
  });

  it('replaces a link instead of writing through it, and drops setuid', async () => {
    await unpack('source', [link('a', '../escaped'), { name: 'a', mode: 0o4700 }]);
    expect(fs.lstatSync(at('source/a')).mode).toBe(0o100700);
    expect(fs.existsSync(at('escaped'))).toBe(false);
  });

  it.each([
    ['source/new/', 'source/new/'],
    ['nope/dir/', 'nope/dir/'],
    ['nope/file', 'nope'],
  ])('names the missing directory of %s', async (destination, directory) => {
    const file = packFiles(localTree, at('source/sub/large'));
    await expect(unpackFiles(await connect(), destination, file)).rejects.toThrow(`${directory} does not exist`);
  });

  it('removes the incomplete file of a truncated upload', async () => {
    const file = (await buffer(packFiles(localTree, at('source/sub/large')))).subarray(0, -1_000);
    await expect(unpackFiles(await connect(), 'copy', Readable.from([file]))).rejects.toThrow('incomplete');
    expect(fs.existsSync(at('copy'))).toBe(false);
  });
});

describe('a hostile container', () => {
  it('cannot list names outside the directory', () => {
    const output = ['..', '../a', '/a', 'fine'].map((name) => `81a4 1 0 0 1 ${name}/\n`).join('');
    expect(parseEntries(output).map(({ name }) => name)).toEqual(['fine']);
  });

  it('cannot send an endless response', async () => {
    const stream = duplexOf(fs.createReadStream('/dev/zero'), new PassThrough());
    await expect(ContainerTree.connect(stream, systemClock)).rejects.toMatchObject({ cause: { code: 'too-large' } });
    expect(stream.destroyed).toBe(true);
  });
});

it("a committed image has the container's command, but not its environment, labels or health check", () => {
  const { config } = committedConfig({
    platform: {},
    imageConfig: { Env: ['PATH=/bin'], Cmd: ['old'], Labels: { vendor: 'x', 'shoal.app': 'x' } },
    containerConfig: { Env: ['KEY=secret'], Cmd: ['new'], Labels: { 'shoal.mesh': 'x' }, Healthcheck: {} },
  });
  expect(config).toEqual({ Env: ['PATH=/bin'], Cmd: ['new'], Labels: { vendor: 'x' } });
});
