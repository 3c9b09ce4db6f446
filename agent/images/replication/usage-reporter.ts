import { ShoalError } from '../../../protocol/errors.ts';
import type { HostBlobs } from '../../../protocol/schemas/host.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import type { Blobs } from '../blobs.ts';

const STEP_BYTES = 16 * 1024 ** 2;
/** While usage keeps changing, it is published every 12 to 24 samples. The jitter spreads out hosts that pull the same layer. */
const BUSY_SAMPLES = 12;

interface UsageReporterDeps {
  readonly blobs: Pick<Blobs, 'usage' | 'piecePort'>;
  /** Called when there is a new value to publish. */
  readonly changed: () => void;
  readonly clock: Pick<Clock, 'random'>;
  readonly log: Log;
}

/**
 * Provides the blob store's disk usage for the host record. Every member has to verify each new host record, so most
 * intermediate values are skipped while layers download.
 */
export class UsageReporter {
  readonly #deps: UsageReporterDeps;
  #published: HostBlobs | undefined;
  #lastSample = '';
  #samplesSincePublished = 0;

  constructor(deps: UsageReporterDeps) {
    this.#deps = deps;
  }

  /** The last published usage. Undefined before the first sample. */
  get published(): HostBlobs | undefined {
    return this.#published;
  }

  /** Samples the usage. Call it every few seconds. With `force`, a change is published even if the previous one was recent. */
  async sample({ force = false } = {}): Promise<void> {
    try {
      const usage = await this.#read();
      const text = JSON.stringify(usage);
      const isChanging = text !== this.#lastSample;
      this.#lastSample = text;
      this.#samplesSincePublished += 1;
      const isTooSoon = this.#published !== undefined && isChanging && this.#samplesSincePublished < BUSY_SAMPLES;
      if ((isTooSoon && !force) || text === JSON.stringify(this.#published)) return;
      this.#samplesSincePublished = -Math.floor(this.#deps.clock.random() * BUSY_SAMPLES);
      this.#published = usage;
      this.#deps.changed();
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      this.#deps.log.warn({ error }, 'could not read the disk usage of the blob store');
    }
  }

  async #read(): Promise<HostBlobs> {
    const { blobs } = this.#deps;
    const { usedBytes, pinnedBytes, quotaBytes, diskFreeBytes } = await blobs.usage();
    return {
      port: blobs.piecePort,
      usedBytes: roughly(usedBytes),
      pinnedBytes: roughly(pinnedBytes),
      quotaBytes,
      diskFreeBytes: Math.floor(diskFreeBytes / 2 ** 30) * 2 ** 30,
    };
  }
}

/** Rounds to a step of at most 1/16 of the value, so that small changes are not published. */
function roughly(bytes: number): number {
  const grain = Math.min(STEP_BYTES, 2 ** Math.max(0, Math.floor(Math.log2(bytes)) - 4));
  return Math.round(bytes / grain) * grain;
}
