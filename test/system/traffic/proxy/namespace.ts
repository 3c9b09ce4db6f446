import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { Server, Socket } from 'node:net';
import { join } from 'node:path';
import type { SocketRequest } from './namespace-sockets.ts';

/** A private network namespace with only a loopback interface. Its sockets are passed to this process, so tests use them directly. */
export class Namespace {
  readonly #child: ChildProcess;
  readonly #waiting = new Map<number, (result: unknown) => void>();
  #lastId = 0;

  private constructor(child: ChildProcess) {
    this.#child = child;
    child.on('message', ({ id, error }: { id: number; error?: string }, handle) => {
      this.#waiting.get(id)?.(handle ?? error);
      this.#waiting.delete(id);
    });
  }

  static async create(): Promise<Namespace> {
    const program = [process.execPath, join(import.meta.dirname, 'namespace-sockets.ts')];
    const child = spawn('unshare', ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', ...program], {
      stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
    });
    await once(child, 'message');
    return new Namespace(child);
  }

  /** Returns the arguments for `nsenter` that run a command inside. */
  enter(...command: string[]): string[] {
    return [`--net=/proc/${this.#child.pid}/ns/net`, ...command];
  }

  async listen(host: string, port: number): Promise<Server> {
    const result = await this.#ask('listen', host, port);
    if (result instanceof Server) return result;
    throw new Error(String(result));
  }

  async connect(host: string, port: number, from?: string): Promise<Socket> {
    const result = await this.#ask('connect', host, port, from);
    if (result instanceof Socket) return result;
    throw new Error(String(result));
  }

  close(): void {
    this.#child.kill();
  }

  #ask(action: SocketRequest['action'], host: string, port: number, from?: string): Promise<unknown> {
    const request: SocketRequest = { id: ++this.#lastId, action, host, port, ...(from && { from }) };
    this.#child.send(request);
    return new Promise((resolve) => this.#waiting.set(request.id, resolve));
  }
}
