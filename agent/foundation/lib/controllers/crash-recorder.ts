import type { ControllerKey, Death } from './core/blame.ts';
import type { FatalKey } from './core/fatal-keys.ts';

/** Keeps what the next process needs to know if this one dies. No method throws, and all writes are done when it returns. */
export interface CrashRecorder {
  /** What the previous process has left behind, unless it stopped cleanly. */
  readonly lastDeath: Death | undefined;
  load(): readonly FatalKey[];
  save(keys: readonly FatalKey[]): void;
  /** Starts or stops writing down which key is running. That costs a write for each callback of a controller. */
  setTracing(isOn: boolean): void;
  /** Calls `work`. While tracing, all callbacks that it causes count for the key, until its result has settled. */
  run<T>(key: ControllerKey, work: () => T): T;
}
