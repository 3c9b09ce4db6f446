/** @module-tag long */
import { execFileSync, spawn } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, ftruncateSync, mkdtempSync, openSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import Docker from 'dockerode';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { PlacesDeps } from '../../../agent/data/backups/places/deps.ts';
import { ContainerRestic } from '../../../agent/data/backups/places/restic/container-restic.ts';
import { PROGRAM_FOLDERS } from '../../../agent/data/backups/places/restic/find-programs.ts';
import type { ServedFiles } from '../../../agent/data/backups/places/restic/restic.ts';
import { ResticPlace } from '../../../agent/data/backups/places/restic/restic-place.ts';
import { TarIndexes } from '../../../agent/data/backups/places/tar/tar-index.ts';
import { DockerEngine } from '../../../agent/foundation/docker/dockerode/docker-engine.ts';
import { systemClock } from '../../../agent/foundation/lib/system-clock.ts';
import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { verbatim } from '../../../protocol/messages/message.ts';
import type { Repository } from '../../../protocol/schemas/data/backup-target.ts';
import { BackupServers, minioProgram, newResticFolder } from '../../framework/backup-servers.ts';
import { waitFor } from '../../framework/wait.ts';
import { RealHost } from '../workloads/engine/real-host.ts';
import { LISTING, VARIED_FILES } from '../workloads/engine/volume-files.suite.ts';

const MiB = 1024 ** 2;
const host = new RealHost(`restic${process.pid}`);
const { signal } = new AbortController();
const sh = (cwd: string, script: string) => String(execFileSync('sh', ['-ec', script], { cwd }));
const fileOf = (content: Uint8Array) => ({
  source: { chunks: ReadableStream.from([content]) },
  path: '/file',
  tags: [],
});
const errorOf = (work: Promise<unknown>) =>
  work.then(
    () => 'no error',
    ({ codedMessage, message }: ShoalError) => `${codedMessage?.code} ${message}`,
  );

let servers: BackupServers;
let engine: DockerEngine;
beforeAll(async () => {
  await host.up();
  engine = new DockerEngine(host.socketPath);
  servers = await BackupServers.start(await host.cluster('pid', 'h1'), '127.0.0.1');
}, 300_000);
afterAll(async () => {
  await servers?.[Symbol.asyncDispose]();
  await host.down();
});

if (newResticFolder === undefined) it.todo('a newer restic: it needs micromamba to install one');
if (minioProgram === undefined) it.todo('restic with a real S3 server: it needs minio, or micromamba to install it');
const versions = [{ version: 'installed', folders: PROGRAM_FOLDERS }];
if (newResticFolder) versions.push({ version: 'newer', folders: [newResticFolder, ...PROGRAM_FOLDERS] });

describe.each(versions)('the $version restic', { timeout: 300_000 }, ({ version, folders }) => {
  let directory: string;
  let restic: ContainerRestic;
  let sftp: Repository;
  const locks = () => readdirSync(join(servers.folder, version, 'locks'));

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'shoal-restic-'));
    restic = new ContainerRestic({ engine, directory, programFolders: folders });
    sftp = await servers.sftp(version);
  });
  afterAll(() => {
    expect(readdirSync(directory)).toEqual(['cache']);
    rmSync(directory, { recursive: true });
  });

  async function emptyVolume(name: string): Promise<string> {
    await engine.createVolume({ name, labels: {} }, signal);
    return (await engine.volumePath(name, signal)) ?? expect.unreachable();
  }

  it('creates a repository over SFTP, and names what is wrong with its keys', async () => {
    const open = (changes: Partial<Repository>) => errorOf(restic.open({ ...sftp, ...changes }, true, signal));
    expect(await open({})).toContain('restic.no-repository');
    await restic.init(sftp, signal);
    expect.soft(await open({ passphrase: 'wrong' })).toContain('restic.wrong-passphrase');
    expect.soft(await open({ hostKey: sh(servers.folder, 'cat key.pub').trim() })).toContain('restic.host-key');
    expect.soft(await open({ sshPrivateKey: sh(servers.folder, 'cat host') })).toContain('restic.denied');
    expect.soft(await open({ address: sftp.address.replace(':2222', ':2223') })).toContain('restic.down');
  });

  it('restores owners, modes, links, attributes and holes', async () => {
    const [source, target] = [await emptyVolume(`${version}-a`), await emptyVolume(`${version}-b`)];
    sh(source, `${VARIED_FILES}; ln -s /work/passphrase secret`);
    const request = { source: { dockerName: `${version}-a` }, path: '/volumes/shop/data@1', tags: ['a=b'] };
    const { snapshotId, addedBytes } = await restic.backUp(sftp, request, signal);
    expect(addedBytes).toBeLessThan(4 * MiB);
    await restic.restoreVolume(sftp, { id: snapshotId, path: request.path, isLocking: true }, `${version}-b`, signal);
    expect(sh(target, LISTING)).toBe(sh(source, LISTING));
    expect(statSync(join(target, 'sparse')).blocks * 512).toBeLessThan(10 * MiB);
  });

  it('lists and reads single files, and follows no link', async () => {
    const [repository, dockerName] = [await servers.sftp(`${version}-files`), `${version}-files`];
    await restic.init(repository, signal);
    const source = await emptyVolume(dockerName);
    sh(source, `mkdir -p d/sub; echo one >'d/文 "*'; ln d/文* d/sub/hard; ln -s /work d/link; truncate -s 2M d/sparse`);
    const path = '/volumes/shop/data';
    const { snapshotId } = await restic.backUp(repository, { source: { dockerName }, path, tags: [] }, signal);
    const repositories = { place: 'main', of: () => repository, backUp: () => expect.unreachable() };
    const place = new ResticPlace({ restic } as unknown as PlacesDeps, repositories, new TarIndexes(systemClock));
    const ref = { place: 'main', snapshotId, path };
    const list = (folder: string, of = ref) =>
      Array.fromAsync(place.list(of, folder, signal), ({ name, type }) => `${name} ${type}`);
    const read = async (file: string) => buffer((await place.read(ref, file, signal)).chunks);
    expect.soft(await list('')).toEqual(['d directory']);
    expect.soft(await list('d')).toEqual(['link link', 'sparse file', 'sub directory', '文 "* file']);
    expect.soft(String(await read('d/文 "*'))).toBe('one\n');
    expect.soft(await errorOf(read('d/link'))).toContain('archives.not-a-file');
    expect.soft(await errorOf(read('d/link/passphrase'))).toContain('archives.no-file');
    expect.soft(await errorOf(list('', { ...ref, snapshotId: '0'.repeat(64) }))).toMatch(/^restic\./);
    execFileSync('tar', ['-x', '--one-top-level=out'], { cwd: source, input: await read('d') });
    expect(sh(source, 'diff -r --no-dereference d out')).toBe('');
  });

  /** Returns a served repository that starts with some of the files in `blobs`, and adds its own there. */
  function servedFrom(blobs: Map<Digest, Buffer>, files: Iterable<[string, number]> = []) {
    const served: ServedFiles = {
      sizes: new Map([...files].filter(([name]) => !name.startsWith('snapshots/'))),
      packBytes: 4 * MiB,
      read: ({ digest }, { start, end }) =>
        ReadableStream.from([blobs.get(digest)?.subarray(start, end) ?? expect.unreachable()]),
      async write(_file, content) {
        const bytes = await buffer(content);
        const digest: Digest = `sha256:${createHash('sha256').update(bytes).digest('hex')}` as Digest;
        blobs.set(digest, bytes);
        return digest;
      },
    };
    return { address: 'mesh', passphrase: 'correct horse', served };
  }

  it('shares the files of a served repository between backups, and prunes each without harm to the others', async () => {
    const blobs = new Map<Digest, Buffer>();
    const storedBytes = () => [...blobs.values()].reduce((sum, { length }) => sum + length, 0);
    const dockerName = `${version}-served`;
    const source = await emptyVolume(dockerName);
    const request = { source: { dockerName }, path: '/volumes/shop/data', tags: [] };
    sh(source, `${VARIED_FILES}; head -c 20M /dev/urandom >kept; head -c 30M /dev/urandom >removed`);
    const first = servedFrom(blobs);
    await restic.init(first, signal);
    const before = {
      ...(await restic.backUp(first, request, signal)),
      listing: sh(source, LISTING),
      repository: first,
    };
    // The second starts like a backup after an interruption: with packs, and without their index.
    const second = servedFrom(
      blobs,
      [...first.served.sizes].filter(([name]) => !name.startsWith('index/')),
    );
    const firstBytes = storedBytes();
    sh(source, 'rm removed; echo new >added');
    await restic.rebuildIndex(second, signal);
    const after = {
      ...(await restic.backUp(second, request, signal)),
      listing: sh(source, LISTING),
      repository: second,
    };
    expect(storedBytes() - firstBytes).toBeLessThan(MiB);
    await restic.prune(second, signal);
    expect([...second.served.sizes.values()].reduce((sum, size) => sum + size)).toBeLessThan(30 * MiB);
    for (const [at, { repository, snapshotId: id, listing }] of [before, after].entries()) {
      const target = await emptyVolume(`${dockerName}-${at}`);
      await restic.restoreVolume(repository, { id, path: request.path }, `${dockerName}-${at}`, signal);
      expect(sh(target, LISTING)).toBe(listing);
    }
  });

  it('reads only the changed files after a preparation, and misses no write that keeps the times', async () => {
    const dockerName = `${version}-prepared`;
    const source = await emptyVolume(dockerName);
    const request = { source: { dockerName }, path: '/volumes/shop/data', tags: [] };
    sh(source, 'for name in idle mapped rewritten removed; do echo old >$name; done; chown 70:70 *');
    const repository = servedFrom(new Map());
    await restic.init(repository, signal);
    const ageMs = () => Date.now() - statSync(join(source, 'removed')).ctimeMs;
    await waitFor('the files to be older than the margin', () => ageMs() > 3_500);

    const startedAtMs = Date.now();
    const script = `import mmap, sys
file = open('mapped', 'r+b')
memory = mmap.mmap(file.fileno(), 0)
for line in sys.stdin: memory[:3] = line[:3].encode(); print(flush=True)`;
    const writer = spawn('python3', ['-c', script], { cwd: source });
    const writeMapped = (text: string) => writer.stdin.write(`${text}\n`) && once(writer.stdout, 'data');
    // restic reads the keys after the sync, so this page is dirty while restic reads it, and its next write sets no time.
    const { read, write } = repository.served;
    let dirtied: unknown;
    repository.served.read = async function* (...args) {
      dirtied ??= writeMapped('one');
      await dirtied;
      yield* read(...args);
    };
    repository.served.write = async (file, ...rest) => {
      if (file.type === 'snapshots') await writeMapped('two');
      return write(file, ...rest);
    };
    const live = { ...request, source: { dockerName, isLive: true }, isPreparation: true };
    const { snapshotId } = await restic.backUp(repository, live, signal);
    repository.served.write = write;
    writer.stdin.end();
    await once(writer, 'exit');
    sh(source, 'touch -r rewritten added; echo new >rewritten; touch -r added rewritten; rm removed');

    // A file that is read returns to the page cache.
    sh(source, 'dd if=idle iflag=nocache count=0 status=none');
    const { snapshotId: id } = await restic.backUp(
      repository,
      { ...request, parent: { snapshotId, startedAtMs } },
      signal,
    );
    expect(sh(source, 'fincore --noheadings --output PAGES idle').trim()).toBe('0');
    repository.served.sizes.delete(`snapshots/${snapshotId}`);
    const target = await emptyVolume(`${dockerName}-restored`);
    await restic.restoreVolume(repository, { id, path: request.path }, `${dockerName}-restored`, signal);
    expect(sh(target, 'cat idle mapped rewritten')).toBe('old\ntwo\nnew\n');
    expect(sh(target, LISTING)).toBe(sh(source, LISTING));
  });

  it('ends with the error of a served repository', async () => {
    const repository = servedFrom(new Map());
    await restic.init(repository, signal);
    repository.served.write = () => Promise.reject(new ShoalError('disk-full', verbatim('over the budget')));
    expect(await errorOf(restic.backUp(repository, fileOf(randomBytes(MiB)), signal))).toContain('over the budget');
  });

  it('hides its secrets and keeps a live lock, and leaves no snapshot or lock when its input fails', async () => {
    const input = Promise.withResolvers<Uint8Array>();
    const chunks = (async function* () {
      yield* [randomBytes(MiB), input.promise];
    })();
    const result = errorOf(restic.backUp(sftp, { source: { chunks }, path: '/broken', tags: [] }, signal));
    await waitFor('the lock', () => locks().length > 0);
    const docker = new Docker({ socketPath: host.socketPath });
    const [container] = await docker.listContainers();
    expect(JSON.stringify(await docker.getContainer(container?.Id ?? '').inspect())).not.toMatch(/horse|PRIVATE KEY/);
    await restic.unlock(sftp, signal);
    expect.soft(await errorOf(restic.prune(sftp, signal))).toContain('restic.locked');
    input.reject(new ShoalError('not-found', verbatim('the source broke')));
    expect(await result).toContain('the source broke');
    expect(locks()).toEqual([]);
    expect(await restic.snapshots(sftp, signal)).toMatchObject([{ path: '/volumes/shop/data@1', tags: ['a=b'] }]);
  });

  it('backs up a host path whose files are deleted meanwhile, but not a volume that is deleted', async () => {
    const repository = await servers.sftp(`${version}-live`);
    await restic.init(repository, signal);
    const dockerName = `${version}-live`;
    const hostPath = await emptyVolume(dockerName);
    // restic lists the folder, and then reads only a few files at a time. It cannot finish these before they are cut.
    const large = [...'abcdef'].map((name) => openSync(join(hostPath, name), 'w'));
    using _ = { [Symbol.dispose]: () => large.forEach(closeSync) };
    const resize = (bytes: number) => large.forEach((file) => void ftruncateSync(file, bytes));
    resize(100_000 * MiB);
    sh(hostPath, 'touch $(seq -f z%g 200)');
    const onProgress = (bytes: number) => {
      if (bytes === 0) return;
      sh(hostPath, 'rm -f z*');
      resize(0);
    };
    await restic.backUp(repository, { source: { hostPath }, path: '/hosts/h1/srv', tags: [], onProgress }, signal);

    resize(100_000 * MiB);
    const reading = Promise.withResolvers<number>();
    const request = { source: { dockerName }, path: '/volumes/a/b', tags: [], onProgress: reading.resolve };
    const result = errorOf(restic.backUp(repository, request, signal));
    expect(await Promise.race([reading.promise, result])).toBeTypeOf('number');
    await engine.removeVolume(dockerName, signal);
    resize(0);
    expect(await result).toMatch(/volume-files.not-found|restic.failed/);
  });

  it('finds a corrupt pack', async () => {
    await restic.check(sftp, 1, 1, signal);
    sh(
      join(servers.folder, version),
      'printf damaged | dd of=$(ls -S data/*/* | head -1) seek=9 conv=notrunc status=none',
    );
    expect(await errorOf(restic.check(sftp, 1, 1, signal))).toContain('restic.damaged');
  });

  it('says that the server is full', async () => {
    const small = await servers.sftp(`small/${version}`);
    await restic.init(small, signal);
    expect(await errorOf(restic.backUp(small, fileOf(randomBytes(4 * MiB)), signal))).toContain('restic.full');
  });

  it.runIf(minioProgram)('stores, reads and prunes a stream in S3, and names what is wrong with its keys', async () => {
    const s3 = await servers.s3(version);
    const { caCertificate: _ca, ...untrusted } = s3;
    const open = (repository: Repository) => errorOf(restic.open(repository, true, signal));
    expect(await open(s3)).toContain('restic.no-repository');
    await restic.init(s3, signal);
    expect.soft(await open({ ...s3, secretAccessKey: 'wrong-key' })).toContain('restic.denied');
    expect.soft(await open(untrusted)).toContain('restic.certificate');
    expect.soft(await open({ ...s3, address: s3.address.replace(':9000', ':9009') })).toContain('restic.down');
    const content = randomBytes(5 * MiB);
    const { snapshotId, sizeBytes } = await restic.backUp(s3, fileOf(content), signal);
    expect(sizeBytes).toBe(content.length);
    expect(content.equals(await buffer(restic.read(s3, snapshotId, '/file', signal)))).toBe(true);
    await restic.forget(s3, [snapshotId], signal);
    await restic.prune(s3, signal);
    expect(await restic.snapshots(s3, signal)).toEqual([]);
  });
});
