import { HOLD_MS } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { UnitActivity } from '../../../traffic/ingress/core/proxy-state.ts';

type Phase = NonNullable<App['sleep']>['phase'] | 'awake';

/** How long requests wait for an app. After that, it is an ordinary app without ready replicas. HOLD_S in sleep.lua is the same. */
export const WAKE_MS = HOLD_MS;
/** The time in which a change of the catalog or of a host record is expected to reach all proxies. */
const SPREAD_MS = 3_000;
const SOON_MS = 50;
/** How often a state is checked that can end without a change of the app. */
const RECHECK_MS = 10_000;

export interface Observed {
  readonly phase: Phase;
  readonly phaseAgeMs: number;
  readonly sleepAfterMs: number;
  /** Whether a proxy holds a request. */
  readonly isWanted: boolean;
  /** Why the app must run without requests. */
  readonly need: Message | undefined;
  readonly hasSchedules: boolean;
  readonly hasReadyReplica: boolean;
  /** How long this steward has seen all replicas ready, without a `need`. Undefined if they are not ready. */
  readonly readyMs: number | undefined;
}

/** The next phase, or the time until the next step, or neither if only a change or a request matters. */
export interface Step {
  readonly to?: Phase;
  readonly waitMs?: number;
  /** Why the app wakes, or does not sleep. */
  readonly reason?: Message;
}

/** Returns the next step of an app, or `ask` if that depends on the requests that the proxies have seen. */
export function nextStep(observed: Observed): Step | 'ask' {
  const { phase, phaseAgeMs, sleepAfterMs, readyMs } = observed;
  const reason = observed.isWanted ? msg('sleep.requested') : observed.need;
  switch (phase) {
    case 'awake':
      // An app that fails, or that a user has stopped, stays as it is. Sleep would end its alerts, and waking would start it.
      if (reason !== undefined || readyMs === undefined) return { waitMs: RECHECK_MS };
      return readyMs < sleepAfterMs ? { waitMs: sleepAfterMs - readyMs } : 'ask';
    case 'closing':
      return reason !== undefined || readyMs === undefined ? { to: 'awake' } : 'ask';
    case 'asleep':
      if (reason === undefined) return observed.hasSchedules ? { waitMs: RECHECK_MS } : {};
      // The proxies would release their requests to a container that is about to be removed.
      return observed.hasReadyReplica && phaseAgeMs < SPREAD_MS ? { waitMs: SOON_MS } : { to: 'waking', reason };
    case 'waking':
      return (readyMs ?? 0) >= SPREAD_MS || phaseAgeMs >= WAKE_MS ? { to: 'awake' } : { waitMs: 1_000 };
  }
}

/**
 * Decides from the reports of all hosts that serve the app's routes. The containers are removed only after every proxy has begun to
 * hold new requests and still has none, so no request can be on its way to them.
 */
export function afterAsking(
  { phase, phaseAgeMs, sleepAfterMs }: Observed,
  reports: readonly (UnitActivity & { readonly host: string })[],
): Step {
  const stay = (waitMs: number): Step => (phase === 'closing' ? { to: 'awake', waitMs } : { waitMs });
  const idleMs = Math.min(...reports.map((report) => report.idleMs ?? Number.POSITIVE_INFINITY));
  if (idleMs < sleepAfterMs) return stay(Math.max(1_000, sleepAfterMs - idleMs));
  const open = phase === 'closing' ? reports.find(({ isHeld }) => !isHeld) : undefined;
  const silent = reports.find((report) => report.idleMs === undefined) ?? (phaseAgeMs > SPREAD_MS ? open : undefined);
  if (silent !== undefined) return { ...stay(RECHECK_MS), reason: msg('sleep.host-silent', { host: silent.host }) };
  if (reports.length === 0) return { ...stay(RECHECK_MS), reason: msg('sleep.no-route') };
  if (phase === 'awake') return { to: 'closing' };
  return open === undefined ? { to: 'asleep' } : { waitMs: SOON_MS };
}
