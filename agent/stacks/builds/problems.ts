import { findMessage, withoutMessage } from '../../../protocol/messages/find-message.ts';
import type { Message } from '../../../protocol/messages/message.ts';
import { fromDetail, msg, optionalMessage } from '../../../protocol/messages/message.ts';
import type { Build } from '../../../protocol/schemas/stacks/build.ts';
import type { DeployRecord } from '../../../protocol/schemas/stacks/deploy.ts';
import { queueName } from '../../../protocol/stacks/build-summary.ts';
import { deployResultOf } from '../../../protocol/stacks/deploy-history.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { FAILURE_LISTED_MS } from '../../foundation/hosts/problems.ts';
import { readOperation } from '../../foundation/operations/core/lifecycle.ts';
import type { deployStateOf } from '../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import { isOfHead } from '../deploys/core/history.ts';
import { deploysOf } from '../deploys/core/push-states.ts';
import { gitStackRecords } from '../deploys/git-records.ts';
import { triggerRecords } from '../deploys/trigger-records.ts';
import { shortCommit } from './git-stacks/core/pushes.ts';
import { buildRecords, definitionRecords } from './records.ts';

/** The alert waits this long for an automatic rollback, so that it can say what runs now. */
const ROLLBACK_WAIT_MS = 30_000;

/** Checks whether a later deploy ends the problem of a failed one. After a failed push, a change of settings leaves the stack behind. */
function ends(later: DeployRecord, failed: DeployRecord): boolean {
  if (later.number <= failed.number || later.cause === 'automatic-rollback') return false;
  if (later.state !== 'succeeded' && later.state !== 'failed') return false;
  // An image update repeats the files from before the failure.
  if (later.cause === 'update') return failed.cause === 'update';
  return !isOfHead(failed) || later.commit === failed.commit || !['settings', 'base-change'].includes(later.cause);
}

function failureOf(stack: string, { number, commit, cause }: DeployRecord): Message {
  if (cause === 'update') return msg('problems.update-failed', { number, stack });
  if (commit === undefined) return msg('problems.deploy-failed', { number, stack });
  return msg('problems.push-failed', { number, stack, commit: shortCommit({ commit }) });
}

function fixOf(stack: string, { commit, cause }: DeployRecord): Message {
  if (cause === 'update') return msg('problems.fix-update', { stack });
  return commit === undefined ? msg('problems.fix-and-deploy') : msg('problems.fix-and-push');
}

function describeFailed(stack: string, deploy: DeployRecord): Message {
  const { number, undoneBy } = deploy;
  if (deployResultOf(deploy) === 'cancelled') return msg('problems.deploy-cancelled', { number, stack });
  const failure = failureOf(stack, deploy);
  return undoneBy === undefined ? failure : msg('problems.rolled-back', { failure });
}

/** Says what a stack runs after a deploy has failed. */
function outcomeOf(
  failed: DeployRecord,
  deploys: readonly DeployRecord[],
  state: ReturnType<typeof deployStateOf>,
): Message {
  if (state?.isIncomplete) return msg('problems.partly-deployed');
  const live = deploys.find(({ operationId }) => operationId !== undefined && operationId === state?.retained.at(-1));
  if (live === undefined) return msg('problems.nothing-deployed');
  if (live === failed) return msg('problems.not-rolled-back');
  const number = live.rollbackTo ?? live.number;
  return live.number > failed.number ? msg('problems.runs-again', { number }) : msg('problems.still-runs', { number });
}

/** Returns what to do about a failed deploy. The restore that its error names becomes the last resort. */
function stepsAfter(stack: string, deploy: DeployRecord): Pick<Finding, 'evidence' | 'advice' | 'next' | 'lastResort'> {
  const error = optionalMessage(deploy);
  const { name, id } = findMessage(error, 'release-commands.restore')?.params ?? {};
  const isPush = deploy.commit !== undefined && deploy.cause !== 'update';
  const fix = fixOf(stack, deploy);
  const isCancelled = deployResultOf(deploy) === 'cancelled';
  return {
    evidence: error && withoutMessage(error, 'release-commands.restore'),
    advice: isCancelled ? msg('problems.deploy-again') : fix,
    next: isPush
      ? { operation: 'getGitStack', params: { stack } }
      : { operation: 'deployStack', params: { stack }, body: {} },
    ...(name !== undefined &&
      typeof id === 'string' && {
        lastResort: {
          message: msg('problems.restore-if-damaged', { name }),
          action: { operation: 'restoreStack', params: { stack }, body: { backup: id } },
        },
      }),
  };
}

const kindOfFailed = (deploy: DeployRecord) =>
  deployResultOf(deploy) === 'cancelled' ? 'deploy.cancelled' : 'deploy.failed';

/** Finds the deploys of stacks that have failed, or wait for a member. */
export function* findDeployProblems({ records, ageMs }: CheckedState): Generator<Finding> {
  for (const { value: record } of records.listReadable(stackRecords.prefix())) {
    const { name: stack, deploys: current } = record;
    const deploys = deploysOf(records, stack);
    const isRollingBack = deploys.some(
      ({ cause, state, createdAt }) =>
        cause === 'automatic-rollback' && state === 'deploying' && ageMs(createdAt) < ROLLBACK_WAIT_MS,
    );
    for (const deploy of deploys.filter(({ state }) => state === 'failed' || state === 'waiting')) {
      const { id, commit = '', operationId, builds } = deploy;
      const common = { key: id, stack, evidence: optionalMessage(deploy), at: deploy.finishedAt ?? deploy.createdAt };
      if (deploy.state === 'waiting') {
        yield {
          kind: 'deploy.waiting',
          ...common,
          message: msg('problems.deploy-waiting', { stack, commit: shortCommit({ commit }) }),
          next: { operation: 'getPushPlan', params: { stack, push: id } },
        };
        continue;
      }
      const isRunning =
        operationId !== undefined && (current?.isIncomplete || operationId === current?.retained.at(-1));
      const isRemoved = current?.isRemoved === true && current.operationId > id;
      yield {
        kind: kindOfFailed(deploy),
        ...common,
        message: describeFailed(stack, deploy),
        outcome: isRollingBack ? undefined : outcomeOf(deploy, deploys, current),
        ...stepsAfter(stack, deploy),
        output: builds.find(({ buildId }) => records.get(buildRecords.key({ stack, id: buildId }))?.state === 'failed'),
        affects: isRunning ? deploy.apps?.map(({ name }) => name) : [],
        isIncluded: isRollingBack,
        isPlanned: ['cancelled', 'superseded'].includes(readOperation(records, id)?.state ?? ''),
        isOver: isRemoved || deploys.some((later) => ends(later, deploy)),
      };
    }
  }
}

/** Finds the repositories that cannot be read, and the builds that have failed. Those of a push are part of its deploy. */
export function* findBuildProblems({ records, ageMs }: CheckedState): Generator<Finding> {
  for (const { value: trigger } of records.listReadable(triggerRecords.prefix())) {
    const { stack, definition, problem, uid } = trigger;
    const owner = definition
      ? records.get(definitionRecords.key(stack, definition))
      : records.get(gitStackRecords.key(stack));
    if (problem === undefined || owner?.uid !== uid) continue;
    const subject = queueName(trigger);
    const message = msg('problems.git-unreadable', { name: subject });
    yield {
      kind: 'git.unreadable',
      subject,
      stack,
      message,
      evidence: fromDetail(problem),
      ...(definition && { next: { operation: 'getBuildDefinition', params: { stack, definition } } }),
    };
  }
  const results = records
    .listReadable(buildRecords.prefix())
    .flatMap(({ value }) => (value.state === 'failed' || value.state === 'succeeded' ? value : []));
  const goalOf = (build: Build) => [queueName(build), build.definition ?? build.repository, build.isTrial].join();
  const latest = new Map(results.map((build) => [goalOf(build), build]));
  for (const build of results.filter(({ definition, source }) => definition || source.type === 'upload')) {
    const { id, stack, number, deploy, additionalDeploys = [], finishedAt: at = build.createdAt } = build;
    const name = queueName(build);
    const isRepeated = build.definition !== undefined && !build.isTrial;
    const isOver = build !== latest.get(goalOf(build)) || (!isRepeated && ageMs(at) > FAILURE_LISTED_MS);
    const next = { operation: 'readBuildLog', params: { stack, build: id } } as const;
    const common = { key: id, subject: name, stack, at, isOver, next };
    if (build.state === 'failed') {
      const message = msg('problems.build-failed', { number, name });
      yield { kind: 'build.failed', ...common, message, evidence: optionalMessage(build), output: { buildId: id } };
    }
    // An operation reports its own failure.
    const refused = [deploy, ...additionalDeploys].find((each) => each?.state === 'failed' && !each.operationId);
    if (refused) {
      const message = msg('problems.build-not-deployed', { number, name, app: refused.app });
      yield { kind: 'deploy.failed', ...common, message, evidence: optionalMessage(refused) };
    }
  }
}
