import { createHash } from 'node:crypto';
import { knownFailureOf } from './known-failures.ts';
import { SECRET_MARK } from './test-app.ts';

export type Phase = 'faults' | 'heal' | 'clean-up';

/** A broken invariant. */
export interface Failure {
  /** The invariant and the way in which it broke, without names or IDs. Failures with the same signature count as one fault. */
  readonly signature: string;
  readonly detail: string;
  /** The time since the first step. */
  readonly atMs: number;
  readonly phase: Phase;
}

/** What one run did and found. It is plain data, so a worker process can send it. */
export interface Outcome {
  /** The first failure that is not a known one. It ends the run. */
  readonly failure: Failure | undefined;
  readonly known: readonly Failure[];
  /** The commands and faults, in order. */
  readonly lines: readonly string[];
  /** The steps that changed nothing, because they were refused or found nothing to act on. */
  readonly idleSteps: readonly number[];
  /** How often each state was reached. */
  readonly counts: Readonly<Record<string, number>>;
  /** A hash of every response and log entry. Two runs of one scenario in the simulator have the same. */
  readonly digest: string;
  readonly durationMs: number;
}

export interface JournalOptions {
  /** Ignores all failures but one whose signature starts with this text, which may be a known one. */
  readonly wanted?: string | undefined;
  /** Leaves out the phases after this one. */
  readonly lastPhase?: Phase | undefined;
  /** Receives each line at once, with the agents' logs and the refusals. */
  readonly onTrace?: ((line: string) => void) | undefined;
  /** Receives the outcome so far, every few seconds. It is all that remains if the run never ends. */
  readonly onProgress?: ((soFar: Outcome) => void) | undefined;
}

/** Collects the outcome of a run. */
export class Journal {
  readonly #options: JournalOptions;
  readonly #lines: string[] = [];
  readonly #idleSteps: number[] = [];
  readonly #known = new Map<string, Failure>();
  readonly #counts: Record<string, number> = {};
  readonly #hash = createHash('sha256');
  readonly #failed = Promise.withResolvers<void>();
  #failure: Failure | undefined;
  /** Returns the time since the first step. */
  elapsedMs = () => 0;
  phase: Phase = 'faults';
  /** What must appear in no response and no log. Users add the tokens and passwords that Shoal generates. */
  readonly secrets = new Set([SECRET_MARK, btoa(SECRET_MARK).slice(0, -4)]);

  constructor(options: JournalOptions) {
    this.#options = options;
  }

  /** Resolves at the first failure that is not a known one. */
  get failed(): Promise<void> {
    return this.#failed.promise;
  }

  /** Adds a line to the story that a failure prints. The returned function appends to it, for a result that comes later. */
  say(text: string): (result: string) => void {
    const at = this.#lines.push(this.#stamped(text)) - 1;
    this.trace(text);
    return (result) => {
      this.#lines[at] += result;
      if (result !== '') this.trace(`${text}${result}`);
    };
  }

  trace(text: string): void {
    this.#options.onTrace?.(this.#stamped(text));
    this.witness(text);
  }

  /** Makes a text part of the digest. */
  witness(text: string): void {
    if (this.#failure === undefined) this.#hash.update(text);
  }

  count(state: string): void {
    this.#counts[state] = (this.#counts[state] ?? 0) + 1;
  }

  markIdle(step: number): void {
    this.#idleSteps.push(step);
  }

  isKnown(signature: string): boolean {
    return knownFailureOf(signature, [...this.#known.keys()]) !== undefined;
  }

  /** Reports a broken invariant. `kind` tells its causes apart, and must not contain names or IDs. */
  fail(invariant: string, kind: string, detail: string): void {
    if (this.#failure !== undefined) return;
    const failure = { signature: `${invariant}: ${kind}`, detail, atMs: this.elapsedMs(), phase: this.phase };
    this.trace(`FAILED ${failure.signature}: ${detail}`);
    const { wanted } = this.#options;
    if (wanted === undefined ? this.isKnown(failure.signature) : !failure.signature.startsWith(wanted)) {
      if (!this.#known.has(failure.signature)) this.#known.set(failure.signature, failure);
      return;
    }
    this.#failure = failure;
    this.#failed.resolve();
  }

  outcome(): Outcome {
    return {
      failure: this.#failure,
      known: [...this.#known.values()],
      lines: [...this.#lines],
      idleSteps: [...this.#idleSteps],
      counts: { ...this.#counts },
      digest: this.#hash.copy().digest('hex'),
      durationMs: this.elapsedMs(),
    };
  }

  #stamped(text: string): string {
    return `${(this.elapsedMs() / 1_000).toFixed(2).padStart(7)} s  ${text}`;
  }
}
