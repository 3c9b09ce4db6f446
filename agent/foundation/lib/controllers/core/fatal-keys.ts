/*
 * The rule for keys inside which this host's agent has died.
 *
 * - After three deaths in a row, a key is skipped. Before that it is a suspect, and runs as usual.
 * - A skipped key is retried after a change of its records, after an upgrade, and hourly. One more death skips it again.
 * - Records that change all the time must not keep the agent down, so each change that did not help doubles the wait for the next.
 * - A host retries a key only when it has been in charge of it for a minute. While the steward hangs in its retry, its successors
 *   take the key over, and must not all hang too.
 */

import { backoffMs } from '../../core/backoff.ts';
import type { ControllerKey, Culprit } from './blame.ts';

const DEATHS_TO_SKIP = 3;
const MINUTE_MS = 60_000;
const RETRY_MS = 60 * MINUTE_MS;
/** Longer than the watchdog's 30 seconds and a restart. */
const IN_CHARGE_MS = MINUTE_MS;
const KEYS_MAX = 256;

/** A key inside which the agent has died. */
export interface FatalKey extends Culprit {
  readonly deaths: number;
  /** The time and the version of the last death. */
  readonly diedAtMs: number;
  readonly agentVersion: string;
  /** Whether its records have changed since it was last skipped. */
  readonly hasChanged: boolean;
  /** How many changes in a row were followed by a death. */
  readonly futileChanges: number;
}

export const isSameKey = (a: ControllerKey, b: ControllerKey): boolean =>
  a.controller === b.controller && a.key === b.key;

export const isSkipped = ({ deaths }: FatalKey): boolean => deaths >= DEATHS_TO_SKIP;

/** Counts a death. Those inside other keys do not break the row, or two fatal keys that take turns would never be skipped. */
export function addDeath(
  keys: readonly FatalKey[],
  culprit: Culprit,
  death: Pick<FatalKey, 'diedAtMs' | 'agentVersion'>,
): FatalKey[] {
  const before = keys.find((each) => isSameKey(each, culprit));
  const deaths = (before?.deaths ?? 0) + 1;
  const futileChanges = before?.hasChanged ? before.futileChanges + 1 : 0;
  const others = keys.filter((each) => each !== before);
  return [...others, { ...culprit, ...death, deaths, hasChanged: false, futileChanges }].slice(-KEYS_MAX);
}

/** Lets a skipped key run again, after a retry that the agent has survived. It stays one death away from being skipped. */
export const asSuspect = (key: FatalKey): FatalKey => ({ ...key, deaths: DEATHS_TO_SKIP - 1 });

export interface RetryFacts {
  readonly agentVersion: string;
  /** The time since the key's last death. It is negative after the clock was set back. */
  readonly sinceDeathMs: number;
  /** For how long this process has been in charge of the key. */
  readonly inChargeMs: number;
}

/** Returns the milliseconds until a skipped key is retried, or 0 if that is due. */
export function retryDelayMs(key: FatalKey, { agentVersion, sinceDeathMs, inChargeMs }: RetryFacts): number {
  const waitedMs = Math.max(sinceDeathMs, inChargeMs);
  return Math.max(0, IN_CHARGE_MS - inChargeMs, pauseAfterDeathMs(key, agentVersion) - waitedMs);
}

function pauseAfterDeathMs(key: FatalKey, agentVersion: string): number {
  if (key.agentVersion !== agentVersion) return 0;
  return key.hasChanged ? backoffMs(key.futileChanges + 1, MINUTE_MS, RETRY_MS) : RETRY_MS;
}
