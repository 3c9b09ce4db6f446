import type { UsageCounters, UsageMeter } from './usage-meter.ts';

/** A meter for tests. Every counter grows by 1,000 with each reading. */
export class FakeUsageMeter implements UsageMeter {
  /** The memory use that every reading reports. */
  memoryBytes = 1_000_000;
  #reads = 0;

  async host(): Promise<UsageCounters> {
    return this.#next();
  }

  async container(_pid: number): Promise<UsageCounters | undefined> {
    return this.#next();
  }

  #next(): UsageCounters {
    this.#reads += 1;
    const total = this.#reads * 1_000;
    return {
      cpuMicros: total,
      memoryBytes: this.memoryBytes,
      receivedBytes: total,
      sentBytes: total,
      readBytes: total,
      writtenBytes: total,
    };
  }
}
