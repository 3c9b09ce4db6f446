import { on, once } from 'node:events';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { createServer, type Socket } from 'node:net';
import { basename, join } from 'node:path';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg, verbatim } from '../../../protocol/messages/message.ts';
import type { DockerEngine } from '../../docker/dockerode/docker-engine.ts';
import { isDiskFull } from '../../docker/dockerode/errors.ts';
import { type CreateContainer, dockerArch, HELPER_PREFIX } from '../../docker/engine.ts';
import { deadlineAfter } from '../../lib/deadline-after.ts';
import { makePrivateDirectory } from '../../lib/local-files.ts';
import { PAUSE_IMAGE, pauseArchive } from '../../runtime/pause-image.ts';
import { findHostPrograms, type HostPrograms } from './host-programs.ts';

/** rsync and tar need a few MiB, and more for each hard link. */
const MEMORY_BYTES = 2 * 1024 ** 3;
const CONNECTIONS_MAX = 8;
const ERROR_LINES = 20;
const REASON_LENGTH_MAX = 400;
const TAR_FATAL = 2;
const CONNECT_TIMEOUT_MS = 60_000;
/** All are among Docker's defaults, so a helper can create only what an ordinary container can. */
const WRITER_CAPABILITIES = ['CHOWN', 'FOWNER', 'FSETID', 'MKNOD', 'SETFCAP'];
const NEVER = new AbortController().signal;

/** The arguments of `helper.sh`. */
type HelperCommand =
  | readonly ['send', 'live' | 'final']
  | readonly ['receive' | 'archive' | 'extract']
  | readonly ['connect', address: string, port: string]
  | readonly ['prepare' | 'hold', ...string[]];

interface HelperInputs {
  /** Lists of paths in the volume, by the name of the file in `/work` that gets them. */
  readonly lists?: Readonly<Record<string, readonly string[]>>;
  readonly volumes?: CreateContainer['volumes'];
}

/** A running helper container. Disposing of it removes the container and closes its connections. */
export interface Helper extends AsyncDisposable {
  /** Resolves when the helper has succeeded. Rejects with the reason if it fails or the signal aborts. */
  readonly done: Promise<void>;
  /** Waits for the helper's next connection to the agent. Rejects if the helper fails or is disposed of. */
  accept(): Promise<Socket>;
}

/** Runs `helper.sh` in containers that see nothing of the host but one volume and a few programs. One with a volume has no network. */
export class HelperContainers {
  readonly #engine: DockerEngine;
  readonly #directory: string;
  readonly #leftovers: Promise<string[]>;
  #programs: HostPrograms | undefined;

  /** @param directory holds one folder for each helper, named like its container */
  constructor(engine: DockerEngine, directory: string) {
    this.#engine = engine;
    this.#directory = directory;
    this.#leftovers = readdir(directory).catch(() => []);
  }

  /** Removes the helpers of an agent that was killed. */
  async removeLeftovers(): Promise<void> {
    for (const name of await this.#leftovers) await this.#remove(join(this.#directory, name));
  }

  /** Checks whether a container on Docker's default bridge can connect to a TCP port. @throws ShoalError if no helper can run */
  async canConnect(address: string, port: number): Promise<boolean> {
    await using helper = await this.start(
      undefined,
      ['connect', address, String(port)],
      deadlineAfter(CONNECT_TIMEOUT_MS),
    );
    return await helper.done.then(
      () => true,
      () => false,
    );
  }

  async start(
    volumePath: string | undefined,
    command: HelperCommand,
    signal: AbortSignal,
    { lists = {}, volumes = [] }: HelperInputs = {},
  ): Promise<Helper> {
    const engine = this.#engine;
    await using stack = new AsyncDisposableStack();
    await this.#leftovers;
    await makePrivateDirectory(this.#directory);
    const folder = stack.adopt(await mkdtemp(join(this.#directory, HELPER_PREFIX)), (path) => this.#remove(path));
    for (const [name, paths] of Object.entries(lists))
      await writeFile(join(folder, name), paths.map((path) => `/volume/${path}\0`).join(''));
    const ended = stack.adopt(new AbortController(), (abort) => abort.abort());
    const accept = await listen(join(folder, 'socket'), AbortSignal.any([signal, ended.signal]));
    if ((await engine.findImage(PAUSE_IMAGE, signal)) === undefined)
      await engine.importImage(PAUSE_IMAGE, pauseArchive(dockerArch(process.arch)), signal);
    const programs = this.#programs ?? (await findHostPrograms());
    // They are kept only after a success, because an upgrade of the host can change the libraries.
    this.#programs = undefined;
    // Docker would complete an aborted create after the removal.
    const id = await engine.create({ ...programs, ...helperRequest(volumePath, folder, command), volumes }, NEVER);
    await engine.start(id, signal);
    const done = engine.wait(id, signal).then(async (status) => {
      if (status !== 0) throw failureOf(command, status, await engine.logsTail(id, ERROR_LINES, signal));
      this.#programs = programs;
    });
    done.catch(() => {});
    const resources = stack.move();
    return {
      done,
      accept: () => {
        const next = accept();
        return Promise.race([next, done.then(() => next)]);
      },
      [Symbol.asyncDispose]: () => resources.disposeAsync(),
    };
  }

  async #remove(folder: string): Promise<void> {
    try {
      await this.#engine.remove(basename(folder), NEVER);
      await rm(folder, { recursive: true, force: true });
    } catch {
      // The folder stays, so the next agent tries again.
    }
  }
}

/** Listens until the signal aborts, and returns a function that takes the next connection. */
async function listen(path: string, signal: AbortSignal): Promise<() => Promise<Socket>> {
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    const destroy = () => socket.destroy();
    signal.addEventListener('abort', destroy);
    socket.on('error', destroy).on('close', () => signal.removeEventListener('abort', destroy));
  });
  server.maxConnections = CONNECTIONS_MAX;
  const connections = on(server, 'connection', { signal });
  await once(server.listen({ path, signal }), 'listening', { signal });
  return async () => {
    const { value } = await connections.next();
    signal.throwIfAborted();
    return value?.[0];
  };
}

function helperRequest(
  volumePath: string | undefined,
  folder: string,
  command: HelperCommand,
): Omit<CreateContainer, keyof HostPrograms | 'volumes'> {
  const [verb] = command;
  const isWriter = verb === 'receive' || verb === 'extract' || verb === 'prepare';
  const volumeBinds = volumePath === undefined ? [] : [`${volumePath}:/volume:${isWriter ? 'rw' : 'ro'}`];
  return {
    name: basename(folder),
    image: PAUSE_IMAGE,
    command,
    labels: {},
    ...(verb !== 'connect' && { network: 'none' }),
    ports: [],
    memoryLimitBytes: MEMORY_BYTES,
    cpuMilli: 0,
    init: false,
    stopGraceMs: 0,
    logMaxBytes: 1024 ** 2,
    options: {
      // Mounting by name would make the helper a user of the volume, and would recreate a volume that was just removed.
      binds: [...volumeBinds, `${folder}:/work:${verb === 'extract' ? 'ro' : 'rw'}`],
      readOnly: true,
      capDrop: ['ALL'],
      capAdd: ['DAC_OVERRIDE', ...(isWriter ? WRITER_CAPABILITIES : [])],
      securityOpt: ['no-new-privileges', 'label=disable'],
    },
  };
}

function failureOf([verb]: HelperCommand, status: number, output: string): ShoalError {
  // tar reports a short write without its cause.
  if (isDiskFull(output) || /: Wrote only \d+ of/.test(output))
    return new ShoalError('disk-full', msg('volume-files.disk-full'));
  const reason = verbatim(output.replaceAll('\n', '; ').slice(0, REASON_LENGTH_MAX) || `exit ${status}`);
  return verb === 'extract' && status === TAR_FATAL
    ? new ShoalError('invalid-request', msg('volume-files.bad-archive', { reason }))
    : new ShoalError('not-ready', msg('volume-files.failed', { reason }));
}
