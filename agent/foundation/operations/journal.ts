import { isTemporary, ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import type { SequentialRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { Stored } from '../catalog/catalog.ts';
import { timestamp, type Write } from '../catalog/core/verdict.ts';
import type { CatalogServices } from '../catalog/index.ts';
import { operationRecords } from '../catalog/records.ts';
import type { Clock } from '../lib/clock.ts';
import { backoffMs } from '../lib/core/backoff.ts';
import { pause } from '../lib/pause.ts';
import { ignore } from '../mesh/byte-streams.ts';
import type { MeshServices } from '../mesh/index.ts';
import { cancelMessageOf, operationWrite } from './core/lifecycle.ts';
import { fitSteps, sizeBytesOf } from './core/steps.ts';

/** How long the end of a step waits for the start of the next one, so that one write stores both. */
const STATE_DELAY_MS = 20;
const PROGRESS_DELAY_MS = 1_000;
/** Every member receives each write, so a large record waits longer. The start of a step never waits. */
const WRITTEN_BYTES_PER_MS = 100;

/** Stops this member's run of an operation without a result. It is no ShoalError, so that no step takes it for a failure. */
class Interrupted extends Error {}

/** The fields of the record that only its run changes. */
type Progress = Pick<SequentialRecord, 'steps' | 'notes' | 'facts'>;

/** Returns the record to store in place of the current one, and the writes that go with it. */
type Amend = (record: SequentialRecord) => { readonly record?: SequentialRecord; readonly writes?: readonly Write[] };

export type JournalDeps = Pick<CatalogServices, 'catalog' | 'steward'> & {
  readonly mesh: Pick<MeshServices['mesh'], 'whenCaughtUp'>;
  readonly hostId: HostId;
  readonly clock: Clock;
};

/** Keeps the record of one operation while this member runs it, and stops the run as soon as it is no longer this member's. */
export class Journal implements Disposable {
  readonly #deps: JournalDeps;
  readonly #started: Stored<SequentialRecord>;
  readonly #stewardKey: string;
  readonly #mayRun: () => boolean;
  readonly #interrupt = new AbortController();
  readonly #cleanup = new DisposableStack();
  readonly #nappers = new Set<() => void>();
  #cancel = new AbortController();
  #progress: Progress;
  /** What has not been stored: nothing, only progress within steps, or their states. */
  #unsaved: 'progress' | 'state' | undefined;
  #cancelTimer: (() => void) | undefined;
  #saving = Promise.resolve();
  #sizeBytes = 0;
  /** Counts the changes, and those of them that two members have. */
  #changes = 0;
  #savedChanges = 0;

  constructor(deps: JournalDeps, started: Stored<SequentialRecord>, stewardKey: string, mayRun: () => boolean) {
    this.#deps = deps;
    this.#started = started;
    this.#stewardKey = stewardKey;
    this.#mayRun = mayRun;
    this.#progress = { steps: started.value.steps };
    this.#cleanup.defer(
      deps.catalog.onChange((keys) => {
        if (!keys.some(operationRecords.owns)) return;
        this.check();
        for (const wake of this.#nappers) wake();
      }),
    );
    this.check();
  }

  /** Aborts with `Interrupted` when this member must stop. */
  get signal(): AbortSignal {
    return this.#interrupt.signal;
  }

  /** Aborts when a user cancels the operation. */
  get cancelSignal(): AbortSignal {
    return this.#cancel.signal;
  }

  /** The record with the changes that are not stored yet. @throws Interrupted */
  get record(): SequentialRecord {
    const stored = this.check();
    if (stored === undefined) throw this.signal.reason;
    return { ...stored, ...this.#progress };
  }

  /** Returns the stored record. It interrupts the run if the operation has ended, or if another steward has written to it. */
  check(): SequentialRecord | undefined {
    const { key, revision } = this.#started;
    const stored = this.#deps.catalog.get(key);
    const isOwn = stored?.revision === revision || stored?.revision.endsWith(this.#deps.hostId);
    if (!isOwn || stored?.value.state !== 'running' || !this.#mayRun()) this.interrupt();
    if (stored?.value.cancelRequested) this.#cancel.abort(new ShoalError('cancelled', cancelMessageOf(stored.value)));
    return this.signal.aborted ? undefined : stored?.value;
  }

  interrupt(): void {
    this.#interrupt.abort(new Interrupted());
  }

  /** Changes the record, and stores it soon. Progress may be lost with the steward. */
  change(fields: Partial<Progress>, what: 'progress' | 'state'): void {
    this.#progress = { ...this.#progress, ...fields };
    this.#changes += 1;
    if (this.#unsaved === 'state' || this.#unsaved === what) return;
    this.#unsaved = what;
    this.#cancelTimer?.();
    const delayMs = Math.max(
      what === 'state' ? STATE_DELAY_MS : PROGRESS_DELAY_MS,
      this.#sizeBytes / WRITTEN_BYTES_PER_MS,
    );
    // The next step stores the same changes, and gets the error.
    this.#cancelTimer = this.#deps.clock.after(delayMs, () => void this.#enqueue(undefined, 'progress').catch(ignore));
  }

  /** Resolves when two members have the states of all steps. Steps that run side by side share one write. @throws Interrupted */
  save(amend?: Amend): Promise<void> {
    return this.#enqueue(amend, 'state');
  }

  /** Waits after a freeze or a partition, until this member knows whether a successor has taken over. @throws Interrupted */
  async confirm(): Promise<void> {
    await this.#deps.mesh.whenCaughtUp();
    if (this.check() === undefined) throw this.signal.reason;
  }

  /** Removes a cancellation that has taken effect, so that a user can cancel an undo step too. */
  async clearCancel(fields: Pick<SequentialRecord, 'problem'> = {}): Promise<void> {
    await this.save(({ cancelRequested: _cancel, ...record }) => ({ record: { ...record, ...fields } }));
    this.#cancel = new AbortController();
  }

  /** Waits for a time, or until the record of any operation changes. @throws the reason of the signal */
  async nap(ms: number, signal: AbortSignal): Promise<void> {
    const woken = new AbortController();
    const wake = () => woken.abort(null);
    this.#nappers.add(wake);
    signal.addEventListener('abort', wake);
    if (!signal.aborted) await pause(this.#deps.clock, ms, woken.signal);
    signal.removeEventListener('abort', wake);
    this.#nappers.delete(wake);
    this.check();
    signal.throwIfAborted();
  }

  [Symbol.dispose](): void {
    this.interrupt();
    this.#cancelTimer?.();
    this.#cleanup.dispose();
  }

  #enqueue(amend: Amend | undefined, what: 'progress' | 'state'): Promise<void> {
    // Changes after this call must not cause another write for each step that waits here.
    const changes = this.#changes;
    const isDue = () =>
      amend !== undefined || (this.#savedChanges < changes && (this.#unsaved === 'state' || this.#unsaved === what));
    const saved = this.#saving.then(() => (isDue() ? this.#storeWithRetries(amend) : undefined));
    this.#saving = saved.catch(ignore);
    return saved;
  }

  /** A write that is repeated, as on a full disk, keeps its time. Otherwise the operation would seem to make progress. */
  async #storeWithRetries(amend: Amend | undefined): Promise<void> {
    const updatedAt = timestamp({ nowMs: this.#deps.clock.nowMs() });
    for (let attempt = 1; ; attempt++) {
      try {
        const changes = this.#changes;
        await this.#deps.steward.change(this.#stewardKey, () => this.#writes(amend, updatedAt));
        this.#savedChanges = changes;
        // The deadline that users see counts from the last write, and the time limit of a step starts only now.
        if (attempt > 1) this.change({}, 'progress');
        return;
      } catch (error) {
        this.#unsaved = 'state';
        if (!isTemporary(error)) throw error;
      }
      await pause(this.#deps.clock, backoffMs(attempt, 250, 5_000), this.signal);
      this.signal.throwIfAborted();
    }
  }

  /** Runs in the queue of the steward key, so a command such as a cancellation comes either before it or after it. */
  #writes(amend: Amend | undefined, updatedAt: string): Write[] {
    const { record = this.record, writes = [] } = amend?.(this.record) ?? {};
    this.#unsaved = undefined;
    this.#cancelTimer?.();
    this.#sizeBytes = sizeBytesOf(record);
    return [operationWrite({ ...record, updatedAt, steps: fitSteps(record) }), ...writes];
  }
}
