import type { Message } from '../../../../protocol/messages/message.ts';
import type { Emitter } from '../emitter.ts';

/**
 * What must hold on this member before a controller acts. Its keys wait until then.
 *
 * - `synced`: its catalog has caught up after a start, a freeze or a partition, and it has not been evicted. Require this
 *   for everything that deletes or stops something. Catching up only holds back new runs, so that long ones, such as a backup, survive it.
 * - `host-records`: it has the record of every running member. Until then, their containers would look missing. It also ends while the
 *   member catches up, which cancels the runs that have planned with old records.
 * - `connected`: it has not just lost contact with most hosts.
 * - `majority`: it sees most members alive. Require this for what must not happen twice. It says nothing about what
 *   the smaller side of a partition has written, so it is not enough for deleting what they may use.
 * - `resumed`: the mesh is not paused after a restore from an off-site backup. Require this for what polls or changes an outside system.
 */
export type Condition = 'synced' | 'host-records' | 'connected' | 'majority' | 'resumed';

/** The keys that a change affects. */
export type Affected = readonly string[] | ReadonlySet<string> | 'all';

/**
 * Subscribes to a source of changes. The runtime calls `affected` at once, so that it can catch an exception.
 * The source `record` means that a catalog record has changed. Only that retries a key which was skipped for ending the agent.
 */
export type Watch = (onChange: (affected: () => Affected, source?: 'record') => void) => void;

/** Without a delay, the key rests until something changes, or until the next resync. */
// biome-ignore lint/suspicious/noConfusingVoidType: a reconciler that never requeues returns nothing
export type Result = { readonly requeueAfterMs?: number | undefined } | void;

/** Declares a controller. The model is kubernetes-sigs/controller-runtime. */
export interface ControllerDefinition {
  /** Names it in logs, events and metrics. Unique, and in kebab-case. */
  readonly name: string;
  readonly watches?: readonly Watch[];
  /** Lists all keys, for the start, a takeover and a resync. Without it, the only key is the empty string. */
  readonly keys?: () => Iterable<string>;
  /** Returns the catalog key whose steward reconciles a key. Without it, every host does. */
  readonly stewardKey?: (key: string) => string;
  readonly requires?: readonly Condition[];
  /** How long a key waits after a change, so that a burst causes one run. The default is 0. */
  readonly debounceMs?: number;
  /** How many keys run at once. The default is 16. */
  readonly concurrency?: number;
  /** The backoff after a failure. The default is from 1 to 30 seconds. */
  readonly retry?: { readonly firstMs: number; readonly maxMs: number };
  /**
   * Brings one key to its desired state. The key may no longer exist. Any exception fails only this key, which is retried, and reported
   * after a minute. To wait for something that is expected to take long, return a delay instead. A key that ends the agent three
   * times in a row, as with an endless loop, is skipped: see `key-guard.ts`.
   *
   * @param signal aborts when the agent stops, the key gets another steward, or a required condition ends
   */
  reconcile(key: string, signal: AbortSignal): Result | Promise<Result>;
  /** Drops what is kept in memory for a key that has another steward, or that `keys` no longer lists. */
  forget?(key: string): void;
}

/** Lets the owner of a controller ask for runs that no watch covers. */
export interface Controller {
  /** Runs a key after `delayMs`, which defaults to `debounceMs`. It never postpones a run, and any earlier run satisfies it. */
  wake(key?: string, delayMs?: number): void;
  wakeAll(): void;
}

/** Where modules declare their controllers. */
export interface Controllers {
  define(definition: ControllerDefinition): Controller;
}

/** A key whose last run failed. */
export interface ControllerFailure {
  readonly controller: string;
  readonly key: string;
  readonly reason: Message;
  /** The number of failures in a row. */
  readonly count: number;
  /** When the first of them happened, on the monotonic clock. */
  readonly sinceMs: number;
  /** Whether it has failed for a minute. */
  readonly isLasting: boolean;
}

/** Watches an emitter. By default, each notification affects all keys. */
export const watch =
  <Args extends readonly unknown[]>(
    source: Emitter<Args>,
    keysOf: NoInfer<(...args: Args) => Affected> = () => 'all',
  ): Watch =>
  (onChange) =>
    source.on((...args) => onChange(() => keysOf(...args)));

/** Accepts controllers that never run. */
export const idleControllers: Controllers = { define: () => ({ wake() {}, wakeAll() {} }) };
