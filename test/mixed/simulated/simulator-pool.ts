import { type ChildProcess, fork } from 'node:child_process';
import { on } from 'node:events';
import { Limiter } from '../../../agent/foundation/lib/limiter.ts';
import type { JournalOptions, Outcome } from '../journal.ts';
import type { Scenario } from '../scenario.ts';

/** A killed agent is not always freed, so a process is replaced after this many runs. */
const RUNS_PER_PROCESS = 150;
/** A run that takes this long in real time is in an endless loop. */
const RUN_TIMEOUT_MS = 15 * 60_000;

export interface Job extends Omit<JournalOptions, 'onTrace'> {
  readonly scenario: Scenario;
  readonly isTraced: boolean;
}

export type WorkerMessage =
  | { readonly isReady: true }
  | { readonly line: string }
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

  /** @throws Error if the process dies or hangs */
  readonly play = (scenario: Scenario, { onTrace, ...options }: JournalOptions = {}): Promise<Outcome> =>
    this.#limiter.run(async () => {
      const job: Job = { ...options, scenario, isTraced: onTrace !== undefined };
      const worker =
        this.#idle.pop() ?? fork(new URL('worker.ts', import.meta.url), { execArgv: ['--max-semi-space-size=64'] });
      const runs = (this.#runs.get(worker) ?? 0) + 1;
      this.#runs.set(worker, runs);
      if (runs > 1) worker.send(job);
      try {
        const messages = on(worker, 'message', { close: ['exit'], signal: AbortSignal.timeout(RUN_TIMEOUT_MS) });
        for await (const [message] of messages as AsyncIterable<[WorkerMessage]>) {
          if ('isReady' in message) worker.send(job);
          else if ('line' in message) onTrace?.(message.line);
          else {
            this.cpuMs += message.cpuMs;
            if (runs < RUNS_PER_PROCESS) this.#idle.push(worker);
            return message.outcome;
          }
        }
        throw new Error(`the simulator has died in seed ${scenario.layout.seed}`);
      } finally {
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
