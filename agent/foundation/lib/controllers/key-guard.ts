import type { Clock } from '../clock.ts';
import { elapsedMs } from '../elapsed.ts';
import { Emitter } from '../emitter.ts';
import type { Log } from '../log.ts';
import { blame, type ControllerKey, type Death } from './core/blame.ts';
import { addDeath, asSuspect, type FatalKey, isSameKey, isSkipped, retryDelayMs } from './core/fatal-keys.ts';
import type { CrashRecorder } from './crash-recorder.ts';

/** How long the agent traces after a death or a retry. Every key runs within this time, so surviving it ends a row of deaths. */
const TRACING_MS = 15 * 60_000;
/** How long the agent must survive the end of a retry. The first run often only waits for something, and the next one is fatal. */
const RECOVERY_MS = 60_000;

export interface KeyGuardDeps {
  readonly clock: Clock;
  readonly log: Log;
  readonly agentVersion: string;
  readonly crashRecorder: CrashRecorder;
}

const idOf = ({ controller, key }: ControllerKey): string => `${controller} ${key}`;

/** Holds back the keys that keep ending this host's agent. The rules are in `core/`. */
export class KeyGuard {
  /** The result of `skipped` may have changed. */
  readonly changed = new Emitter<[]>();
  readonly #deps: KeyGuardDeps;
  #keys: readonly FatalKey[];
  /** Since when this host is in charge of each skipped key, on the monotonic clock. */
  readonly #inChargeSince = new Map<string, number>();
  /** The skipped keys that are being retried. Once a run has ended, the value cancels the timer of their recovery. */
  readonly #retried = new Map<string, (() => void) | undefined>();
  #cancelTracing: (() => void) | undefined;

  constructor(deps: KeyGuardDeps) {
    const { crashRecorder, clock } = deps;
    this.#deps = deps;
    this.#keys = crashRecorder.load();
    if (crashRecorder.lastDeath !== undefined) this.#count(crashRecorder.lastDeath);
    // A restart must not end the problem. The controllers release what is not theirs.
    for (const each of this.#keys.filter(isSkipped)) this.#inChargeSince.set(idOf(each), clock.monotonicMs());
  }

  start(): void {
    if (this.#deps.crashRecorder.lastDeath !== undefined || !this.#keys.every(isSkipped)) this.#trace();
  }

  stop(): void {
    this.#cancelTracing?.();
    for (const cancel of this.#retried.values()) cancel?.();
    this.#deps.crashRecorder.setTracing(false);
  }

  /** Lists the skipped keys that this host is in charge of, including those whose retry has not yet succeeded. */
  skipped(): FatalKey[] {
    return this.#keys.filter((each) => isSkipped(each) && this.#inChargeSince.has(idOf(each)));
  }

  /** Asks to run a key. Returns 0 if it may run now, and otherwise the milliseconds after which to ask again. */
  admit(key: ControllerKey): number {
    const { clock, log, agentVersion } = this.#deps;
    const fatal = this.#keys.find((each) => isSameKey(each, key));
    if (fatal === undefined || !isSkipped(fatal)) return 0;
    const inChargeMs = this.#takeCharge(key);
    if (this.#retried.has(idOf(key))) return 0;
    const delayMs = retryDelayMs(fatal, { agentVersion, inChargeMs, sinceDeathMs: elapsedMs(clock, fatal.diedAtMs) });
    if (delayMs > 0) return Math.ceil(delayMs);
    log.warn({ ...key, deaths: fatal.deaths }, 'retrying a key that has ended the agent before');
    this.#retried.set(idOf(key), undefined);
    this.#trace();
    return 0;
  }

  /** Runs a key that was admitted. Call `ended` afterwards. */
  run<T>(key: ControllerKey, work: () => T): T {
    return this.#deps.crashRecorder.run(key, work);
  }

  ended(key: ControllerKey): void {
    if (this.#retried.size === 0) return;
    const id = idOf(key);
    if (!this.#retried.has(id) || this.#retried.get(id) !== undefined) return;
    const cancel = this.#deps.clock.after(RECOVERY_MS, () => this.#recover(id));
    this.#retried.set(id, cancel);
  }

  /** Notes that records of a controller's keys have changed. Returns true if that is news for a skipped key. */
  noteChange(controller: string, isAffected: (key: string) => boolean): boolean {
    const isNews = (each: FatalKey) =>
      each.controller === controller && isSkipped(each) && !each.hasChanged && isAffected(each.key);
    if (!this.#keys.some(isNews)) return false;
    this.#save(this.#keys.map((each) => (isNews(each) ? { ...each, hasChanged: true } : each)));
    return true;
  }

  /** Notes that a key has another steward, or no longer exists. Its deaths are kept, in case it returns. */
  release(key: ControllerKey): void {
    if (this.#inChargeSince.delete(idOf(key))) this.changed.emit();
  }

  #count(death: Death): void {
    const { clock, log } = this.#deps;
    const culprit = blame(death);
    if (culprit === undefined) {
      log.warn({ sign: death.sign }, 'the agent did not stop cleanly; tracing its controllers for 15 minutes');
      return;
    }
    this.#save(addDeath(this.#keys, culprit, { diedAtMs: clock.nowMs(), agentVersion: death.agentVersion }));
    log.error({ ...culprit, deaths: this.#keys.at(-1)?.deaths }, 'the agent died inside a key of a controller');
  }

  /** Returns for how long this host has been in charge of a skipped key. */
  #takeCharge(key: ControllerKey): number {
    const nowMs = this.#deps.clock.monotonicMs();
    const sinceMs = this.#inChargeSince.get(idOf(key));
    if (sinceMs !== undefined) return nowMs - sinceMs;
    this.#inChargeSince.set(idOf(key), nowMs);
    this.changed.emit();
    return 0;
  }

  #trace(): void {
    const { clock, crashRecorder } = this.#deps;
    crashRecorder.setTracing(true);
    this.#cancelTracing?.();
    this.#cancelTracing = clock.after(TRACING_MS, () => {
      crashRecorder.setTracing(false);
      // Some runs last for hours.
      for (const id of this.#retried.keys()) this.#recover(id);
      if (!this.#keys.every(isSkipped)) this.#save(this.#keys.filter(isSkipped));
    });
  }

  #recover(id: string): void {
    this.#retried.get(id)?.();
    this.#retried.delete(id);
    this.#inChargeSince.delete(id);
    this.#save(this.#keys.map((each) => (idOf(each) === id ? asSuspect(each) : each)));
    this.#deps.log.info({ key: id }, 'a skipped key runs again');
    this.changed.emit();
  }

  #save(keys: readonly FatalKey[]): void {
    this.#keys = keys;
    this.#deps.crashRecorder.save(keys);
  }
}
