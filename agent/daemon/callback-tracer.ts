import { AsyncLocalStorage, createHook } from 'node:async_hooks';
import { totalmem } from 'node:os';
import { getHeapStatistics } from 'node:v8';
import { type ControllerKey, chargeMemory, type Trace } from '../foundation/lib/controllers/core/blame.ts';

/** One run of a key. A connection that it has opened keeps its context and may serve others later, so the context ends with the run. */
type Run = { owner: string | undefined };

const keyOf = (owner: string): ControllerKey => JSON.parse(owner);

/** Reports whenever this process begins a callback of another key, including the code after each `await`. */
export class CallbackTracer implements Disposable {
  readonly #onTrace: (trace: Trace) => void;
  readonly #runs = new AsyncLocalStorage<Run>();
  readonly #memoryLimitBytes = Math.min(process.constrainedMemory() || totalmem(), totalmem());
  readonly #heldBytes = new Map<string, number>();
  /** The owners of the callbacks on the call stack. */
  readonly #stack: (string | undefined)[] = [];
  readonly #hook = createHook({ before: () => this.#enter(), after: () => this.#leave() });
  #owner: string | undefined;
  #usedBytes: number | undefined;
  #idleTurn: NodeJS.Immediate | undefined;
  #isDisposed = false;

  constructor(onTrace: (trace: Trace) => void) {
    this.#onTrace = onTrace;
    this.#hook.enable();
  }

  run<T>({ controller, key }: ControllerKey, work: () => T): T {
    const run: Run = { owner: JSON.stringify({ controller, key }) };
    // Node.js reports an unhandled rejection only after the current microtasks.
    const end = () =>
      setImmediate(() => {
        run.owner = undefined;
      });
    let result: T | undefined;
    try {
      result = this.#runs.run(run, () => {
        this.#enter();
        return work();
      });
      return result;
    } finally {
      this.#leave();
      Promise.resolve(result).then(end, end);
    }
  }

  /** Reports the key of the current context. Node.js handles a rejection in that of the promise, but outside any callback. */
  traceContext(): void {
    this.#switchTo(this.#runs.getStore()?.owner);
  }

  [Symbol.dispose](): void {
    this.#isDisposed = true;
    this.#hook.disable();
    clearImmediate(this.#idleTurn);
  }

  #enter(): void {
    const owner = this.#runs.getStore()?.owner;
    this.#stack.push(owner);
    this.#switchTo(owner);
  }

  /** The outermost owner stays until the next callback, so that a kill between two turns of `for (;;) await x` finds it too. */
  #leave(): void {
    this.#stack.pop();
    if (this.#stack.length > 0) this.#switchTo(this.#stack.at(-1));
  }

  #switchTo(owner: string | undefined): void {
    if (owner === this.#owner || this.#isDisposed) return;
    const heap = getHeapStatistics();
    const usedBytes = heap.used_heap_size + heap.external_memory;
    chargeMemory(this.#heldBytes, this.#owner, usedBytes - (this.#usedBytes ?? usedBytes));
    this.#usedBytes = usedBytes;
    this.#owner = owner;
    this.#onTrace({
      running: owner === undefined ? undefined : keyOf(owner),
      holder: this.#largestHolder(),
      heapUsedBytes: heap.used_heap_size,
      heapLimitBytes: heap.heap_size_limit,
      peakResidentBytes: process.resourceUsage().maxRSS * 1024,
      memoryLimitBytes: this.#memoryLimitBytes,
    });
    if (owner !== undefined) this.#clearWhenIdle();
  }

  /** Adds a callback without an owner, so that no key appears to run while the event loop waits. */
  #clearWhenIdle(): void {
    this.#idleTurn ??= this.#runs.run({ owner: undefined }, () =>
      setImmediate(() => {
        this.#idleTurn = undefined;
      }),
    );
  }

  #largestHolder(): Trace['holder'] {
    let largest: readonly [owner: string, heldBytes: number] | undefined;
    for (const entry of this.#heldBytes) if (entry[1] > (largest?.[1] ?? 0)) largest = entry;
    return largest && { ...keyOf(largest[0]), heldBytes: largest[1] };
  }
}
