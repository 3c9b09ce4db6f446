import { findMessage } from '../../../../../protocol/messages/find-message.ts';
import { fromDetail, type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';
import type { ResolvedPolicy } from './policy.ts';

/** The number of restarts after which a container of a rollout counts as crash-looping. */
const CRASHES_MAX = 2;
/** A container that restarted during a rollout must stay ready this long to be proven, because its version may keep crashing. */
const RESTARTED_MS = 30_000;

/**
 * Checks whether a container of a rollout keeps crashing. The steward normally waits until it sees the container in `backoff`.
 * It can miss that phase, which is very short if the container ran for a long time before it crashed. If the old containers stop
 * first, the app is down meanwhile, so one more restart counts in any phase.
 */
export function isInCrashLoop(container: PlacedContainer, { stopFirst }: ResolvedPolicy): boolean {
  const { phase, restarts, lastCrash } = container;
  if (isAboutToFail(container)) return false;
  if (phase === 'backoff') return restarts >= CRASHES_MAX;
  return stopFirst !== undefined && lastCrash !== undefined && restarts > CRASHES_MAX;
}

/**
 * Checks whether the host has given up on a container, and is reading its last output. The container shows as `backoff` meanwhile,
 * and then as `failed` with that output. A rollout that gave up before then would store an error without the output.
 */
function isAboutToFail({ phase, reason }: PlacedContainer): boolean {
  if (phase !== 'backoff' || reason?.codedDetail === undefined) return false;
  const isBroken = reason.code === 'container-exited' || reason.code === 'container-unhealthy';
  return isBroken && findMessage(fromDetail(reason), 'runtime.will-restart') === undefined;
}

/** Says that a container is in a crash loop, and why it last exited if that is known. */
export function crashLoopMessage(container: PlacedContainer): Message {
  const { name, restarts } = container;
  const reason = container.phase === 'backoff' ? container.reason : container.lastCrash;
  if (reason === undefined) return msg('apps.crash-loop', { name, restarts });
  return msg('apps.crash-loop-reason', { name, restarts, reason: fromDetail(reason) });
}

/**
 * Returns how long a restarted container must stay ready. The extra wait is capped at half of each deadline, so it cannot cause a
 * timeout.
 */
export const readyAfterRestartMs = ({ minHealthyMs, healthyDeadlineMs, progressDeadlineMs }: ResolvedPolicy): number =>
  Math.max(minHealthyMs, Math.min(RESTARTED_MS, healthyDeadlineMs / 2, progressDeadlineMs / 2));
