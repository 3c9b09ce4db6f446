import { isAlive } from '../../../../protocol/foundation/host-status.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { DeployRecord } from '../../../../protocol/schemas/stacks/deploy.ts';
import { PROBATION_MS } from '../../../../protocol/stacks/deploy-history.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { probationFailure } from '../../../workloads/apps/core/rollout/probation.ts';
import type { ChangeSet } from './change-set.ts';

/** Apps that are created together often exit a few times, until the ones that they need have started. */
const FIRST_START_MS = PROBATION_MS / 2;
/** How long after the loss of a host it can explain a crash. */
const HOST_LOSS_MS = 2 * PROBATION_MS;

export interface Crash {
  readonly app: string;
  readonly reason: Message;
}

/**
 * Finds an app that has failed its probation with the version that a deploy gave it.
 *
 * @param containers those of the stack
 * @param agoMs gives the time since a timestamp
 */
export function findCrash(
  view: CatalogView,
  stack: string,
  { apps = [], operationId, finishedAt }: DeployRecord,
  containers: readonly PlacedContainer[],
  agoMs: (atMs: number) => number,
): Crash | undefined {
  // An app may exit because it has lost its database.
  const isLostNeighbour = ({ app, hostStatus, hostLostMs }: PlacedContainer) =>
    !isAlive(hostStatus) &&
    hostLostMs < HOST_LOSS_MS &&
    apps.every(({ name }) => name !== app) &&
    !containers.some((other) => other.app === app && other.ready && isAlive(other.hostStatus));
  if (containers.some(isLostNeighbour)) return undefined;
  const sinceMs = finishedAt === undefined ? 0 : agoMs(Date.parse(finishedAt));
  const created = apps.filter(({ change }) => change === 'create');
  for (const { name, change } of apps.filter(({ wasFailing }) => !wasFailing)) {
    const { uid, deployments = [] } = readApp(view, stack, name) ?? {};
    const own = containers.filter(({ appUid }) => appUid === uid);
    const period = { sinceMs, ...(change === 'create' && created.length > 1 && { graceMs: FIRST_START_MS }) };
    const [reason] = deployments
      .filter(({ probation }) => probation?.stackOperationId === operationId)
      .flatMap((deployment) => probationFailure(deployment, own, agoMs, period) ?? []);
    if (reason !== undefined) return { app: name, reason: msg('stacks.app-failed', { name, reason }) };
  }
  return undefined;
}

/** Checks whether the files or the policy of an app say that its failure is left for a user to look at. */
export function pausesOnFailure(view: CatalogView, stack: string, { document }: ChangeSet, name: string): boolean {
  const declared = document.apps.find((app) => app.name === name)?.rollout?.onFailure;
  return (declared ?? readApp(view, stack, name)?.rollout?.onFailure) === 'pause';
}
