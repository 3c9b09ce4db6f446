import { execFileSync, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import type { WalDeps } from '../../../agent/data/backups/wal/deps.ts';
import { LogSession } from '../../../agent/data/backups/wal/log-session.ts';
import { ContainerTasks, type ContainerTasksDeps, type Server } from '../../../agent/data/databases/container-tasks.ts';
import { loadUpload } from '../../../agent/data/databases/import/load-upload.ts';
import type { Exec } from '../../../agent/foundation/docker/engine.ts';
import { systemClock } from '../../../agent/foundation/lib/system-clock.ts';
import { toDetail } from '../../../protocol/messages/message.ts';
import type { DatabaseEngine } from '../../../protocol/schemas/data/database.ts';
import { waitFor } from '../../framework/wait.ts';

export const hasProgram = (name: string) => spawnSync(name, ['--version']).status === 0;

/** Checks for Debian's etcd and Patroni, which the supervisor runs by their paths. */
export const hasPatroni = (version = /^patroni/) =>
  existsSync('/usr/bin/etcd') && version.test(String(spawnSync('/usr/bin/patroni', ['--version']).stdout));

/** A database server that is a local process. Shoal's scripts run beside it, as they would in its container. */
export class LocalServer {
  readonly folder = mkdtempSync(join(tmpdir(), 'shoal-import-'));
  readonly #options;
  readonly #server: Server;
  readonly #tasks = new ContainerTasks({
    calls: { hostId: 'local', serveStream() {} },
    findLocalContainer: () => ({ engineId: 'local' }),
    engine: { exec: async (_id: string, { command }: { command: string[] }) => this.#exec(command) },
  } as unknown as ContainerTasksDeps);
  #stop = async () => {};

  constructor(engine: DatabaseEngine, envOf: (folder: string) => Record<string, string> = () => ({})) {
    chmodSync(this.folder, 0o777);
    mkdirSync(join(this.folder, 'bin'));
    this.#server = { engine, hostId: 'local', containerId: 'local' } as Server;
    const PATH = `${this.folder}/bin:${process.env.PATH}`;
    this.#options = { cwd: this.folder, env: { ...process.env, PATH, LC_ALL: 'C.UTF-8', ...envOf(this.folder) } };
  }

  /** Puts a shell script first on the PATH, in the place of a program that the image would have. */
  addProgram(name: string, script: string): void {
    writeFileSync(join(this.folder, 'bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }

  /** Runs the server as `nobody`, and waits until `check` succeeds. */
  async start(script: string, check: string): Promise<void> {
    const child = spawn('sh', ['-ec', script], { ...this.#options, uid: 65_534, gid: 65_534, stdio: 'ignore' });
    const exited = once(child, 'exit');
    this.#stop = async () => void (child.kill() && (await exited));
    await waitFor('the server', () => spawnSync('sh', ['-c', check], this.#options).status === 0, 60_000);
  }

  /** Stops the server, and keeps its files. */
  halt(): Promise<void> {
    return this.#stop();
  }

  async stop(): Promise<void> {
    await this.#stop();
    rmSync(this.folder, { recursive: true });
  }

  run(script: string, input = ''): Buffer {
    const options = { ...this.#options, input, stdio: 'pipe', maxBuffer: 2 ** 28 } as const;
    return execFileSync('bash', ['-o', 'pipefail', '-ec', script], options);
  }

  /** Runs one of Shoal's commands, and returns its output without the last line break. @throws Error with its errors if it fails */
  runCommand([program = '', ...args]: readonly string[] = [], input: string | Buffer = ''): string {
    const { status, stdout, stderr } = spawnSync(program, args, { ...this.#options, input, encoding: 'utf8' });
    if (status !== 0) throw new Error(`exit code ${status}: ${stdout}${stderr}`);
    return stdout.trimEnd();
  }

  /** Opens the session through which the archive reads the log of PostgreSQL. */
  openLog(): LogSession {
    const deps = { databaseTasks: this.#tasks, clock: systemClock } as unknown as WalDeps;
    return new LogSession(deps, this.#server, new AbortController().signal);
  }

  async import(dump: Buffer, chosenName?: string) {
    const database = { user: 'app', databaseName: 'app', version: '10.11' };
    const upload = { server: this.#server, database, chosenName, file: Readable.from([gzipSync(dump)]) };
    const { loaded, notes } = await loadUpload(this.#tasks, upload, new AbortController().signal);
    return { ...loaded, notes: notes.map((note) => toDetail(note, 1_024).detail).join('\n') };
  }

  /** Does what an upgrade does. `reset` makes the server new between the dump and the load. */
  async copy(databaseName: string, reset: () => void): Promise<void> {
    const { signal } = new AbortController();
    const dump = await Array.fromAsync(this.#tasks.dump(this.#server, signal));
    reset();
    const target = { user: 'app', databaseName, version: '10.11', mode: 'copy' } as const;
    await this.#tasks.load(this.#server, target, Readable.from(dump), signal);
  }

  #exec([program = '', ...args]: readonly string[]): Exec {
    const child = spawn(program, args, this.#options);
    const [exited, errors] = [once(child, 'close'), child.stderr.toArray()];
    child.stdin.on('error', () => {});
    async function* output() {
      for await (const bytes of child.stdout) yield { stream: 'stdout' as const, bytes };
      for (const bytes of await errors) yield { stream: 'stderr' as const, bytes };
    }
    return {
      id: 'exec',
      output: output(),
      write: (bytes) =>
        new Promise((done, fail) => child.stdin.write(bytes, (error) => (error ? fail(error) : done()))),
      endInput: () => void child.stdin.end(),
      resize: async () => {},
      exitCode: async () => (await exited)[0] ?? 129,
      kill: async () => void child.kill('SIGHUP'),
    };
  }
}
