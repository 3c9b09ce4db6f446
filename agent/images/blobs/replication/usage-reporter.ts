import type { HostBlobs } from '../../../../protocol/schemas/foundation/host.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Controllers } from '../../../foundation/lib/controllers/controller.ts';
import type { Blobs } from '../blobs.ts';

/** Nothing reports a change of the free disk space. */
const SAMPLE_MS = 5_000;
const STEP_BYTES = 16 * 1024 ** 2;
/** While usage keeps changing, it is published every 12 to 24 samples. The jitter spreads out hosts that pull the same layer. */
const BUSY_SAMPLES = 12;

interface UsageReporterDeps {
  readonly blobs: Pick<Blobs, 'usage' | 'piecePort'>;
  /** Called when there is a new value to publish. */
  readonly changed: () => void;
  readonly clock: Pick<Clock, 'random'>;
  readonly controllers: Controllers;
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
    deps.controllers.define({
      name: 'blob-usage',
      debounceMs: SAMPLE_MS,
      reconcile: () => this.sample().then(() => ({ requeueAfterMs: SAMPLE_MS })),
    });
  }

  /** The last published usage. Undefined before the first sample. */
  get published(): HostBlobs | undefined {
    return this.#published;
  }

  /** Samples the usage. With `force`, a change is published even if the previous one was recent. */
  async sample({ force = false } = {}): Promise<void> {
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
  }

  async #read(): Promise<HostBlobs> {
    const { blobs } = this.#deps;
    const { usedBytes, pinnedBytes, backupBytes, quotaBytes, diskBytes, diskFreeBytes } = await blobs.usage();
    return {
      port: blobs.piecePort,
      usedBytes: roughly(usedBytes),
      pinnedBytes: roughly(pinnedBytes),
      ...(backupBytes > 0 && { backupBytes: roughly(backupBytes) }),
      quotaBytes,
      // On ZFS the size changes with the use of other data sets.
      diskBytes: roughly(diskBytes),
      diskFreeBytes: Math.floor(diskFreeBytes / 2 ** 30) * 2 ** 30,
    };
  }
}

/** Rounds to a step of at most 1/16 of the value, so that small changes are not published. */
function roughly(bytes: number): number {
  const grain = Math.min(STEP_BYTES, 2 ** Math.max(0, Math.floor(Math.log2(bytes)) - 4));
  return Math.round(bytes / grain) * grain;
}
