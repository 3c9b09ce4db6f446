import { msg, verbatim } from '../../protocol/messages/message.ts';
import type { ProbeResult, Prober, ProbeTarget } from './prober.ts';

/** A prober whose result for each port is set by the test. */
export class FakeProber implements Prober {
  readonly #results = new Map<number, boolean>();
  /** The number of probes so far. */
  probes = 0;

  /** Sets the result for this port on every container. Probes of other ports fail. */
  set(port: number, isHealthy: boolean): void {
    this.#results.set(port, isHealthy);
  }

  probe({ address, port }: ProbeTarget): Promise<ProbeResult> {
    this.probes += 1;
    const isHealthy = this.#results.get(port) ?? false;
    return Promise.resolve({
      isHealthy,
      detail: isHealthy ? msg('runtime.check-connected') : verbatim(`connect ECONNREFUSED ${address}:${port}`),
    });
  }
}
