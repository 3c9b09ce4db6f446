import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import type { Clock } from '../clock.ts';
import { backoffMs } from '../core/backoff.ts';
import type { Log } from '../log.ts';
import type { ControllerDefinition, ControllerFailure } from './controller.ts';

const LASTING_MS = 60_000;
const DEFAULT_RETRY = { firstMs: 1_000, maxMs: 30_000 };
/** A delay is shortened by up to this part, so that keys and hosts that failed together do not retry together. */
const JITTER = 0.25;

export interface KeyFailuresDeps {
  readonly clock: Clock;
  readonly log: Log;
  /** Called when a key has failed for a minute, and again when that has ended. */
  readonly onLasting?: (failure: ControllerFailure, hasEnded: boolean) => void;
}

/** Counts, logs and reports the failing keys of one controller. */
export class KeyFailures {
  /** The number of failed runs since the start. */
  total = 0;
  readonly #definition: ControllerDefinition;
  readonly #deps: KeyFailuresDeps;
  readonly #byKey = new Map<string, ControllerFailure & { readonly isBug: boolean }>();

  constructor(definition: ControllerDefinition, deps: KeyFailuresDeps) {
    this.#definition = definition;
    this.#deps = deps;
  }

  list(): ControllerFailure[] {
    return [...this.#byKey.values()];
  }

  /** Records a failure, and returns the milliseconds until the retry. */
  add(key: string, error: unknown): number {
    const { clock, log, onLasting } = this.#deps;
    const { name: controller, retry = DEFAULT_RETRY } = this.#definition;
    const before = this.#byKey.get(key);
    const nowMs = clock.monotonicMs();
    const count = (before?.count ?? 0) + 1;
    const sinceMs = before?.sinceMs ?? nowMs;
    const isBug = before?.isBug === true || !(error instanceof ShoalError);
    const isLong = nowMs - sinceMs >= LASTING_MS;
    // An unreadable record is reported itself, once for all the keys that wait for it.
    const isWaiting = error instanceof ShoalError && error.outage === 'record';
    const isLasting = isLong && (!isWaiting || before?.isLasting === true);
    const failure = { controller, key, reason: messageOfError(error), count, sinceMs, isLasting, isBug };
    this.#byKey.set(key, failure);
    this.total += 1;
    if (isBug !== before?.isBug)
      log[isBug ? 'error' : 'warn']({ controller, key, error }, 'a controller failed; will retry');
    if (isLasting && !before?.isLasting) onLasting?.(failure, false);
    const delayMs = backoffMs(count, retry.firstMs, retry.maxMs) * (1 - JITTER * clock.random());
    return Math.ceil(isLong ? delayMs : Math.min(delayMs, sinceMs + LASTING_MS - nowMs));
  }

  clear(key: string): void {
    const failure = this.#byKey.get(key);
    this.#byKey.delete(key);
    if (!failure?.isLasting) return;
    this.#deps.log.info({ controller: failure.controller, key }, 'a controller no longer fails');
    this.#deps.onLasting?.(failure, true);
  }
}
