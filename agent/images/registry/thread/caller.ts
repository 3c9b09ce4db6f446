import { Socket } from 'node:net';
import type { MessagePort, Transferable } from 'node:worker_threads';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { packAs, type Reply, type Request, unpack } from './messages.ts';

/** The limit on pending calls, including lasting calls whose signal is still active. */
const CALLS_MAX = 10_000;

/** The methods of `T` that can be called across threads, which are those that return a promise. */
export type MethodOf<T> = {
  [K in keyof T]: T[K] extends (...args: never[]) => Promise<unknown> ? K : never;
}[keyof T] &
  string;

export interface CallerOptions<M> {
  /** Methods whose signal stays active after they return. The caller must abort it eventually. */
  readonly lasting?: readonly M[];
  readonly maxCalls?: number;
}

type Send = (...args: readonly unknown[]) => Promise<unknown>;

interface OpenCall {
  /** Undefined once the call has returned. */
  result: PromiseWithResolvers<unknown> | undefined;
  readonly isLasting: boolean;
  readonly callbacks: ReadonlyMap<number, Callback>;
  readonly signal: AbortSignal | undefined;
  readonly onAbort: () => void;
}

type Callback = (...args: readonly unknown[]) => void;

/**
 * Returns a proxy for the object that `serve` exposes at the other end of the port. Arguments and results are copied, and a socket is moved. An
 * abort signal is forwarded, and the target decides how to react. Callback arguments work until the call returns, and their
 * return values are ignored.
 *
 * @param methods the same list that is passed to `serve`
 * @throws ShoalError from each method: the target's ShoalError, `internal` for any other error, `rate-limited` if too many
 * calls are pending, or `not-ready` after the port is closed
 */
export function callerOf<T, M extends MethodOf<T> = MethodOf<T>>(
  port: MessagePort,
  methods: readonly M[],
  options: CallerOptions<M> = {},
): Pick<T, M> {
  const caller = new Caller(port, options.lasting ?? [], options.maxCalls ?? CALLS_MAX);
  const entries = methods.map((method): [M, Send] => [method, (...args) => caller.call(method, args)]);
  return Object.fromEntries(entries) as Pick<T, M>;
}

class Caller {
  readonly #port: MessagePort;
  readonly #lasting: ReadonlySet<string>;
  readonly #maxCalls: number;
  readonly #open = new Map<number, OpenCall>();
  #nextId = 1;
  #isClosed = false;

  constructor(port: MessagePort, lasting: readonly string[], maxCalls: number) {
    this.#port = port;
    this.#lasting = new Set(lasting);
    this.#maxCalls = maxCalls;
    port.on('message', (reply: Reply) => this.#take(reply));
    port.on('messageerror', (error) => {
      throw error;
    });
    port.once('close', () => this.#close());
  }

  call(method: string, args: readonly unknown[]): Promise<unknown> {
    if (this.#isClosed) return Promise.reject(notReady());
    if (this.#open.size >= this.#maxCalls)
      return Promise.reject(new ShoalError('rate-limited', msg('registry.thread-busy')));
    const id = this.#nextId++;
    const signal = args.find((arg) => arg instanceof AbortSignal);
    const callbacks = new Map([...args.entries()].filter(isCallback));
    const isLasting = this.#lasting.has(method);
    // The types of Node.js do not yet list a socket as transferable.
    const sockets: readonly unknown[] = args.filter((arg) => arg instanceof Socket);
    this.#port.postMessage(requestOf(id, method, args, isLasting), sockets as Transferable[]);
    const result = Promise.withResolvers<unknown>();
    const call: OpenCall = {
      result,
      isLasting,
      callbacks,
      signal,
      onAbort: () => this.#cancel(id, signal?.reason),
    };
    this.#open.set(id, call);
    signal?.addEventListener('abort', call.onAbort, { once: true });
    if (signal?.aborted === true) call.onAbort();
    return result.promise;
  }

  /** Forwards an abort. The call still settles with the target's result, because the work may already be done. */
  #cancel(id: number, reason: unknown): void {
    const cancel: Request = { type: 'cancel', id, reason: packAs('interrupted', reason) };
    this.#port.postMessage(cancel);
    if (this.#open.get(id)?.result === undefined) this.#open.delete(id);
  }

  #take(reply: Reply): void {
    const call = this.#open.get(reply.id);
    if (call?.result === undefined) return;
    switch (reply.type) {
      case 'event':
        call.callbacks.get(reply.at)?.(...reply.args);
        return;
      case 'value':
        call.result.resolve(reply.value);
        break;
      case 'error':
        call.result.reject(unpack(reply.error));
        break;
    }
    this.#onReturned(reply, call);
  }

  #onReturned(reply: Reply, call: OpenCall): void {
    call.result = undefined;
    const hasResult = reply.type === 'value' && reply.value !== undefined;
    if (call.isLasting && hasResult && call.signal?.aborted === false) return;
    call.signal?.removeEventListener('abort', call.onAbort);
    this.#open.delete(reply.id);
  }

  #close(): void {
    this.#isClosed = true;
    for (const { result, signal, onAbort } of this.#open.values()) {
      signal?.removeEventListener('abort', onAbort);
      result?.reject(notReady());
    }
    this.#open.clear();
  }
}

function requestOf(id: number, method: string, args: readonly unknown[], isLasting: boolean): Request {
  const signalAt = args.findIndex((arg) => arg instanceof AbortSignal);
  return {
    type: 'call',
    id,
    method,
    args: args.map((arg) => {
      if (arg instanceof AbortSignal || typeof arg === 'function') return undefined;
      return arg instanceof Error ? packAs('internal', arg) : arg;
    }),
    signalAt: signalAt < 0 ? undefined : signalAt,
    callbacksAt: args.flatMap((arg, at) => (typeof arg === 'function' ? [at] : [])),
    errorsAt: args.flatMap((arg, at) => (arg instanceof Error ? [at] : [])),
    isLasting,
  };
}

const isCallback = (entry: [number, unknown]): entry is [number, Callback] => typeof entry[1] === 'function';

const notReady = () => new ShoalError('not-ready', msg('registry.thread-stopped'));
