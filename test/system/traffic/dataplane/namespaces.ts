import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { promisify } from 'node:util';

const execute = promisify(execFile);
/** Ends a process when the test's process ends, however that happens. */
const WITH_PARENT = ['--pdeathsig', 'KILL'];

/** A network namespace with its own /run, where wireguard-go keeps its socket. */
export class Namespace {
  readonly pid: number;
  readonly #processes: ChildProcess[];

  private constructor(holder: ChildProcess) {
    this.pid = holder.pid ?? 0;
    this.#processes = [holder];
  }

  static async create(): Promise<Namespace> {
    const script = 'mount -t tmpfs run /run && ip link set lo up && echo ready && exec sleep infinity';
    const holder = spawn('setpriv', [...WITH_PARENT, 'unshare', '--net', '--mount', 'sh', '-c', script]);
    await once(holder.stdout, 'data');
    return new Namespace(holder);
  }

  /** Runs a shell script that stops at the first error, and returns its output. */
  async sh(script: string): Promise<string> {
    return (await execute('nsenter', [...this.#enter(), 'sh', '-ec', script])).stdout.trim();
  }

  /** Starts a program in the background. It runs until `destroy`. */
  start(command: readonly string[], env: Record<string, string> = {}) {
    const args = [...WITH_PARENT, 'nsenter', ...this.#enter(), ...command];
    const child = spawn('setpriv', args, { env: { ...process.env, ...env } });
    this.#processes.push(child);
    let output = '';
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (output += chunk));
    const exited = once(child, 'exit');
    return {
      output: () => output,
      write: (text: string) => child.stdin.write(text),
      isRunning: () => child.exitCode === null && child.signalCode === null,
      kill: () => child.kill('SIGKILL') && exited,
    };
  }

  /** Responds on TCP port 80 and UDP port 81 with a name and the client's address, and echoes on TCP port 7. */
  async serve(name: string): Promise<void> {
    this.start(['socat', 'TCP-LISTEN:80,fork,reuseaddr,backlog=64', `SYSTEM:echo ${name} $SOCAT_PEERADDR`]);
    this.start(['socat', 'UDP-RECVFROM:81,fork', `SYSTEM:read -r line; echo ${name} $SOCAT_PEERADDR`]);
    // A writable pipe only has room for one page. A larger write can block, and only socat itself reads the pipe.
    this.start(['socat', '-b', '4096', 'TCP-LISTEN:7,fork,reuseaddr', 'PIPE']);
    await this.sh('until [ "$(ss -Hlntu | grep -cE ":(7|80|81) ")" = 3 ]; do sleep 0.02; done');
  }

  /** Returns the response of a TCP server, or `refused`, `unreachable` or `silent`. */
  async get(address: string, port = 80, timeoutS = 10): Promise<string> {
    const output = await this.sh(`socat -u TCP:${address}:${port},connect-timeout=${timeoutS} - 2>&1 || true`);
    if (output.includes('timed out')) return 'silent';
    return /refused|unreachable/.exec(output)?.[0] ?? output;
  }

  /** Like `get`, with a short timeout, for a connection that is expected to fail or is tried repeatedly. */
  attempt(address: string, port = 80): Promise<string> {
    return this.get(address, port, 0.5);
  }

  /** Sends a datagram, always from the same port, and returns the response or an empty string. */
  send(address: string, port = 81): Promise<string> {
    // Without shut-none, socat 1.8.1 ends with an empty datagram, which hangs the server.
    return this.sh(`echo hello | socat -t 0.3 - UDP:${address}:${port},sourceport=4000,reuseaddr,shut-none || true`);
  }

  destroy(): void {
    for (const child of this.#processes) child.kill('SIGKILL');
  }

  #enter(): string[] {
    return ['--target', `${this.pid}`, '--net', '--mount'];
  }
}
