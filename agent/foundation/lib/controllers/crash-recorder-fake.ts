import type { ControllerKey, Death } from './core/blame.ts';
import type { FatalKey } from './core/fatal-keys.ts';
import type { CrashRecorder } from './crash-recorder.ts';

const MIB = 1024 ** 2;
const MEMORY = {
  heapUsedBytes: 50 * MIB,
  heapLimitBytes: 512 * MIB,
  peakResidentBytes: 150 * MIB,
  memoryLimitBytes: 1024 * MIB,
};

/** The crash records of one host, which outlive its agents. */
export class FakeCrashRecorder implements CrashRecorder {
  lastDeath: Death | undefined;
  isTracing = false;
  agentVersion = '';
  /** How often a real recorder would have written to the disk, apart from starts and stops. */
  writes = 0;
  #keys: readonly FatalKey[] = [];
  #running: ControllerKey | undefined;
  #death: Death | undefined;

  /** Returns the recorder of a new process. */
  open(agentVersion: string): this {
    this.lastDeath = this.#death;
    this.#death = undefined;
    this.agentVersion = agentVersion;
    this.#running = undefined;
    this.isTracing = false;
    return this;
  }

  /** Ends the process inside the key that began last, which is the worst case for a kill from outside. Only the first call counts. */
  die(sign?: Death['sign']): void {
    const trace = this.isTracing ? { ...MEMORY, running: this.#running } : undefined;
    this.#death ??= { agentVersion: this.agentVersion, sign, trace };
  }

  load(): readonly FatalKey[] {
    return this.#keys;
  }

  save(keys: readonly FatalKey[]): void {
    this.writes += 1;
    this.#keys = keys;
  }

  setTracing(isOn: boolean): void {
    this.isTracing = isOn;
  }

  run<T>(key: ControllerKey, work: () => T): T {
    if (this.isTracing) this.writes += 1;
    this.#running = key;
    return work();
  }
}
