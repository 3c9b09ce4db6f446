import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { storedDeploysOf } from '../../../stacks/deploys/core/history.ts';
import { readDatabase } from '../../../storage/volumes/core/database-owners.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';

/*
 * A backup brings back the code of the last deploy that had succeeded. It can be taken while a later one is under way, such as a canary
 * that waits for days, and the app's record then names a version that may yet be given up.
 *
 * - An app in a rollout has the version that it reached last.
 * - So has an app that a running deploy of its stack has already changed, because that deploy can still be undone.
 * - An app in its first deploy has no other version, and keeps this one.
 * - A database keeps its server, which must fit its data.
 */

/**
 * Shows the apps of a stack without the deploys that are under way.
 *
 * @param isAvailable says whether an app can go back to a version
 */
export function withLastSucceeded(
  view: CatalogView,
  stack: string,
  isAvailable: (version: Version) => boolean = () => true,
): CatalogView {
  const writes = view
    .list(appRecords.prefix(stack))
    .filter(({ value: app }) => readDatabase(view, stack, app.name) === undefined)
    .map(({ key, value: app }) => {
      const deployments = app.deployments.map((deployment) => lastSucceeded(view, app, deployment, isAvailable));
      return { key, value: { ...app, deployments } };
    });
  return overlay(view, writes);
}

function lastSucceeded(
  view: CatalogView,
  app: App,
  deployment: Deployment,
  isAvailable: (version: Version) => boolean,
): Deployment {
  const { rollout, ...settled } = deployment;
  const deployed = readVersion(view, app, deployment.version);
  if (rollout === undefined && (deployed === undefined || !isOfRunningDeploy(view, deployed))) return deployment;
  // A revert has already swapped the two versions. A version that was deployed without an operation is not listed as reached.
  const origin = rollout !== undefined && rollout.reverting === undefined ? rollout.from : deployment;
  const last = [origin.version, ...(deployment.reached ?? [])]
    .flatMap((number) => readVersion(view, app, number) ?? [])
    .findLast((version) => !isOfRunningDeploy(view, version));
  if (last === undefined || !isAvailable(last)) return deployment;
  const { replicas } = last.number === origin.version ? origin : deployment;
  return { ...settled, version: last.number, replicas };
}

/** Checks whether a version was made by a deploy of its stack that has not ended. */
const isOfRunningDeploy = (view: CatalogView, { stack, app, number, createdAt }: Version): boolean =>
  storedDeploysOf(view, stack).some(
    (deploy) =>
      deploy.finishedAt === undefined &&
      deploy.createdAt <= createdAt &&
      deploy.apps?.some(({ name, version }) => name === app && version === number),
  );
