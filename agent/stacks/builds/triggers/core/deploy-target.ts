import { resolvedImage } from '../../../../../protocol/images/image-reference.ts';
import { fromDetail, type Message, msg } from '../../../../../protocol/messages/message.ts';
import type { BuildDeploy } from '../../../../../protocol/schemas/stacks/build.ts';
import type { BuildDefinition } from '../../../../../protocol/schemas/stacks/build-definition.ts';
import { deploysOf } from '../../../../../protocol/stacks/build-summary.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { readOperation } from '../../../../foundation/operations/core/lifecycle.ts';
import { readApp } from '../../../../workloads/apps/core/apps.ts';
import { runningOperation } from '../../../../workloads/apps/core/operations.ts';
import { readVersion } from '../../../../workloads/apps/core/versions.ts';
import { readTriggerState, type TriggerState } from '../../../deploys/trigger-records.ts';
import { buildRecords, queueKey } from '../../records.ts';
import { type GitBuild, historyOf, isGitBuild } from './build-history.ts';
import type { DefinitionSubject } from './subjects.ts';

/** The next state of a build's deploy. */
export type DeployStep = Pick<BuildDeploy, 'state' | 'operationId' | 'isAppDeleted'> & { readonly reason?: Message };

export const commitOf = ({ id, source: { ref, commit } }: GitBuild) => ({ id, ref, commit });

/** Returns the cluster that a definition deploys to and the image that is deployed there, if there is one such deployment. */
export function deployTarget(view: CatalogView, { stack, spec: { deploy } }: BuildDefinition, name: string) {
  const app = readApp(view, stack, name);
  const [deployment, another] =
    app?.deployments.filter(({ cluster }) => cluster === (deploy?.cluster ?? cluster)) ?? [];
  if (app === undefined || deployment === undefined || another !== undefined) return undefined;
  return {
    cluster: deployment.cluster,
    image: readVersion(view, app, deployment.version)?.resolvedImage,
    operationId: runningOperation(view, deployment)?.id,
  };
}

/** Lists the git builds of a definition's stack, except those that are deployed to another cluster. */
export function competingBuilds(view: CatalogView, { stack, spec }: BuildDefinition): GitBuild[] {
  const cluster = spec.deploy?.cluster;
  return view
    .list(buildRecords.prefix(stack))
    .map(({ value }) => value)
    .filter(isGitBuild)
    .filter(
      (build) => cluster === undefined || cluster === (view.get(queueKey(build))?.spec.deploy?.cluster ?? cluster),
    );
}

/** Checks whether a definition has deployed to an app since it was last saved. If that app is missing, a user has deleted it. */
export const hasDeployedTo = (view: CatalogView, definition: BuildDefinition, name: string): boolean =>
  historyOf(view, definition)
    .filter(({ finishedAt = '' }) => finishedAt > definition.updatedAt)
    .flatMap(deploysOf)
    .some(({ app, state, isAppDeleted }) => app === name && (state === 'succeeded' || isAppDeleted));

/** Returns the commit that an image was built from by any definition of the stack, or else the one that this definition last deployed. */
export function deployedCommit(
  view: CatalogView,
  definition: DefinitionSubject,
  image: string | undefined,
): TriggerState['deployed'] {
  const builds = view
    .list(buildRecords.prefix(definition.stack))
    .map(({ value }) => value)
    .filter(isGitBuild)
    .filter(({ repository, result }) => result && resolvedImage(repository, result.digest) === image);
  // Several commits can produce the same image.
  const build =
    builds.findLast((each) => deploysOf(each).some(({ state, operationId }) => operationId || state === 'succeeded')) ??
    builds[0];
  return build ? commitOf(build) : readTriggerState(view, definition).deployed;
}

/** Returns the result of a build's rollout once it has ended. */
export function rolloutResult(view: CatalogView, deploy: BuildDeploy): DeployStep | undefined {
  const operation = deploy.state === 'deploying' ? readOperation(view, deploy.operationId ?? '') : undefined;
  if (operation === undefined || operation.state === 'running') return undefined;
  const { id: operationId, state, problem } = operation;
  if (state === 'succeeded') return { state, operationId };
  const reason = problem ? fromDetail(problem) : msg('triggers.rollout-cancelled');
  return { state: problem?.code === 'superseded' ? 'skipped' : 'failed', operationId, reason };
}
