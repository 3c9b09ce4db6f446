import { spawn } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { rm, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { measureDirectory } from '../../../foundation/lib/measure-directory.ts';
import type { GitConnection } from './git-connection.ts';

/** For each process. git runs inside the agent's memory limit, and a small pack can expand to gigabytes. */
const MEMORY_BYTES_MAX = 256 * 1_024 ** 2;
const OUTPUT_BYTES_MAX = 16 * 1_024 ** 2;
const ERROR_LINES_MAX = 16;
const ERROR_LINE_CHARACTERS_MAX = 2_048;
const DISK_CHECK_MS = 500;
const EXIT_NOT_FOUND = 127;

const CONFIG = Object.entries({
  'protocol.version': '2',
  'http.followRedirects': 'false',
  'http.lowSpeedLimit': '1',
  'http.lowSpeedTime': '60',
  // Keeps a download in one file, to which the file size limit applies.
  'fetch.unpackLimit': '1',
  'maintenance.auto': 'false',
  'pack.threads': '1',
  // Paths go into an index, but never onto a file system.
  'core.protectNTFS': 'false',
  'core.fsync': 'none',
  'core.bigFileThreshold': '8m',
  'core.deltaBaseCacheLimit': '32m',
  'versionsort.suffix': '-',
});

/** Makes the kernel kill git instead of the agent, if several processes together exhaust the agent's memory limit. */
function preferForOomKill(pid: number | undefined): void {
  try {
    writeFileSync(`/proc/${pid}/oom_score_adj`, '1000');
  } catch {
    // The process did not start, or has already ended.
  }
}

/** A temporary directory of bare repositories, and the git processes in it. Disposing of it ends them and deletes it. */
export class GitWorkspace implements AsyncDisposable {
  readonly directory: string;
  readonly signal: AbortSignal;
  readonly #maxBytes: number;
  readonly #abort = new AbortController();
  readonly #running = new Set<Promise<unknown>>();

  private constructor(directory: string, maxBytes: number, signal: AbortSignal) {
    this.directory = directory;
    this.#maxBytes = maxBytes;
    this.signal = AbortSignal.any([signal, this.#abort.signal]);
  }

  /** Takes over an empty directory. It may grow to `maxBytes`, or to half of the free disk space if that is less. */
  static async open(directory: string, maxBytes: number, signal: AbortSignal): Promise<GitWorkspace> {
    const { bavail, bsize } = await statfs(directory);
    return new GitWorkspace(directory, Math.min(maxBytes, Math.floor((bavail * bsize) / 2)), signal);
  }

  /** Starts git without the host's configuration. Without a connection, it has no network access. `failure` resolves when it has ended. */
  start(repository: string, args: readonly string[], connection?: GitConnection, program = 'git') {
    this.signal.throwIfAborted();
    const child = spawn(
      'prlimit',
      [`--data=${MEMORY_BYTES_MAX}`, `--fsize=${this.#maxBytes}`, '--core=0', '--', program, ...args],
      {
        cwd: this.directory,
        env: this.#environment(repository, connection),
        // git starts helpers, which are killed with its process group.
        detached: true,
      },
    );
    preferForOomKill(child.pid);
    const kill = () => {
      child.stdout.destroy();
      try {
        if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
      } catch {
        // The process group has just ended.
      }
    };
    let output = '';
    const collect = (text: unknown) => {
      // Lines keep their start, which shows whether they come from the server.
      output = `${output}${text}`
        .split('\n')
        .slice(-ERROR_LINES_MAX)
        .map((line) => line.slice(0, ERROR_LINE_CHARACTERS_MAX))
        .join('\n');
    };
    child.on('error', collect).stderr.on('data', collect);
    // If git exits without reading its input, its exit code reports the failure.
    child.stdin.on('error', () => {});
    this.signal.addEventListener('abort', kill);
    const failure = new Promise<unknown>((resolve) =>
      child.once('close', (code) => {
        this.signal.removeEventListener('abort', kill);
        this.#running.delete(failure);
        resolve(this.signal.reason ?? (code === 0 ? undefined : this.#explain(code, output, connection)));
      }),
    );
    this.#running.add(failure);
    return { stdin: child.stdin, stdout: child.stdout, failure };
  }

  /** Runs git and returns its output. @throws ShoalError, or the signal's reason */
  async run(
    repository: string,
    args: readonly string[],
    connection?: GitConnection,
    { program = 'git', input = '' } = {},
  ): Promise<string> {
    const { stdin, stdout, failure } = this.start(repository, args, connection, program);
    const chunks: Buffer[] = [];
    let sizeBytes = 0;
    stdin.end(input);
    stdout.on('data', (chunk: Buffer) => {
      sizeBytes += chunk.length;
      if (sizeBytes <= OUTPUT_BYTES_MAX) chunks.push(chunk);
      else this.#abort.abort(new ShoalError('too-large', msg('build-source.too-complex')));
    });
    const error = await failure;
    if (error !== undefined) throw error;
    return Buffer.concat(chunks).toString();
  }

  /** Runs a local query for which git reports "no result" as a failure. */
  async query(repository: string, args: readonly string[]): Promise<string | undefined> {
    try {
      return (await this.run(repository, args)).trim();
    } catch (error) {
      if (this.signal.aborted || !(error instanceof ShoalError && error.code === 'conflict')) throw error;
      return undefined;
    }
  }

  /** Creates a repository with the hash function of `commit`. */
  async init(repository: string, commit: string): Promise<void> {
    await this.run(repository, [
      'init',
      '--quiet',
      '--bare',
      '--template=',
      `--object-format=${commit.length === 64 ? 'sha256' : 'sha1'}`,
    ]);
  }

  /** Fetches objects, and watches the size of the whole workspace meanwhile. */
  async fetch(
    repository: string,
    connection: GitConnection,
    flags: readonly string[],
    refs: readonly string[],
  ): Promise<void> {
    const args = ['fetch', '--quiet', '--no-tags', '--no-recurse-submodules', ...flags, '--', 'origin', ...refs];
    const fetching = this.run(repository, args, connection).then(() => true);
    for (let isDone = false; !isDone;) {
      isDone = await Promise.race([fetching, sleep(DISK_CHECK_MS, false)]);
      await this.checkRoom(0);
    }
  }

  /** Ends the workspace if it cannot grow by this much. @throws ShoalError too-large */
  async checkRoom(addedBytes: number): Promise<void> {
    const { sizeBytes } = await measureDirectory(this.directory, this.signal).finally(() =>
      this.signal.throwIfAborted(),
    );
    if (sizeBytes + addedBytes > this.#maxBytes) this.#abort.abort(this.#tooLarge());
    this.signal.throwIfAborted();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#abort.abort();
    await Promise.all(this.#running);
    await rm(this.directory, { recursive: true, force: true, maxRetries: 3 });
  }

  #environment(repository: string, connection: GitConnection | undefined): NodeJS.ProcessEnv {
    const config = [...CONFIG, ...(connection?.config ?? [])];
    return {
      PATH: process.env.PATH,
      HOME: this.directory,
      LC_ALL: 'C',
      GIT_DIR: join(this.directory, repository),
      GIT_CONFIG_NOSYSTEM: '1',
      GIT_TERMINAL_PROMPT: '0',
      GIT_ALLOW_PROTOCOL: 'none',
      GIT_CONFIG_COUNT: String(config.length),
      ...Object.fromEntries(
        config.flatMap(([key, value], index) => [
          [`GIT_CONFIG_KEY_${index}`, key],
          [`GIT_CONFIG_VALUE_${index}`, value],
        ]),
      ),
      ...connection?.env,
    };
  }

  #explain(code: number | null, output: string, connection: GitConnection | undefined): ShoalError {
    if (code === EXIT_NOT_FOUND || /prlimit ENOENT|ssh: (command )?not found/.test(output))
      return new ShoalError('not-ready', msg('build-source.git-missing'));
    if (code === null || /signal 9|out of memory|cannot allocate memory/i.test(output))
      return new ShoalError('too-large', msg('build-source.too-complex'));
    // SIGXFSZ ends index-pack without a message of its own.
    if (/signal 25|File too large|No space left|^fatal: fetch-pack: invalid index-pack output/.test(output))
      return this.#tooLarge();
    return (
      connection?.explain(output) ??
      new ShoalError('conflict', msg('build-source.git-failed', { reason: output.trim() }))
    );
  }

  #tooLarge(): ShoalError {
    return new ShoalError('too-large', msg('build-source.repository-too-large', { max: formatBytes(this.#maxBytes) }));
  }
}
