import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { totalmem } from 'node:os';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { messageOfError, ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { DockerEngine } from '../../../../foundation/docker/dockerode/docker-engine.ts';
import { type CreateContainer, dockerArch, HELPER_PREFIX } from '../../../../foundation/docker/engine.ts';
import { deadlineAfter } from '../../../../foundation/lib/deadline-after.ts';
import { makePrivateDirectory } from '../../../../foundation/lib/local-files.ts';
import { measureDirectory } from '../../../../foundation/lib/measure-directory.ts';
import { PAUSE_IMAGE } from '../../../../workloads/runtime/core/engine-garbage.ts';
import { pauseArchive } from '../../../../workloads/runtime/pause-image.ts';
import { problemOfRepository } from './address.ts';
import { findPrograms } from './find-programs.ts';
import { serveRepository } from './rest-server.ts';
import type { Repository } from './restic.ts';
import { isHopeless, isUnreadFile, resticError } from './restic-errors.ts';
import { CHANNELS, optionsOf, REST_SOCKET, runFiles } from './run-files.ts';

const MEMORY_BYTES = 2 * 1024 ** 3;
const CACHE_MAX_BYTES = 1024 ** 3;
/** An eighth of an ordinary container's weight. */
const CPU_SHARES = 128;
/** Go collects garbage more often near its limit, and exceeds it if it must. Each thread compresses with its own buffers. */
const GO_SETTINGS = {
  GOMAXPROCS: totalmem() < 1024 ** 3 ? '1' : '2',
  GOGC: '50',
  GOMEMLIMIT: `${Math.min(1_536, Math.round(totalmem() / 5 / 1024 ** 2))}MiB`,
  RESTIC_PROGRESS_FPS: '0.5',
};
const ERROR_TAIL_LENGTH = 16_384;
/** Longer than the script gives restic to remove its lock. */
const STOP_MS = 15_000;
const KILLED = 137;
/** restic has stored a snapshot that lacks some files. */
const INCOMPLETE = 3;
/** All are among Docker's defaults, so a restore can create only what an ordinary container can. */
const WRITER_CAPABILITIES = ['CHOWN', 'FOWNER', 'FSETID', 'MKNOD', 'SETFCAP'];
const NEVER = new AbortController().signal;

export interface ResticOptions {
  readonly engine: DockerEngine;
  /** A short absolute path for the cache, and for the sockets and keys of running containers. */
  readonly directory: string;
  /** `HTTPS_PROXY` and similar variables. */
  readonly proxies?: Readonly<Record<string, string | undefined>>;
  /** Where restic and the other programs are looked for. */
  readonly programFolders?: readonly string[];
}

export interface ResticRun {
  readonly args: readonly string[];
  readonly timeoutMs: number;
  /** The only data that the container sees. */
  readonly mount?: CreateContainer['files'][number];
  readonly input?: AsyncIterable<Uint8Array>;
  /** Variables that `run-restic.sh` reads. */
  readonly env?: Readonly<Record<string, string>>;
  /** Ends the run once restic has retried this many requests. */
  readonly retriesMax?: number;
  /** Apps are writing to the mount, so a file may be deleted before restic reads it. */
  readonly isLive?: boolean;
}

/** Runs the host's restic in containers that have a memory limit and a low CPU weight, and see none of its files. Only those for a target have a network. */
export class ResticContainers {
  readonly #options: Required<ResticOptions>;
  #running = 0;
  #cleaning: Promise<unknown> = Promise.resolve();

  constructor(options: Required<ResticOptions>) {
    this.#options = options;
  }

  /** Removes the containers and keys that a killed process has left behind. Later runs wait for it. */
  removeLeftovers(): void {
    const { engine, directory } = this.#options;
    const remove = async (name: string) => {
      // restic may still be removing its lock.
      await engine.wait(name, deadlineAfter(STOP_MS)).catch(() => undefined);
      await this.#remove(join(directory, name));
    };
    this.#cleaning = readdir(directory).then(
      (names) => Promise.all(names.filter((name) => name.startsWith(HELPER_PREFIX)).map(remove)),
      () => undefined,
    );
  }

  /** Yields restic's standard output, and then throws unless it has succeeded. */
  async *run(repository: Repository, run: ResticRun, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { address } = repository;
    requireValid(repository);
    const ended = new AbortController();
    const stop = AbortSignal.any([signal, ended.signal]);
    const timedOut = () =>
      new ShoalError('timeout', msg('restic.timeout', { address, minutes: run.timeoutMs / 60_000 }));
    let errors = '';
    let retries = 0;
    let unread = '';
    const timer = setTimeout(() => ended.abort(retries > 0 ? resticError(address, errors) : timedOut()), run.timeoutMs);
    await using stack = new AsyncDisposableStack();
    stack.defer(() => clearTimeout(timer));
    try {
      const { sockets, exited, logs } = await this.#start(repository, run, { stack, ended }, stop);
      const [stdin, stdout, stderr, alive] = sockets;
      if (!stdin || !stdout || !stderr || !alive) throw resticError(address, await logs());
      const interrupt = () => {
        alive.destroy();
        stdout.destroy();
      };
      stop.addEventListener('abort', interrupt);
      stack.defer(async () => {
        ended.abort();
        await Promise.race([exited.catch(() => undefined), once(deadlineAfter(STOP_MS), 'abort')]);
        stop.removeEventListener('abort', interrupt);
      });
      if (stop.aborted) interrupt();
      const errorsRead = once(stderr, 'close').catch(() => undefined);
      stderr.setEncoding('utf8').on('data', (text: string) => {
        errors = (errors + text).slice(-ERROR_TAIL_LENGTH);
        retries += text.split('retrying after').length - 1;
        if (retries > (run.retriesMax ?? Infinity) || (retries > 2 && isHopeless(text)))
          ended.abort(resticError(address, errors));
      });
      if (run.isLive)
        createInterface(stderr)
          .on('error', () => undefined)
          .on('line', (line) => {
            if (isUnreadFile(line)) unread = line;
          });
      // The input stays open after its error, because restic would take its end as that of a complete file.
      feed(stdin, run.input).catch((error: unknown) => ended.abort(error));
      yield* stdout;
      const status = await exited;
      stop.throwIfAborted();
      await errorsRead;
      if (status === KILLED) throw new ShoalError('not-ready', msg('restic.killed'));
      if (status === INCOMPLETE && run.isLive) {
        if (unread === '') return;
        throw resticError(address, unread);
      }
      if (status !== 0 || /^ignoring error for /m.test(errors))
        throw resticError(address, `${errors}${await logs()}` || `exit ${status}`);
    } catch (error) {
      if (signal.aborted) throw new ShoalError('interrupted', msg('volume-files.cancelled'));
      const cause: unknown = ended.signal.aborted ? ended.signal.reason : error;
      if (cause instanceof ShoalError) throw cause;
      throw new ShoalError('not-ready', msg('restic.failed', { address, reason: messageOfError(cause) }), { cause });
    }
  }

  async #start(
    repository: Repository,
    { args, mount, env }: ResticRun,
    { stack, ended }: { readonly stack: AsyncDisposableStack; readonly ended: AbortController },
    signal: AbortSignal,
  ) {
    const { served } = repository;
    const { engine, directory, proxies, programFolders } = this.#options;
    const programs = await findPrograms(programFolders, repository.address.startsWith('sftp:'));
    this.#running += 1;
    stack.defer(async () => {
      this.#running -= 1;
      await this.trimCache(CACHE_MAX_BYTES);
    });
    await this.#cleaning;
    const cache = join(directory, 'cache');
    await makePrivateDirectory(cache);
    const folder = stack.adopt(await mkdtemp(join(directory, HELPER_PREFIX)), (path) => this.#remove(path));
    await mkdir(join(folder, 'tmp'));
    for (const [name, content] of Object.entries(runFiles(repository, { ...proxies, ...GO_SETTINGS })))
      await writeFile(join(folder, name), content, { mode: 0o600 });
    const connections = [];
    for (const name of CHANNELS) connections.push((await listen(join(folder, name), stack)).connection);
    if (served) stack.use(await serveRepository(join(folder, REST_SOCKET), served, (error) => ended.abort(error)));
    if ((await engine.findImage(PAUSE_IMAGE, signal)) === undefined)
      await engine.importImage(PAUSE_IMAGE, pauseArchive(dockerArch(process.arch)), signal);
    const request: CreateContainer = {
      name: basename(folder),
      image: PAUSE_IMAGE,
      entrypoint: ['/bin/sh', '/work/run'],
      command: [...args, ...optionsOf(repository)],
      env: { ...programs.env, ...env, HOME: '/tmp', VOLUME: mount?.target ?? '' },
      labels: {},
      network: served ? 'none' : 'host',
      ports: [],
      volumes: [],
      files: [
        ...programs.files,
        { source: folder, target: '/work' },
        { source: join(folder, 'passwd'), target: '/etc/passwd' },
        { source: join(folder, 'tmp'), target: '/tmp', isWritable: true },
        { source: cache, target: '/cache', isWritable: true },
        ...(mount ? [mount] : []),
      ],
      memoryLimitBytes: MEMORY_BYTES,
      cpuMilli: 0,
      init: false,
      stopGraceMs: 0,
      logMaxBytes: 1024 ** 2,
      options: {
        // restic takes a lock for stale if it has its own host name and an unknown PID. Each container has its own PIDs.
        hostname: `shoal-${basename(folder).slice(HELPER_PREFIX.length)}`,
        cpuShares: CPU_SHARES,
        readOnly: true,
        ...(mount?.isWritable && { tmpfs: ['/restore:size=1m'] }),
        capDrop: ['ALL'],
        capAdd: ['DAC_OVERRIDE', ...(mount?.isWritable ? WRITER_CAPABILITIES : [])],
        securityOpt: ['no-new-privileges', 'label=disable'],
      },
    };
    // Docker would complete an aborted create after the removal.
    const id = await engine.create(request, NEVER);
    await engine.start(id, signal);
    const removed = stack.adopt(new AbortController(), (abort) => abort.abort());
    const exited = engine.wait(id, removed.signal);
    const connected = Promise.all(connections);
    // A container that ends at once may have connected without this process having noticed yet.
    const gaveUp = Promise.race([exited, once(signal, 'abort')]).then(() => once(deadlineAfter(2_000), 'abort'));
    const sockets = await Promise.race([connected, gaveUp.then((): Socket[] => [])]);
    return { sockets, exited, logs: () => engine.logsTail(id, 5, NEVER) };
  }

  /** Deletes the cache if it is larger than `maxBytes`, and returns the bytes freed. restic sets no limit, and downloads again what it misses. */
  async trimCache(maxBytes: number): Promise<number> {
    if (this.#running > 0) return 0;
    const cache = join(this.#options.directory, 'cache');
    const { sizeBytes = 0 } = (await measureDirectory(cache, NEVER).catch(() => undefined)) ?? {};
    if (this.#running > 0 || sizeBytes <= maxBytes) return 0;
    this.#cleaning = this.#cleaning.then(() => rm(cache, { recursive: true, force: true })).catch(() => undefined);
    return sizeBytes;
  }

  async #remove(folder: string): Promise<void> {
    try {
      await this.#options.engine.remove(basename(folder), NEVER);
      await rm(folder, { recursive: true, force: true });
    } catch {
      // The folder stays, so the next agent tries again.
    }
  }
}

function requireValid(repository: Repository): void {
  const problem = repository.served ? undefined : problemOfRepository(repository);
  if (problem !== undefined) throw new ShoalError('invalid-request', problem.message);
}

/** Accepts one connection on a Unix socket, until the stack is disposed of. */
async function listen(path: string, stack: AsyncDisposableStack): Promise<{ connection: Promise<Socket> }> {
  const { promise, resolve } = Promise.withResolvers<Socket>();
  let accepted: Socket | undefined;
  const server = createServer((socket) => {
    accepted = socket.on('error', () => socket.destroy());
    resolve(socket);
  });
  server.maxConnections = 1;
  stack.defer(() => {
    accepted?.destroy();
    server.close();
  });
  await once(server.listen(path), 'listening');
  return { connection: promise };
}

/** Throws only the errors of `chunks`. If a write fails, restic has ended and reports the reason. */
async function feed(socket: Socket, chunks: AsyncIterable<Uint8Array> | undefined): Promise<void> {
  for await (const chunk of chunks ?? []) {
    const error = await new Promise((resolve) => socket.write(chunk, resolve));
    if (error) return;
  }
  socket.end();
}
