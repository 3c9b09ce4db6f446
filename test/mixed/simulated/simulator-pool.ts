import { type ChildProcess, fork } from 'node:child_process';
import { on } from 'node:events';
import { Limiter } from '../../../agent/foundation/lib/limiter.ts';
import type { JournalOptions, Outcome } from '../journal.ts';
import type { Scenario } from '../scenario.ts';

/** A killed agent is not always freed, so a process is replaced after this many runs. */
const RUNS_PER_PROCESS = 150;
/** A run whose virtual clock stands still for this long in real time is in an endless loop. A busy machine can starve one for minutes. */
const STALL_MS = 600_000;

export const ENDLESS_LOOP = 'no defect: endless loop';

export interface Job extends Omit<JournalOptions, 'onTrace' | 'onProgress'> {
  readonly scenario: Scenario;
  readonly isTraced: boolean;
}

export type WorkerMessage =
  | { readonly isReady: true }
  | { readonly line: string }
  | { readonly soFar: Outcome }
  | { readonly outcome: Outcome; readonly cpuMs: number };

/** Plays scenarios in worker processes, one at a time in each. */
export class SimulatorPool implements Disposable {
  /** The CPU time of all runs so far. */
  cpuMs = 0;
  readonly #limiter: Limiter;
  readonly #runs = new Map<ChildProcess, number>();
  readonly #idle: ChildProcess[] = [];

  constructor(size: number) {
    this.#limiter = new Limiter(size);
  }

  /** A process that dies or hangs gives a failure. @throws Error if it cannot start the run */
  readonly play = (scenario: Scenario, { onTrace, ...options }: JournalOptions = {}): Promise<Outcome> =>
    this.#limiter.run(async () => {
      const job: Job = { ...options, scenario, isTraced: onTrace !== undefined };
      const worker =
        this.#idle.pop() ?? fork(new URL('worker.ts', import.meta.url), { execArgv: ['--max-semi-space-size=64'] });
      const runs = (this.#runs.get(worker) ?? 0) + 1;
      this.#runs.set(worker, runs);
      if (runs > 1) worker.send(job);
      let soFar: Outcome | undefined;
      const watchdog = setTimeout(() => soFar && worker.kill('SIGKILL'), STALL_MS);
      try {
        for await (const [message] of on(worker, 'message', { close: ['exit'] }) as AsyncIterable<[WorkerMessage]>) {
          if ('isReady' in message) worker.send(job);
          else if ('soFar' in message) {
            soFar = message.soFar;
            watchdog.refresh();
          } else if ('line' in message) onTrace?.(message.line);
          else {
            this.cpuMs += message.cpuMs;
            if (runs < RUNS_PER_PROCESS) this.#idle.push(worker);
            return message.outcome;
          }
        }
        if (soFar === undefined) throw new Error(`the simulator has died before seed ${scenario.layout.seed}`);
        const detail = 'The process has died, or its virtual clock has stopped. Repeat it with --trace.';
        return { ...soFar, failure: { signature: ENDLESS_LOOP, detail, atMs: soFar.durationMs, phase: 'clean-up' } };
      } finally {
        clearTimeout(watchdog);
        if (!this.#idle.includes(worker)) this.#end(worker);
      }
    });

  [Symbol.dispose](): void {
    for (const worker of this.#runs.keys()) this.#end(worker);
  }

  #end(worker: ChildProcess): void {
    this.#runs.delete(worker);
    worker.kill('SIGKILL');
  }
}
