import { problemOf } from '../../../../../protocol/foundation/problem.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { type Message, msg, toDetail } from '../../../../../protocol/messages/message.ts';
import type { Problem } from '../../../../../protocol/schemas/foundation/common.ts';
import type { Refusal } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import type {
  Canary,
  CanaryTraffic,
  Rollout,
  RolloutOrigin,
  RolloutPolicy,
  RolloutView,
} from '../../../../../protocol/schemas/workloads/rollout.ts';
import { awaitsSwitch, isHeld, phaseOf } from '../../../../../protocol/workloads/rollout-phase.ts';
import { refusalMessage } from '../messages.ts';
import { resolvePolicy, stopFirstFields, unavailableAllowed } from './policy.ts';

/** How long old containers stay after a blue-green switch, so that every host has applied it before the first one is withdrawn. */
export const SWITCH_SETTLE_MS = 2_000;

/** A deployment with a rollout in progress. */
export type Rolling = Deployment & { readonly rollout: Rollout };

export interface Start {
  readonly from: RolloutOrigin;
  readonly replicas: number;
  readonly policy: RolloutPolicy;
  readonly canary?: Canary | undefined;
  readonly traffic?: CanaryTraffic | undefined;
  /** Makes a blue-green rollout wait for `continue` before it removes the old containers. */
  readonly hold?: boolean | undefined;
  readonly nowMs: number;
}

/** Starts a rollout by opening its canaries or its first batch. */
export function startRollout({ from, replicas, policy, canary, traffic, hold, nowMs }: Start): Rollout {
  const resolved = resolvePolicy(policy, replicas);
  const first = [...new Set(canary?.replicas ?? [])].sort((a, b) => a - b);
  const canaries = canary === undefined ? undefined : Math.min(replicas, Math.max(canary.count ?? 0, first.length));
  const holdAt = canaries ?? (resolved.strategy === 'blue-green' && hold === true ? replicas : undefined);
  return {
    ...resolved,
    from,
    first,
    open: Math.min(replicas, canaries ?? resolved.batch),
    openedAt: timestamp(nowMs),
    proven: 0,
    ...(holdAt === undefined ? {} : { holdAt }),
    ...(traffic === undefined ? {} : { traffic }),
  };
}

/** The progress of a rollout, as observed by its steward. */
export interface ObservedRollout {
  readonly replicas: number;
  /** The number of open replicas that have been ready for at least `minHealthyMs`. */
  readonly proven: number;
  /** The number of replicas that are waiting for a lost host. */
  readonly onLostHosts: number;
  /** How long this steward has seen the current batch open. */
  readonly batchMs: number;
  /** How long this steward has seen no new maximum of `proven`. */
  readonly noProgressMs: number;
  readonly nowMs: number;
}

/** The next step of a rollout: do nothing, store its new state, or fail it. */
export type Next =
  | { readonly kind: 'stay' }
  | { readonly kind: 'write'; readonly rollout: Rollout }
  | { readonly kind: 'fail'; readonly problem: Problem };

const STAY: Next = { kind: 'stay' };

/** Opens the next batch or makes the blue-green switch once all open replicas are proven, or fails the rollout if a deadline has passed. */
export function advance(rollout: Rollout, observed: ObservedRollout, operationId: string): Next {
  const { replicas, proven, nowMs } = observed;
  if (rollout.paused !== undefined) return STAY;
  if (proven < rollout.open) {
    if (proven > rollout.proven) return { kind: 'write', rollout: { ...rollout, proven } };
    const late = missedDeadline(rollout, observed);
    return late === undefined ? STAY : { kind: 'fail', problem: problemOf('timeout', late, operationId) };
  }
  if (awaitsSwitch(rollout) && !isHeld(rollout) && proven >= replicas)
    return { kind: 'write', rollout: { ...rollout, proven, switchedAt: timestamp(nowMs) } };
  if (isHeld(rollout) || rollout.open >= replicas) {
    return proven > rollout.proven ? { kind: 'write', rollout: { ...rollout, proven } } : STAY;
  }
  const limit = Math.min(replicas, rollout.holdAt ?? replicas);
  const open = Math.min(limit, rollout.open + rollout.batch);
  return { kind: 'write', rollout: { ...rollout, proven, open, openedAt: timestamp(nowMs) } };
}

/**
 * Returns a message if the rollout missed a deadline. Replicas that were proven and then lost their host say nothing about a new
 * version, so they do not fail it. A revert opens all replicas in one batch, so only the progress deadline applies to it.
 */
function missedDeadline(
  rollout: Rollout,
  { proven, onLostHosts, batchMs, noProgressMs }: ObservedRollout,
): Message | undefined {
  const isReverting = rollout.reverting !== undefined;
  if (!isReverting && rollout.proven >= rollout.open) return undefined;
  const counts = { count: rollout.open - proven, open: rollout.open };
  // Replicas on lost hosts count as unavailable, so they may be the reason why old containers could not stop.
  const withLostHosts = (message: Message) =>
    onLostHosts === 0
      ? message
      : msg('common.sentences', { sentences: [message, msg('apps.waiting-for-lost-hosts', { count: onLostHosts })] });
  if (!isReverting && batchMs > rollout.healthyDeadlineMs) {
    return withLostHosts(msg('apps.healthy-deadline', { ...counts, deadline: duration(rollout.healthyDeadlineMs) }));
  }
  if (noProgressMs > rollout.progressDeadlineMs) {
    return withLostHosts(msg('apps.progress-deadline', { ...counts, deadline: duration(rollout.progressDeadlineMs) }));
  }
  return undefined;
}

/**
 * Checks whether the rollout is waiting for replicas of version `placed`, so that failing to place one counts against it.
 * Replicas of the old version, and those that were already proven, would be unplaceable without the rollout too.
 */
export const isAwaitingVersion = ({ version, rollout }: Rolling, placed: number): boolean =>
  placed === version &&
  rollout.paused === undefined &&
  rollout.reverting === undefined &&
  rollout.proven < rollout.open;

/** Checks whether old containers must stay: the rollout is paused, or blue-green has not finished moving traffic to a complete new version. */
export function mustKeepOld(rollout: Rollout, replicas: number, proven: number, nowMs: number): boolean {
  if (rollout.paused !== undefined || awaitsSwitch(rollout) || isSwitching(rollout, nowMs)) return true;
  return rollout.strategy === 'blue-green' && (proven < replicas || isHeld(rollout));
}

/** Checks whether a blue-green switch may not have reached all hosts yet. A switch far in the future was recorded by a wrong clock. */
export const isSwitching = ({ switchedAt }: Rollout, nowMs: number): boolean =>
  switchedAt !== undefined && Math.abs(nowMs - Date.parse(switchedAt)) < SWITCH_SETTLE_MS;

/**
 * Returns the versions that must get no traffic when a rollout is replaced by one to version `target`. Otherwise a version that
 * was on trial would get its full share of the traffic at the moment when it is given up.
 */
export function abandonedFor({ version, rollout }: Rolling, target: number): Pick<Rollout, 'abandoned'> {
  const isSwitchUndone = rollout.switchedAt !== undefined && target === rollout.from.version;
  const isOnTrial = rollout.holdAt !== undefined || awaitsSwitch(rollout) || isSwitchUndone;
  const abandoned = [...(rollout.abandoned ?? []), ...(isOnTrial ? [version] : [])].filter((each) => each !== target);
  return abandoned.length === 0 ? {} : { abandoned: abandoned.slice(-limits.reachedVersions) };
}

/** Reverts a rollout: all replicas return to the previous version in one batch. */
export function revert(deployment: Rolling, reason: Problem, nowMs: number): Rolling {
  const { rollout, version, replicas } = deployment;
  const { holdAt: _hold, paused: _paused, traffic: _traffic, switchedAt: _at, abandoned: _old, ...kept } = rollout;
  return {
    ...deployment,
    version: rollout.from.version,
    replicas: rollout.from.replicas,
    rollout: {
      ...kept,
      ...abandonedFor(deployment, rollout.from.version),
      strategy: 'rolling',
      batch: Math.max(1, rollout.from.replicas),
      from: { version, replicas },
      first: [],
      open: rollout.from.replicas,
      openedAt: timestamp(nowMs),
      proven: 0,
      reverting: reason,
    },
  };
}

export function pause(deployment: Rolling, by: 'operator' | 'failure', reason: Message, nowMs: number): Rolling {
  const paused = { by, ...toDetail(reason, 4_096), at: timestamp(nowMs) };
  return { ...deployment, rollout: { ...deployment.rollout, paused } };
}

/** Resumes a paused rollout and restarts its deadlines. */
export function resume(deployment: Rolling, nowMs: number): Rolling {
  const { paused: _over, ...rollout } = deployment.rollout;
  return { ...deployment, rollout: { ...rollout, openedAt: timestamp(nowMs) } };
}

/** Continues a rollout that is waiting after its canaries, or before the switch of blue-green. */
export function continueRollout(deployment: Rolling): Rolling {
  const { holdAt: _over, traffic: _traffic, ...rollout } = deployment.rollout;
  return { ...deployment, rollout };
}

/** Checks whether the policy allows a replica to be unavailable while its container is replaced. */
export const mayStopFirst = ({ rollout }: Rolling): boolean =>
  unavailableAllowed({ ...rollout, stopFirst: rollout.stopFirst ?? 'asked' }) > 0;

/** Placement rules that the old container itself can trigger. They no longer apply once it has stopped. */
const RULES_CAUSED_BY_OLD_CONTAINER: ReadonlySet<string> = new Set(['port-taken', 'max-per-host']);

/** Returns the refusal that stopping the old containers first would resolve, or undefined if that would not help. */
export function whyStopFirst(refusals: readonly Refusal[], ownHosts: ReadonlySet<string>): Message | undefined {
  const blocking = refusals.find(({ rule, hostId }) => RULES_CAUSED_BY_OLD_CONTAINER.has(rule) && ownHosts.has(hostId));
  return blocking && refusalMessage(blocking);
}

/** Like `whyStopFirst`, but a lack of memory or CPU counts too. Used for replacements outside a rollout. */
export const isBlockedByOldContainers = (refusals: readonly Refusal[], ownHosts: ReadonlySet<string>): boolean =>
  whyStopFirst(refusals, ownHosts) !== undefined ||
  refusals.some(({ rule, hostId }) => rule.startsWith('insufficient-') && ownHosts.has(hostId));

/** Switches a rollout to stopping old containers before their replacements start. */
export const stopFirst = (deployment: Rolling, reason: Message): Rolling => ({
  ...deployment,
  rollout: { ...deployment.rollout, ...stopFirstFields(reason) },
});

/** Changes the replica count of a rollout, both for its target and for a later revert. */
export function rescale(deployment: Rolling, replicas: number): Rolling {
  const { rollout } = deployment;
  const isWhole = rollout.reverting !== undefined || rollout.open >= deployment.replicas;
  return {
    ...deployment,
    replicas,
    rollout: {
      ...rollout,
      from: { ...rollout.from, replicas },
      open: isWhole ? replicas : Math.min(rollout.open, replicas),
      ...(rollout.holdAt === undefined ? {} : { holdAt: Math.max(1, Math.min(rollout.holdAt, replicas)) }),
    },
  };
}

export const viewOf = ({ rollout, version }: Rolling): RolloutView => ({
  ...rollout,
  phase: phaseOf(rollout),
  to: version,
});

export const isRolling = (deployment: Deployment): deployment is Rolling => deployment.rollout !== undefined;

const timestamp = (ms: number): string => new Date(ms).toISOString();

/** Formats a duration, for example `2 s` or `5 min`. */
export const duration = (ms: number): string =>
  ms % 60_000 === 0 && ms > 0 ? `${ms / 60_000} min` : `${Math.round(ms / 100) / 10} s`;
