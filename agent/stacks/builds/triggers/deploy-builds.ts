import { deployedApps, deploysOf } from '../../../../protocol/build-summary.ts';
import { errors, ShoalError } from '../../../../protocol/errors.ts';
import { resolvedImage } from '../../../../protocol/image-reference.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { BuildDeploy } from '../../../../protocol/schemas/stacks/build.ts';
import { elapsedMs } from '../../../foundation/lib/elapsed.ts';
import { localContext, predictVerdict } from '../../../workloads/apps/local-decisions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';
import { resolveSpec } from '../../../workloads/apps/routes/resolve-image.ts';
import { runningOperationOf } from '../../deploys/core/stacks.ts';
import { latestStackApps } from '../../deploys/stored-changes.ts';
import { withDeploys } from '../core/progress.ts';
import { buildRecords } from '../records.ts';
import { type GitBuild, overtakingBuild } from './core/build-history.ts';
import {
  commitOf,
  competingBuilds,
  type DeployStep,
  deployedCommit,
  deployTarget,
  hasDeployedTo,
  rolloutResult,
} from './core/deploy-target.ts';
import type { BuiltCommit } from './records.ts';
import { DETAIL_MAX, type TriggerTask } from './trigger-task.ts';

/** How long after a build an unreachable forge or host may delay its deploy. */
const RETRY_FOR_MS = 600_000;

const allDeploys = (builds: readonly GitBuild[]) =>
  builds.flatMap((build) => deploysOf(build).map((deploy) => ({ build, deploy })));

/** Checks whether `deployBuilds` has anything to do. */
export const hasDeployWork = (task: TriggerTask): boolean =>
  allDeploys(task.history).some(
    ({ deploy }) => isDue(task, deploy) || rolloutResult(task.deps.records, deploy) !== undefined,
  );

/** A running operation of the app's stack goes first. It would fail if a deploy superseded one of its steps. */
function isDue({ deps: { records }, definition }: TriggerTask, { state }: BuildDeploy): boolean {
  return state === 'pending' && !runningOperationOf(records, definition.stack);
}

/** Records finished rollouts, and starts those of new images, newest first. @throws ShoalError if it should be retried */
export async function deployBuilds(task: TriggerTask): Promise<void> {
  for (const { build, deploy } of allDeploys(task.history)) {
    const result = rolloutResult(task.deps.records, deploy);
    if (result?.state === 'succeeded') await task.update((state) => ({ ...state, deployed: commitOf(build) }));
    if (result !== undefined) await record(task, build, deploy.app, result);
  }
  for (const { build, deploy } of allDeploys(task.history.toReversed())) {
    if (!isDue(task, deploy)) continue;
    const step = await startRollout(task, build, deploy).catch((error: unknown): DeployStep => {
      if (!(error instanceof ShoalError) || task.signal.aborted) throw error;
      const isRecent = elapsedMs(task.deps.clock, build.finishedAt ?? '') < RETRY_FOR_MS;
      if (isRecent && (errors[error.code].retryable || error.code === 'precondition-failed')) throw error;
      return { state: 'failed', reason: error.codedMessage };
    });
    // An older build must not go first.
    if (step === undefined) return;
    await record(task, build, deploy.app, step);
  }
}

/** Returns undefined if the app has changed meanwhile, so that the decision must be made again. */
async function startRollout(task: TriggerTask, build: GitBuild, deploy: BuildDeploy): Promise<DeployStep | undefined> {
  const { deps, definition, actor, signal } = task;
  const { stack, repository, result } = build;
  const { app } = deploy;
  if (!deployedApps(definition.spec.deploy).includes(app) || result === undefined)
    return { state: 'skipped', reason: msg('triggers.deploy-turned-off') };
  const before = deployTarget(deps.records, definition, app)?.image;
  const newer = await newerCommit(task, build, app, before);
  if (newer !== undefined)
    return { state: 'skipped', reason: msg('triggers.older-commit', { commit: newer.slice(0, 7) }) };
  // By digest, because another build of the same commit moves the tag.
  const pinned = await resolveSpec(
    deps.platform,
    { image: resolvedImage(repository, result.digest) },
    { actor, stack, signal },
  );
  const target = deployTarget(deps.records, definition, app);
  if (!isDue(task, deploy) || target?.image !== before) return undefined;
  const image = `${repository}:${result.tag}`;
  const cluster = target?.cluster ?? definition.spec.deploy?.cluster ?? 'default';
  const command = { kind: 'app.deploy', stack, app, cluster, ...pinned } as const;
  const ifMatch = deps.catalog.get(appRecords.key(stack, app))?.revision;
  if (ifMatch === undefined) return createApp(task, build, { ...command, spec: { image } });
  if (target === undefined)
    return { state: 'failed', reason: msg('triggers.no-deployment', { app: `${stack}/${app}`, image }) };
  if (target.image !== pinned.resolvedImage)
    return submit(task, build, withRolloutOptions(task, { ...command, image }), { ifMatch });
  const { operationId } = target;
  return operationId ? { state: 'deploying', operationId } : { state: 'succeeded', reason: msg('triggers.same-image') };
}

/** Deploys one replica with the stack's defaults. A push does not bring back an app that a user has deleted. */
async function createApp(task: TriggerTask, build: GitBuild, command: CommandOf<'app.deploy'>): Promise<DeployStep> {
  const { stack, name } = task.definition;
  // Another member may just have created the app.
  const condition = { ifMatch: '' };
  if (build.trigger === 'manual' || !hasDeployedTo(task.deps.records, task.definition, command.app))
    return submit(task, build, command, condition);
  return { state: 'failed', reason: msg('triggers.app-deleted', { definition: `${stack}/${name}` }) };
}

async function submit(
  { deps, actor, signal }: TriggerTask,
  { id, deploy }: GitBuild,
  command: CommandOf<'app.deploy'>,
  condition: { readonly ifMatch?: string },
): Promise<DeployStep> {
  // With the idempotency key, a new steward finds the rollout that its predecessor started.
  const idempotencyKey = command.app === deploy?.app ? id : `${id}-${command.app}`;
  const { operationId } = await deps.runner.run(command, {
    actor,
    signal,
    ...condition,
    idempotencyKey,
    originalRequest: id,
  });
  return { state: 'deploying', ...(operationId && { operationId }) };
}

/** Returns the commit that a build must not replace. The tags of a pattern have no head, and may be pushed in any order. */
async function newerCommit(
  task: TriggerTask,
  build: GitBuild,
  app: string,
  image: string | undefined,
): Promise<string | undefined> {
  const { deps, definition } = task;
  if (!(build.source.ref.startsWith('refs/tags/') && definition.spec.git.tag?.includes('*')))
    return overtakingBuild(competingBuilds(deps.records, definition), build, app)?.source.commit;
  const deployed = deployedCommit(deps.records, definition, image);
  return deployed && (await isOlder(task, commitOf(build), deployed)) ? deployed.commit : undefined;
}

/** Orders commits by ancestry. Their dates decide only if neither contains the other. */
async function isOlder(task: TriggerTask, built: BuiltCommit, deployed: BuiltCommit): Promise<boolean> {
  const laterByMs = (field: 'committedAt' | 'requestedAt') => Date.parse(built[field]) - Date.parse(deployed[field]);
  const looksOlder = (laterByMs('committedAt') || laterByMs('requestedAt')) < 0;
  if (built.commit === deployed.commit) return looksOlder;
  const remote = await task.remote();
  return looksOlder
    ? !(await task.deps.git.isAncestor(remote, deployed.commit, built.commit, task.signal))
    : task.deps.git.isAncestor(remote, built.commit, deployed.commit, task.signal);
}

/** Adds the canary of the definition, and the rollout options of a stack's app, which the app itself does not store. */
function withRolloutOptions({ deps, definition, actor }: TriggerTask, command: CommandOf<'app.deploy'>) {
  const app = latestStackApps(deps, command.stack).find(({ name }) => name === command.app);
  const { rollout, canary, traffic } = { ...app, ...definition.spec.deploy };
  const plain = { ...command, ...(rollout && { rollout }) };
  if (canary === undefined) return plain;
  const withCanary = { ...plain, canary, ...(traffic && { traffic }) };
  const verdict = predictVerdict(deps, withCanary, deps.records, localContext(deps, actor));
  return !verdict.ok && verdict.codedDetail.code === 'apps.nothing-to-roll-out' ? plain : withCanary;
}

async function record(
  { deps, stewardKey }: TriggerTask,
  build: GitBuild,
  app: string,
  { reason, ...step }: DeployStep,
): Promise<void> {
  const key = buildRecords.key(build);
  await deps.steward.change(stewardKey, () => {
    const current = deps.records.get(key);
    if (current?.deploy === undefined) return [];
    const deploy = { app, ...step, ...(reason && toDetail(reason, DETAIL_MAX)) };
    return [
      {
        key,
        value: withDeploys(
          current,
          deploysOf(current).map((each) => (each.app === app ? deploy : each)),
        ),
      },
    ];
  });
  if (step.state !== 'failed' || reason === undefined) return;
  const { stack, definition, number } = build;
  const message = msg('triggers.event-deploy-failed', {
    definition: `${stack}/${definition}`,
    number,
    reason: msg('common.labelled', { label: app, text: reason }),
  });
  deps.events.record({ kind: 'build.deploy-failed', message, stack, build: build.id });
}
