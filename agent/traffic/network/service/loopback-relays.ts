import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { failure } from './run.ts';
import type { TaskFailures } from './task-failures.ts';

const TASK = 'port forwarding';
const RELAYS_MAX = 512;
/** The time for socat to connect to the port, and for the agent to connect to socat. */
const SETUP_MS = 10_000;
/** After one direction has ended, the other may be silent for this long. */
const HALF_CLOSED_S = 60;

/** Connects the agent, which may not enter namespaces, to ports on the loopback interfaces of containers. */
export class LoopbackRelays {
  readonly #directory: string;
  readonly #failures: TaskFailures;
  #count = 0;

  constructor(directory: string, failures: TaskFailures) {
    this.#failures = failures;
    this.#directory = directory;
  }

  /** Connects to a port. Returns the path of a single-use Unix socket for that connection, or undefined if it failed. */
  async open(namespacePath: string, port: number): Promise<string | undefined> {
    return (
      (await this.#start(namespacePath, `TCP4:127.0.0.1:${port}`)) ?? this.#start(namespacePath, `TCP6:[::1]:${port}`)
    );
  }

  async #start(namespacePath: string, address: string): Promise<string | undefined> {
    if (this.#count >= RELAYS_MAX) return undefined;
    const name = `relay-${randomUUID()}`;
    // socat opens its addresses in order, so it listens only after it has connected.
    const socat = ['socat', '-d', '-d', '-b65536', `-t${HALF_CLOSED_S}`, `${address},nodelay`, `UNIX-LISTEN:${name}`];
    const child = spawn('nsenter', [`--net=${namespacePath}`, ...socat], {
      cwd: this.#directory,
      stdio: ['ignore', 'ignore', 'pipe'],
    });
    this.#count += 1;
    const timeout = setTimeout(() => child.kill(), SETUP_MS);
    return new Promise((resolve) => {
      child.on('error', (error) => {
        this.#failures.add(TASK, failure('nsenter', error, ''));
        resolve(undefined);
      });
      child.once('close', () => {
        this.#count -= 1;
        clearTimeout(timeout);
        resolve(undefined);
      });
      createInterface(child.stderr).on('line', (line) => {
        // A closed port, or a container that has gone, is no fault of the host.
        if (/^(nsenter|socat): (?!cannot open)/.test(line)) this.#failures.add(TASK, failure('socat', undefined, line));
        if (line.includes('opening connection')) this.#failures.clear(TASK);
        if (line.includes('listening on')) resolve(join(this.#directory, name));
        if (line.includes('starting data transfer')) clearTimeout(timeout);
      });
    });
  }
}
