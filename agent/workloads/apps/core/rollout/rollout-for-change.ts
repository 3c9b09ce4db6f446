import { msg } from '../../../../../protocol/messages/message.ts';
import type { AppOperationRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import type { RolloutOrigin } from '../../../../../protocol/schemas/workloads/rollout.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
} from '../../../../foundation/catalog/core/verdict.ts';
import { refusePolicy } from '../apps.ts';
import type { DesiredChange, RolloutOptions, Target } from '../desired-change.ts';
import { rolloutPolicyOf } from '../modes.ts';
import { readVersion } from '../versions.ts';
import type { Start } from './rollout.ts';

/** Returns the options of the rollout to start, or undefined if no other version is running that could serve meanwhile. */
export function rolloutForChange(
  { kind, target, app, options = {} }: DesiredChange,
  current: Deployment | undefined,
  running: AppOperationRecord | undefined,
  view: CatalogView,
  context: DecideContext,
): Start | undefined {
  if (current === undefined || kind === 'scale' || kind === 'undeploy' || target.replicas === 0) return undefined;
  // For example, a first deploy that is still running has no working version to revert to.
  const hasWorkingVersion = running === undefined || running.kind === 'scale' || current.rollout !== undefined;
  const from = originFor(target, current, running);
  if (!hasWorkingVersion || from.replicas === 0 || from.version === target.version) return undefined;
  const { rollout: requested = {} } = options;
  const needsOverlap = requested.strategy === 'blue-green' || requested.maxUnavailable === 0;
  const isStopFirst = readVersion(view, app, current.version)?.spec.stopFirst === true && !needsOverlap;
  const policy = rolloutPolicyOf(app, { ...(isStopFirst && { maxSurge: 0 }), ...requested });
  const { canary, traffic, hold } = options;
  return { from, replicas: target.replicas, policy, canary, traffic, hold, nowMs: context.nowMs };
}

/**
 * Returns the state that a new rollout reverts to. If it supersedes another rollout, that is normally the origin of that rollout.
 * It is the deployed version instead if the other rollout is reverting, if the new one targets its origin, or if it is a rollback
 * to a known good version.
 */
function originFor(target: Target, current: Deployment, running: AppOperationRecord | undefined): RolloutOrigin {
  const { version, replicas, rollout, reached = [] } = current;
  const deployed = { version, replicas };
  if (rollout === undefined || rollout.reverting !== undefined || rollout.from.version === target.version)
    return deployed;
  const isLeaving = running?.kind === 'rollback' && rollout.paused?.by !== 'failure' && reached.includes(version);
  return isLeaving && version !== target.version ? deployed : rollout.from;
}

/** Refuses rollout options that contradict each other, or that need a rollout when `start` is undefined. */
export function refuseRollout(
  start: Start | undefined,
  { canary, hold, traffic }: RolloutOptions = {},
): Refused | undefined {
  if (start === undefined && (canary !== undefined || hold !== undefined)) {
    return refuse('conflict', msg('apps.nothing-to-roll-out'), [
      { pointer: '/canary', detail: msg('apps.field-nothing-to-roll-out') },
    ]);
  }
  const willHold = canary !== undefined || hold === true;
  if (traffic !== undefined && !willHold) {
    const detail = msg('apps.field-traffic-needs-hold');
    const fieldErrors = Object.keys(traffic).map((key) => ({ pointer: `/traffic/${key}`, detail }));
    return refuse('invalid-request', msg('apps.traffic-needs-hold'), fieldErrors);
  }
  return start && (refusePolicy(start.policy) ?? refuseHolds(start));
}

/** Refuses `hold` without blue-green, and more canaries than replicas. */
function refuseHolds({ canary, hold, policy, replicas }: Start): Refused | undefined {
  if (hold === true && policy.strategy !== 'blue-green') {
    return refuse('invalid-request', msg('apps.hold-needs-blue-green'), [
      { pointer: '/hold', detail: msg('apps.field-hold-needs-blue-green') },
    ]);
  }
  const canaries = canary?.count ?? 0;
  if (canaries <= replicas) return undefined;
  return refuse('invalid-request', msg('apps.too-many-canaries', { canaries, replicas }), [
    { pointer: '/canary/count', detail: msg('apps.field-too-many-canaries') },
  ]);
}
