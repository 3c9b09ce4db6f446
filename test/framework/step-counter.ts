import { Session } from 'node:inspector/promises';

/** The product's own code. Fakes stand for other programs. */
const COUNTED = /\/((?:agent|protocol)\/(?!.*-fake\.ts).*\.ts)$/;

/**
 * Counts the work of the agent's code with V8's coverage counters. Unlike CPU time, the counts are the same on every machine.
 * A step is a call of a function, or a turn of its busiest loop. Start the counter before the code first runs, or V8 counts only calls.
 */
export class StepCounter implements Disposable {
  readonly #session = new Session();

  static async start(): Promise<StepCounter> {
    const counter = new StepCounter();
    counter.#session.connect();
    await counter.#session.post('Profiler.enable');
    await counter.#session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
    return counter;
  }

  /** Returns the steps during an action, by `FILE FUNCTION`. */
  async during(action: () => Promise<void>): Promise<ReadonlyMap<string, number>> {
    await this.#session.post('Profiler.takePreciseCoverage');
    await action();
    const { result } = await this.#session.post('Profiler.takePreciseCoverage');
    const steps = new Map<string, number>();
    for (const { url, functions } of result) {
      const file = url.includes('/node_modules/') ? undefined : COUNTED.exec(url)?.[1];
      for (const { functionName, ranges } of file === undefined ? [] : functions) {
        const key = `${file} ${functionName}`;
        steps.set(key, (steps.get(key) ?? 0) + Math.max(...ranges.map(({ count }) => count)));
      }
    }
    return steps;
  }

  [Symbol.dispose](): void {
    this.#session.disconnect();
  }
}
