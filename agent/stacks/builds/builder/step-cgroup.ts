import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';

const CPU_PERIOD_US = 100_000;
const CPU_QUOTA_US_MIN = 1_000;
const PROCESSES_MAX = 4_096;

/** Returns undefined for the error of a file or cgroup that does not exist, and throws any other. */
export function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT' && error.code !== 'ENODEV') throw error;
}

/** The cgroup of one `RUN` step, in cgroup v1 or v2. */
export class StepCgroup {
  readonly #paths: Readonly<Record<string, string>>;
  readonly #isV2: boolean;
  #quotaUs: number | undefined;

  /** @param paths the directory of each controller, as runc reports them. The unified hierarchy has an empty name. */
  constructor(paths: Readonly<Record<string, string>>) {
    this.#paths = paths;
    this.#isV2 = paths.memory === undefined;
  }

  /** Sets the limits. Only the CPU limit can be changed by a later call. */
  async limit(memoryLimitBytes: number, cpuMilli: number): Promise<void> {
    const quotaUs = Math.max(CPU_QUOTA_US_MIN, Math.round((cpuMilli * CPU_PERIOD_US) / 1_000));
    if (this.#quotaUs === undefined) {
      await this.#write(this.#isV2 ? 'memory.max' : 'memory.limit_in_bytes', memoryLimitBytes);
      // Swap accounting is optional in the kernel.
      await (this.#isV2
        ? this.#write('memory.swap.max', 0)
        : this.#write('memory.memsw.limit_in_bytes', memoryLimitBytes)
      ).catch(ignoreMissing);
      await this.#write('pids.max', PROCESSES_MAX);
    }
    if (quotaUs !== this.#quotaUs) await this.#write(this.#isV2 ? 'cpu.max' : 'cpu.cfs_quota_us', quotaUs);
    this.#quotaUs = quotaUs;
  }

  /** Returns the memory that the kernel cannot reclaim. */
  async usedBytes(): Promise<number> {
    const stat = (await readFile(this.#path('memory.stat'), 'utf8').catch(ignoreMissing)) ?? '';
    return [...stat.matchAll(/^(?:anon|rss|shmem) (\d+)$/gm)].reduce((sum, [, bytes]) => sum + Number(bytes), 0);
  }

  #write(file: string, value: number): Promise<void> {
    return writeFile(this.#path(file), String(value), { flag: 'r+' });
  }

  #path(file: string): string {
    const controller = file.slice(0, file.indexOf('.'));
    const directory = this.#paths[controller] ?? this.#paths[''];
    if (directory === undefined) throw new Error(`the cgroup controller "${controller}" is not enabled`);
    return join(directory, file);
  }
}
