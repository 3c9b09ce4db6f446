import { msg, verbatim } from '../../../protocol/messages/message.ts';
import type { ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import type { ProbeResult, Prober, ProbeTarget } from './prober.ts';

/** A prober whose result for each port is set by the test. */
export class FakeProber implements Prober {
  readonly #results = new Map<number, boolean>();
  /** The number of probes so far. */
  probes = 0;
  /** The ports of every container. While it is undefined, they cannot be listed, and `accepts` is true for all. */
  listening: ListeningPorts | undefined;

  /** Every name has the same address. */
  async resolve(): Promise<readonly string[]> {
    return ['192.0.2.1'];
  }

  async accepts(_address: string, port: number): Promise<boolean> {
    return this.listening?.ports.includes(port) ?? true;
  }

  async listeningPorts(): Promise<ListeningPorts | undefined> {
    return this.listening;
  }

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
