import { ShoalError } from '../../../protocol/errors.ts';
import type { HostBlobs } from '../../../protocol/schemas/host.ts';
import type { Clock } from '../../lib/clock.ts';
import type { Log } from '../../lib/log.ts';
import type { Blobs } from '../blobs.ts';

const STEP_BYTES = 16 * 1024 ** 2;
/** What still changes is told again after so many looks, or up to twice as many: hosts that get a layer together don't all tell at once. */
const RESTLESS_LOOKS = 12;

interface ReportedUsageParts {
  readonly blobs: Pick<Blobs, 'usage' | 'piecePort'>;
  /** There is something new to tell. */
  readonly changed: () => void;
  readonly clock: Pick<Clock, 'random'>;
  readonly log: Log;
}

/**
 * How full this host's blob store is, as the whole mesh is told. Each change is a host record that every member checks, so while layers
 * arrive most of them are left out.
 */
export class ReportedUsage {
  readonly #parts: ReportedUsageParts;
  #told: HostBlobs | undefined;
  #seen = '';
  #looksSinceTold = 0;

  constructor(parts: ReportedUsageParts) {
    this.#parts = parts;
  }

  /** Undefined before the first look. */
  get told(): HostBlobs | undefined {
    return this.#told;
  }

  /** Called every few seconds. `isAwaited`: a change is told however recent the last one is. */
  async look({ isAwaited = false } = {}): Promise<void> {
    try {
      const usage = await this.#read();
      const text = JSON.stringify(usage);
      const isRestless = text !== this.#seen;
      this.#seen = text;
      this.#looksSinceTold += 1;
      const isTooSoon = this.#told !== undefined && isRestless && this.#looksSinceTold < RESTLESS_LOOKS;
      if ((isTooSoon && !isAwaited) || text === JSON.stringify(this.#told)) return;
      this.#looksSinceTold = -Math.floor(this.#parts.clock.random() * RESTLESS_LOOKS);
      this.#told = usage;
      this.#parts.changed();
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      this.#parts.log.warn({ error }, 'the size of the blob store is not known');
    }
  }

  async #read(): Promise<HostBlobs> {
    const { blobs } = this.#parts;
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

/** To a sixteenth of what it is, or finer. */
function roughly(bytes: number): number {
  const grain = Math.min(STEP_BYTES, 2 ** Math.max(0, Math.floor(Math.log2(bytes)) - 4));
  return Math.round(bytes / grain) * grain;
}
