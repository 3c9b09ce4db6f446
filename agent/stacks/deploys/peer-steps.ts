import { msg } from '../../../protocol/messages/message.ts';
import { isReachable } from '../../foundation/hosts/core/placed-container.ts';
import { LONG_TIMEOUT } from '../../foundation/operations/steps.ts';
import { peersOf } from '../../storage/volumes/core/related-apps.ts';
import type { ChangeSet } from './core/change-set.ts';
import { type AppProgress, appOf, appsOf, hasEnded } from './core/progress.ts';
import type { StackStep } from './stack-step.ts';

// The controllers of apps replace peers one at a time. A stack's operation adds only what they cannot see:
//
// - A peer that is not up starts first, also if it depends on a peer that is up and has yet to be replaced.
// - An app that changes its cluster is deleted and created again. It has no rollout, so its step waits for its turn.

const isUp = ({ deps, stack }: StackStep, name: string): boolean =>
  deps.view.containersOf(stack, name).some((container) => container.ready && isReachable(container));

function peersIn({ operation }: StackStep, { peerGroups = [] }: ChangeSet, name: string): AppProgress[] {
  const names = peersOf({ peerGroups, ties: [] }, name);
  return appsOf(operation).filter((app) => names.includes(app.name));
}

/** Checks whether an app need not wait for one of its dependencies, because that is a peer which is up, and the app is not. */
export const startsBeforePeer = (step: StackStep, changes: ChangeSet, name: string, dependency: AppProgress): boolean =>
  dependency.change !== 'create' &&
  (dependency.state === 'waiting' || dependency.state === 'running') &&
  peersIn(step, changes, name).some((peer) => peer.name === dependency.name) &&
  isUp(step, dependency.name) &&
  !isUp(step, name);

/** Begins the step of an app. One that is up and is recreated first waits for its peers. Returns false if one of them has failed. */
export async function beginInTurn(step: StackStep, changes: ChangeSet, name: string): Promise<boolean> {
  const { scope } = step;
  const peersThatAre = (state: AppProgress['state']) =>
    peersIn(step, changes, name).flatMap((peer) => (peer.state === state ? peer.name : []));
  if (!scope.hasBegun && appOf(step.operation, name).change === 'recreate' && isUp(step, name)) {
    const what = () => msg('apps.waiting-for-peers', { apps: peersThatAre('running') });
    // All waiting peers wake together. The first begins, and the others wait again.
    while (peersThatAre('running').length > 0)
      await scope.wait(what, () => peersThatAre('running').length === 0, LONG_TIMEOUT);
    if (peersThatAre('failed').length > 0) return false;
  }
  scope.begin();
  return true;
}

/**
 * Waits until a recreated app that is up may be reverted: after its peers that are down, and after those with an earlier name.
 *
 * @param reverted the apps that the undo reverts
 */
export async function awaitRevertOfPeers(
  step: StackStep,
  changes: ChangeSet,
  name: string,
  reverted: readonly string[],
): Promise<void> {
  if (appOf(step.operation, name).change !== 'recreate') return;
  const goesFirst = (peer: string) => peer < name || !isUp(step, peer);
  const awaited = () =>
    peersIn(step, changes, name)
      .map((peer) => peer.name)
      .filter((peer) => reverted.includes(peer) && !hasEnded(step.operation, 'revert-apps', `revert ${peer}`))
      .filter(goesFirst);
  const what = () => msg('apps.waiting-for-peers', { apps: awaited() });
  await step.scope.wait(what, () => !isUp(step, name) || awaited().length === 0, LONG_TIMEOUT);
}
