import { errors, ShoalError } from '../../../protocol/errors.ts';
import { resolvedImage } from '../../../protocol/image-reference.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { localContext, predictVerdict } from '../../apps/local-decisions.ts';
import { appRecords } from '../../apps/records.ts';
import { resolveSpec } from '../../apps/routes/resolve-image.ts';
import { elapsedMs } from '../../lib/elapsed.ts';
import { runningOperationOf } from '../../stacks/core/stacks.ts';
import { stackRecords } from '../../stacks/records.ts';
import { deployedServices } from '../../stacks/stored-changes.ts';
import { buildRecords } from '../records.ts';
import type { GitBuild } from './core/build-history.ts';
import { commitOf, type DeployStep, deployedCommit, deployTarget, rolloutResult } from './core/deploy-target.ts';
import type { BuiltCommit } from './records.ts';
import { DETAIL_MAX, type TriggerTask } from './trigger-task.ts';

/** How long after a build an unreachable forge or host may delay its deploy. */
const RETRY_FOR_MS = 600_000;

/** Checks whether `deployBuilds` has anything to do. */
export const hasDeployWork = (task: TriggerTask): boolean =>
  task.history.some((build) => isDue(task, build) || rolloutResult(task.deps.records, build) !== undefined);

/** A running operation of the app's stack goes first. It would fail if a deploy superseded one of its steps. */
function isDue({ deps: { records } }: TriggerTask, { group, deploy }: GitBuild): boolean {
  return deploy?.state === 'pending' && !runningOperationOf(records, records.get(stackRecords.key(group)));
}

/** Records finished rollouts, and starts those of new images, newest first. @throws ShoalError if it should be retried */
export async function deployBuilds(task: TriggerTask): Promise<void> {
  for (const build of task.history) {
    const result = rolloutResult(task.deps.records, build);
    if (result?.state === 'succeeded') await task.update((state) => ({ ...state, deployed: commitOf(build) }));
    if (result !== undefined) await record(task, build, result);
  }
  for (const build of task.history.toReversed()) {
    if (!isDue(task, build)) continue;
    const step = await startRollout(task, build).catch((error: unknown): DeployStep => {
      if (!(error instanceof ShoalError) || task.signal.aborted) throw error;
      const isRecent = elapsedMs(task.deps.clock, build.finishedAt ?? '') < RETRY_FOR_MS;
      if (isRecent && (errors[error.code].retryable || error.code === 'precondition-failed')) throw error;
      return { state: 'failed', reason: error.codedMessage };
    });
    if (step !== undefined) await record(task, build, step);
  }
}

/** Returns undefined if the app has changed meanwhile, so that the decision must be made again. */
async function startRollout(task: TriggerTask, build: GitBuild): Promise<DeployStep | undefined> {
  const { deps, definition, actor, signal } = task;
  const { group, repository, result } = build;
  const app = definition.spec.deploy?.app;
  if (app === undefined || app !== build.deploy?.app || result === undefined)
    return { state: 'skipped', reason: msg('triggers.deploy-turned-off') };
  const image = `${repository}:${result.tag}`;
  const target = deployTarget(deps.records, definition);
  if (target === undefined)
    return { state: 'failed', reason: msg('triggers.no-deployment', { app: `${group}/${app}`, image }) };
  const deployed = deployedCommit(deps.records, definition, target.image);
  if (deployed !== undefined && (await isOlder(task, commitOf(build), deployed)))
    return { state: 'skipped', reason: msg('triggers.older-commit', { commit: deployed.commit.slice(0, 7) }) };
  // By digest, because another build of the same commit moves the tag.
  const pinned = await resolveSpec(
    deps.platform,
    { image: resolvedImage(repository, result.digest) },
    { actor, group, signal },
  );
  const ifMatch = deps.catalog.get(appRecords.key(group, app))?.revision;
  if (ifMatch === undefined || !isDue(task, build) || deployTarget(deps.records, definition)?.image !== target.image)
    return undefined;
  const command = withRolloutOptions(task, {
    kind: 'app.deploy',
    group,
    app,
    cluster: target.cluster,
    image,
    ...pinned,
  });
  // With the idempotency key, a new steward finds the rollout that its predecessor started.
  const context = { actor, signal, ifMatch, idempotencyKey: build.id, originalRequest: build.id };
  const { operationId } = await deps.runner.run(command, context);
  return { state: 'deploying', ...(operationId && { operationId }) };
}

/** Orders commits by ancestry. Their dates decide only if neither contains the other, as after a force push. */
async function isOlder(task: TriggerTask, built: BuiltCommit, deployed: BuiltCommit): Promise<boolean> {
  const laterByMs = (field: 'committedAt' | 'requestedAt') => Date.parse(built[field]) - Date.parse(deployed[field]);
  const looksOlder = (laterByMs('committedAt') || laterByMs('requestedAt')) < 0;
  if (built.commit === deployed.commit) return looksOlder;
  const remote = await task.remote();
  return looksOlder
    ? !(await task.deps.git.isAncestor(remote, deployed.commit, built.commit, task.signal))
    : task.deps.git.isAncestor(remote, built.commit, deployed.commit, task.signal);
}

/** Adds the canary of the definition, and the rollout options of a stack's service, which the app itself does not store. */
function withRolloutOptions({ deps, definition, actor }: TriggerTask, command: CommandOf<'app.deploy'>) {
  const service = deployedServices(deps, command.group).find(({ name }) => name === command.app);
  const { rollout, canary, traffic } = { ...service, ...definition.spec.deploy };
  const plain = { ...command, ...(rollout && { rollout }) };
  if (canary === undefined) return plain;
  const withCanary = { ...plain, canary, ...(traffic && { traffic }) };
  const verdict = predictVerdict(deps, withCanary, deps.records, localContext(deps, actor));
  return !verdict.ok && verdict.codedDetail.code === 'apps.nothing-to-roll-out' ? plain : withCanary;
}

async function record(
  { deps, stewardKey }: TriggerTask,
  build: GitBuild,
  { reason, ...step }: DeployStep,
): Promise<void> {
  const key = buildRecords.key(build);
  await deps.steward.change(stewardKey, () => {
    const current = deps.records.get(key);
    if (current?.deploy === undefined) return [];
    const deploy = { app: current.deploy.app, ...step, ...(reason && toDetail(reason, DETAIL_MAX)) };
    return [{ key, value: { ...current, deploy } }];
  });
  if (step.state !== 'failed' || reason === undefined) return;
  const { group, definition, number } = build;
  const message = msg('triggers.event-deploy-failed', { definition: `${group}/${definition}`, number, reason });
  deps.events.record({ kind: 'build.deploy-failed', message, group, build: build.id });
}
