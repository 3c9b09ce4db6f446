// A *gap* is the time in which an app has no endpoint, because its last one is being replaced, restarted or moved. HTTP routes hold
// their requests meanwhile.
//
// - It begins in the computation that removes the last endpoint, and only if that endpoint was stopped on purpose. The host record
//   alone shows that, so the order in which a host learns of a rollout and of its stop does not matter.
// - It continues while a container is on its way, and while there is none between a removal and the next award.
// - It ends with an endpoint, a failure, a user's stop or the loss of the host, and after `HOLD_MS` at the latest.
// - A crash during a rollout does not end it, because the rollout then brings the previous version back.

import { HOLD_MS } from '../../../../protocol/limits.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { isStoppedByUser } from '../../../../protocol/workloads/stopped-replicas.ts';
import { isReachable, type PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import { inRole, type NetworkApp } from './network-state.ts';

type Container = Pick<
  PlacedContainer,
  'id' | 'phase' | 'wanted' | 'suspendedAt' | 'reason' | 'lastCrash' | 'hostStatus'
>;

export interface GapFacts {
  readonly app: Pick<App, 'state' | 'deployments' | 'sleep'>;
  readonly isStackStopped: boolean;
  readonly containers: readonly Container[];
  readonly nowMs: number;
}

/** The reasons that a container gives during a normal start. */
const STARTING_REASONS = ['health-pending', 'port-closed'];

const endpointsOf = (app: NetworkApp | undefined) => inRole(app)?.endpoints ?? [];

/** The pause after a crash can be so short that no host record shows it. */
const isFailing = ({ phase, reason, lastCrash }: Container, sinceMs: number): boolean =>
  (lastCrash !== undefined && Date.parse(lastCrash.at) >= sinceMs) ||
  ['backoff', 'completed', 'paused'].includes(phase) ||
  (reason !== undefined && !STARTING_REASONS.includes(reason.code));

const isStoppedOnPurpose = ({ phase, suspendedAt }: Container): boolean =>
  phase === 'stopping' || phase === 'removing' || suspendedAt !== undefined;

/** An app that sleeps has a hold of its own. */
const wantsContainers = ({ app, isStackStopped }: GapFacts): boolean =>
  app.state === 'active' &&
  app.sleep === undefined &&
  !isStackStopped &&
  app.deployments.some(({ replicas }) => replicas > 0);

/**
 * Returns when the gap of an app began, or undefined if it is not in one.
 *
 * @param before the app as it was last computed
 * @param readFacts is called only if the app has lost its endpoints
 */
export function gapStartOf(
  now: NetworkApp,
  before: NetworkApp | undefined,
  readFacts: () => GapFacts,
): number | undefined {
  const former = endpointsOf(before).map(({ containerId }) => containerId);
  if (endpointsOf(now).length > 0 || (former.length === 0 && before?.gapSinceMs === undefined)) return undefined;
  const facts = readFacts();
  const { app, nowMs } = facts;
  if (!wantsContainers(facts)) return undefined;

  const isReplacing = app.deployments.some(
    ({ rollout }) => rollout && !rollout.paused && rollout.proven < rollout.open,
  );
  const containers = facts.containers.filter(({ phase }) => phase !== 'failed');
  const onTheirWay = containers.filter(
    (each) =>
      isReachable(each) && !isStoppedByUser(each) && (isReplacing || !isFailing(each, before?.gapSinceMs ?? nowMs)),
  );
  if (before?.gapSinceMs === undefined)
    return onTheirWay.some((each) => former.includes(each.id) && (isReplacing || isStoppedOnPurpose(each)))
      ? nowMs
      : undefined;
  // A start in the future means that the clock has been set back.
  const isInTime = Math.abs(nowMs - before.gapSinceMs) < HOLD_MS;
  return isInTime && (onTheirWay.length > 0 || containers.length === 0) ? before.gapSinceMs : undefined;
}
