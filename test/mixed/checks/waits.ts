import type { Operation } from '../mesh-state.ts';
import type { Run } from '../run.ts';

// The rules, from docs/decisions/0028-one-engine-for-operations.md:
// - A running operation that makes no progress names what it waits for. Unless that is a user, it also says until when.
// - It does not run on after that time.
// - Only an operation that a user has cancelled is called cancelled.

/** Shoal names a wait after 30 s without progress. */
const STALLED_MS = 45_000;
/** An operation may take this long to end after its deadline, for example while containers stop. */
const LATE_MS = 60_000;

/** The requests that cancel the operation that they name, and with it those that it has started. */
const CANCEL = 'cancelOperation';
/** The requests that cancel an operation without naming it. */
const indirectCancels = ['cancelDrain', 'actOnRollout', 'cancelBuild', 'stopRun'];

/** Checks what operations say about their waits and their ends. */
export class WaitWatch {
  readonly #run: Run;
  readonly #progress = new Map<string, { readonly text: string; readonly atMs: number }>();
  readonly #cancels: { readonly atMs: number; readonly id: string | undefined }[] = [];

  constructor(run: Run) {
    this.#run = run;
  }

  /** Takes each write before it is sent. One without a response may take effect too. */
  note(name: string, params: object = {}): void {
    const id = name === CANCEL && 'operation' in params ? String(params.operation) : undefined;
    if (name === CANCEL || indirectCancels.includes(name)) this.#cancels.push({ atMs: this.#run.world.nowMs(), id });
  }

  checkRunning({ id, kind, steps, done, waiting, steward }: Operation): void {
    const { world, journal, mesh } = this.#run;
    const nowMs = world.nowMs();
    const shown = steps.map(({ name, state, phase, bytes }) => [name, state, phase, bytes]);
    // A new steward begins the current step again, and so does one that returns after a fault.
    const text = JSON.stringify([done, steward, mesh.faultEndedMs, shown]);
    const before = this.#progress.get(id);
    const atMs = before?.text === text ? before.atMs : nowMs;
    this.#progress.set(id, { text, atMs });
    const marginMs = mesh.clockErrorMs;
    if (nowMs - atMs < STALLED_MS + marginMs) return;
    const fail = (what: string) =>
      journal.fail('every wait ends', `${kind} ${what}`, `${id}: ${waiting?.detail ?? text}`);
    // A parent shows the wait of its child, which is checked by itself.
    const hasChild = steps.some(({ state, operationIds }) => state === 'running' && operationIds !== undefined);
    if (!waiting?.detail) {
      if (!hasChild) fail('does not say what it waits for');
      return;
    }
    journal.count('looks at a stalled operation');
    // Without a majority, no member may end an operation.
    if (waiting.isForUser || !mesh.isHealthySince(nowMs - LATE_MS)) return;
    if (waiting.until === undefined) fail('waits without a deadline');
    else if (nowMs > Date.parse(waiting.until) + LATE_MS + marginMs) fail('outlives its deadline');
  }

  checkEnded({ id, kind, state, problem, createdAt }: Operation): void {
    const { journal, mesh } = this.#run;
    this.#progress.delete(id);
    if (state !== 'cancelled' && !/\b(was|were) cancelled|cancelled on request/i.test(problem?.detail ?? '')) return;
    const startMs = Date.parse(createdAt) - mesh.clockErrorMs - LATE_MS;
    if (this.#cancels.some((cancel) => cancel.id === id || cancel.atMs >= startMs)) return;
    journal.fail('only users cancel', `${kind} is called cancelled`, `${id}: ${problem?.detail}`);
  }
}
