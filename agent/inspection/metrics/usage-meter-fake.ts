import type { Clock } from '../../foundation/lib/clock.ts';
import type { UsageCounters, UsageMeter } from './usage-meter.ts';

/** A meter for tests. All containers of a host have the same usage. Network and disk counters grow by 1,000 with each reading. */
export class FakeUsageMeter implements UsageMeter {
  /** The memory use that every reading reports. */
  memoryUsedBytes = 1_000_000;
  /** Returns the CPU usage since the previous reading. */
  cpuMilli = (): number => 1;
  /** Makes containers unreadable. */
  isBroken = false;
  readonly #clock: Pick<Clock, 'monotonicMs'>;
  #reads = 0;
  #cpuMicros = 0;
  #readAtMs: number;

  constructor(clock: Pick<Clock, 'monotonicMs'>) {
    this.#clock = clock;
    this.#readAtMs = clock.monotonicMs();
  }

  async host(): Promise<UsageCounters> {
    return this.#next();
  }

  async container(_pid: number): Promise<UsageCounters | undefined> {
    return this.isBroken ? undefined : this.#next();
  }

  #next(): UsageCounters {
    const nowMs = this.#clock.monotonicMs();
    this.#cpuMicros += this.cpuMilli() * (nowMs - this.#readAtMs);
    this.#readAtMs = nowMs;
    this.#reads += 1;
    const total = this.#reads * 1_000;
    return {
      cpuMicros: this.#cpuMicros,
      memoryUsedBytes: this.memoryUsedBytes,
      receivedBytes: total,
      sentBytes: total,
      readBytes: total,
      writtenBytes: total,
    };
  }
}
