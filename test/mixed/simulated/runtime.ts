import { AsyncLocalStorage } from 'node:async_hooks';
import crypto from 'node:crypto';
import { setMaxListeners } from 'node:events';
import { syncBuiltinESMExports } from 'node:module';
import { Transform } from 'node:stream';
import zlib from 'node:zlib';
import type { Clock } from '../../../agent/foundation/lib/clock.ts';

/** Stands for the `Timeout` of Node.js. */
class VirtualTimer {
  readonly #start: () => () => void;
  #cancel: () => void;

  constructor(start: () => () => void) {
    this.#start = start;
    this.#cancel = start();
  }

  close(): void {
    this.#cancel();
  }

  refresh(): this {
    this.#cancel();
    this.#cancel = this.#start();
    return this;
  }

  ref(): this {
    return this;
  }

  unref(): this {
    return this;
  }
}

/** Node.js holds the result of `AbortSignal.any` in a global set while it has a listener, and with it an agent that was killed. */
function anySignal(signals: readonly AbortSignal[]): AbortSignal {
  const controller = new AbortController();
  setMaxListeners(0, ...signals);
  for (const signal of signals) {
    if (signal.aborted) controller.abort(signal.reason);
    else signal.addEventListener('abort', () => controller.abort(signal.reason), { once: true });
  }
  return controller.signal;
}

function timeoutSignal(clock: Clock, ms: number): AbortSignal {
  const controller = new AbortController();
  clock.after(ms, () => controller.abort(new DOMException('The operation has timed out', 'TimeoutError')));
  return controller.signal;
}

/** Returns a stream that converts all its input at once, and so needs no thread. */
function wholeStream(convert: (input: Buffer) => Buffer): Transform {
  const chunks: Buffer[] = [];
  return new Transform({
    transform(chunk, _encoding, done) {
      chunks.push(chunk);
      done();
    },
    flush(done) {
      try {
        this.push(convert(Buffer.concat(chunks)));
      } catch (error) {
        return done(error as Error);
      }
      done();
    },
  });
}

/**
 * Makes this process deterministic until the result is disposed of. Agents get time and random numbers from their `Clock`, but keys,
 * tokens, HTTP timeouts and libraries take them from Node.js, and work in its thread pool ends in any order.
 */
export function virtualizeRuntime(clock: Clock): Disposable {
  const stack = new DisposableStack();
  stack.defer(syncBuiltinESMExports);
  const replace = (target: object, replacements: object) => {
    for (const [name, value] of Object.entries(replacements)) {
      const original = Object.getOwnPropertyDescriptor(target, name) ?? {};
      Object.defineProperty(target, name, { value, configurable: true, writable: true });
      stack.defer(() => void Object.defineProperty(target, name, original));
    }
  };
  const timer =
    (method: 'after' | 'every') =>
    (callback: (...args: unknown[]) => void, delayMs = 0, ...args: unknown[]) => {
      // Like a real timer, it keeps the context of its request.
      const run = AsyncLocalStorage.bind(() => callback(...args));
      return new VirtualTimer(() => clock[method](Math.max(1, delayMs), run));
    };
  const clear = (clearReal: typeof clearTimeout) => (handle: VirtualTimer | NodeJS.Timeout | undefined) =>
    handle instanceof VirtualTimer ? handle.close() : clearReal(handle);
  const randomBytes = (length: number) => Buffer.from(Array.from({ length }, () => Math.floor(clock.random() * 256)));

  replace(globalThis, {
    setTimeout: timer('after'),
    setInterval: timer('every'),
    clearTimeout: clear(clearTimeout),
    clearInterval: clear(clearInterval),
  });
  replace(AbortSignal, { any: anySignal, timeout: (ms: number) => timeoutSignal(clock, ms) });
  replace(Date, { now: () => Math.floor(clock.nowMs()) });
  replace(Math, { random: () => clock.random() });
  replace(crypto, {
    randomBytes,
    randomInt: (max: number) => Math.floor(clock.random() * max),
    randomUUID: () =>
      randomBytes(16)
        .toString('hex')
        .replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'),
    scrypt: (password: string, salt: string, length: number, _cost: object, done: (error: null, key: Buffer) => void) =>
      done(null, crypto.scryptSync(password, salt, length, { N: 2 })),
  });
  replace(zlib, { createGzip: () => wholeStream(zlib.gzipSync), createGunzip: () => wholeStream(zlib.gunzipSync) });
  syncBuiltinESMExports();
  return stack;
}

/** Loads what agents import on first use. Reading a file takes real time, in which the virtual clock would run on. */
export async function loadLazyModules(): Promise<void> {
  await Promise.all([
    import('../../../agent/data/backups/restore/plan-restore.ts'),
    import('../../../agent/data/forks/plan-fork.ts'),
    import('../../../agent/stacks/builds/builder/with-dockerfile.ts'),
    import('../../../agent/stacks/builds/git-stacks/plan-commit.ts'),
    import('../../../agent/stacks/deploys/source/load-request.ts'),
    import('../../../agent/stacks/deploys/source/stack-loader.ts'),
    import('../../../protocol/compose/load-project.ts'),
    import('../../../protocol/compose/map-project.ts'),
    import('../../../protocol/compose/memory-files.ts'),
    import('../../../protocol/detect/detect.ts'),
    import('../../../protocol/detect/source-files.ts'),
    import('age-encryption'),
    import('ssh2'),
    import('tar-stream'),
  ]);
}
