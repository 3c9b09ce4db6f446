import type { ProbeResult, Prober, ProbeTarget } from './prober.ts';

/** A prober whose result for each port is set by the test. */
export class MemoryProber implements Prober {
  readonly #answers = new Map<number, boolean>();
  /** The number of probes so far. */
  looks = 0;

  /** Sets the result for this port on every container. Probes of other ports fail. */
  set(port: number, isGood: boolean): void {
    this.#answers.set(port, isGood);
  }

  probe({ address, port }: ProbeTarget): Promise<ProbeResult> {
    this.looks += 1;
    const isGood = this.#answers.get(port) ?? false;
    return Promise.resolve({ isGood, detail: isGood ? 'answers' : `${address}:${port} does not answer` });
  }
}
