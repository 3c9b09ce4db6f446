import { newId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Build, BuildRecord } from '../../../../protocol/schemas/stacks/build.ts';
import type { BuildLimits, GitSource } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { GitHead } from '../../../../protocol/schemas/stacks/git-stack.ts';
import { buildOptionsOf, deploysOf } from '../../../../protocol/stacks/build-summary.ts';
import { teamCountOf } from '../../../foundation/access/core/tenants.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { shareOf } from '../../../foundation/lib/core/share.ts';
import { quotaOfOwner } from '../../../workloads/apps/core/team-quota.ts';
import { buildRecords, definitionRecords, type QueueId, queuePrefix } from '../records.ts';
import { isActive, isDeploying, withState } from './progress.ts';
import { type BuildSettings, refuseLogin, refuseSettings } from './rights.ts';

/** Limits of one queue. */
const queueLimits = { active: 32, kept: 30, parallelUploads: 4 } as const;
const defaultLimits: BuildLimits = {
  memoryBytes: 2 ** 30,
  cpuMilli: 1_000,
  diskBytes: 10 * 2 ** 30,
  timeoutMs: 30 * 60_000,
};

export const definitionNotFound = ({ stack, definition }: { readonly stack: string; readonly definition: string }) =>
  msg('builds.definition-not-found', { stack, definition });

/** Lists the builds of a queue, oldest first. */
export const buildsOf = (view: CatalogView, queue: QueueId): Build[] =>
  view.list(queuePrefix(queue)).map(({ value }) => value);

/** Checks whether a build may use the image of an earlier one. After a worker was used, both must ask for the same hosts. */
export const mayReuse = (view: CatalogView, build: Build, earlier: Build): boolean =>
  (earlier.allowWorkers === build.allowWorkers && earlier.cluster === build.cluster) ||
  !buildsOf(view, build).some(({ attempts }) => attempts.some(({ coordinatorId }) => coordinatorId));

/** Returns the earlier build whose cache a build should use. */
export function cacheSourceOf(view: CatalogView, build: Build): Build | undefined {
  const earlier = buildsOf(view, build).findLast(({ result, repository }) => result && repository === build.repository);
  return earlier && mayReuse(view, build, earlier) ? earlier : undefined;
}

export const buildWrite = (build: Build): Write => ({ key: buildRecords.key(build), value: build });

const refOf = ({ source }: Pick<Build, 'source'>) => (source.type === 'git' ? source.ref : undefined);

/** Returns a build as the API shows it. */
export const withoutSecrets = ({ secretSources: _, ...build }: BuildRecord): Build => build;

const accept = (build: Build, writes: readonly Write[] = []): Verdict => ({
  ok: true,
  writes,
  body: withoutSecrets(build),
  primaryKey: buildRecords.key(build),
});

/** Returns the running builds of a queue, and the next one if it may start. A definition builds one commit at a time, in order. */
export function dueBuilds(queue: readonly Build[]): Build[] {
  const running = queue.filter(({ state }) => state === 'running');
  const runningOf = ({ createdBy }: Build) => running.filter((each) => each.createdBy === createdBy).length;
  // Among uploads, the user who runs the fewest goes first.
  const [next] = queue.filter(({ state }) => state === 'queued').sort((a, b) => runningOf(a) - runningOf(b));
  const slots = next?.definition === undefined ? queueLimits.parallelUploads : 1;
  return next !== undefined && running.length < slots ? [...running, next] : running;
}

/** Returns the old builds of a queue. The last success and the last deploy are kept, because later builds refer to them. */
function expiredBuilds(queue: readonly Build[]): Build[] {
  const needed = [
    queue.findLast(({ state }) => state === 'succeeded'),
    queue.findLast((build) => deploysOf(build).some(({ state }) => state === 'succeeded')),
    ...queue.filter(isDeploying),
  ];
  return queue.slice(0, -queueLimits.kept).filter((build) => !isActive(build) && !needed.includes(build));
}

type Origin = Pick<Build, 'stack' | 'definition' | 'revision' | 'trigger' | 'source' | 'tag' | 'noCache' | 'isTrial'>;

/** Refuses a build if the queue is full, or if a user who starts it by hand has used their share of the queue. */
function refuseFull(
  active: readonly Build[],
  { trigger }: Origin,
  view: CatalogView,
  { actor }: DecideContext,
): Refused | undefined {
  const max = queueLimits.active;
  if (active.length >= max) return refuse('conflict', msg('builds.queue-full', { max }));
  if (actor.role === 'admin' || (trigger !== 'manual' && trigger !== 'rerun')) return undefined;
  const used = active.filter(({ createdBy }) => createdBy === actor.id).length;
  const others = active.length - used;
  const share = shareOf({ capacity: max, usedByOthers: others, holder: 'user', teamCount: teamCountOf(view) });
  return used < share
    ? undefined
    : refuse('conflict', msg('builds.queue-share', { user: actor.id, used, max, others }));
}

function enqueue(origin: Origin, settings: BuildSettings, view: CatalogView, context: DecideContext): Verdict {
  const refused = refuseSettings(view, origin, settings) ?? refuseLogin(view, origin);
  if (refused !== undefined) return refused;
  const quota = quotaOfOwner(view, 'stack', origin.stack);
  if (quota?.builds === 0) return refuse('quota-exceeded', msg('quotas.no-builds', { team: quota.team }));
  const queue = buildsOf(view, origin);
  // A rerun may be of an old commit, so it replaces nothing.
  const canSupersede = origin.definition !== undefined && origin.trigger !== 'rerun';
  const superseded = queue.filter((each) => canSupersede && each.state === 'queued' && refOf(each) === refOf(origin));
  const active = queue.filter((each) => isActive(each) && !superseded.includes(each));
  const full = refuseFull(active, origin, view, context);
  if (full !== undefined) return full;
  // Ids order the queue, even if an earlier steward's clock was ahead.
  const nowMs = Math.max(context.nowMs, ...queue.map(({ createdAt }) => Date.parse(createdAt) + 1));
  const build: BuildRecord = {
    ...origin,
    id: newId('build', nowMs, context.rng),
    number: Math.max(0, ...queue.map(({ number }) => number)) + 1,
    ...(superseded.some(({ noCache }) => noCache) && { noCache: true }),
    recipe: settings.recipe,
    ...(settings.secretSources && { secretSources: settings.secretSources }),
    repository: settings.repository,
    limits: { ...defaultLimits, ...settings.limits },
    ...(settings.limits?.memoryBytes === undefined && { hasDefaultMemory: true }),
    cluster: settings.cluster ?? 'default',
    ...(settings.allowWorkers && { allowWorkers: true }),
    ...(settings.runsOn && { runsOn: settings.runsOn }),
    state: 'queued',
    attempts: [],
    createdAt: timestamp({ nowMs }),
    createdBy: context.actor.id,
  };
  const reason = msg('builds.superseded', { number: build.number });
  return accept(build, [
    buildWrite(build),
    ...superseded.map((each) => buildWrite(withState(each, 'superseded', nowMs, reason))),
    ...expiredBuilds([...queue, build]).map((each) => ({ key: buildRecords.key(each), value: undefined })),
  ]);
}

/** Returns the build that makes an automatic request unnecessary. */
function coveringBuild(command: Omit<CommandOf<'build.start'>, 'kind'>, view: CatalogView): Build | undefined {
  const { trigger, ref, commit } = command;
  const last = buildsOf(view, command).findLast((build) => refOf(build) === ref && build.trigger !== 'rerun');
  if (last?.source.type !== 'git' || trigger === 'manual' || trigger === 'rerun') return undefined;
  const isCovered =
    trigger === 'base-change' ? last.state === 'queued' : last.source.commit === commit && last.state !== 'failed';
  return isCovered ? last : undefined;
}

/** Returns what a build needs to fetch a commit of a source. */
export const commitSourceOf = ({ url, auth, submodules }: GitSource, { ref, commit }: GitHead) => ({
  url,
  ref,
  commit,
  ...(auth && { auth }),
  ...(submodules && { submodules }),
});

/** Queues a build of a commit. A repeated webhook or poll gets the existing build. */
export function startBuild(
  command: Omit<CommandOf<'build.start'>, 'kind'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { stack, definition, trigger, ref, commit, noCache, isTrial } = command;
  const found = view.get(definitionRecords.key(stack, definition));
  if (found === undefined) return refuse('not-found', definitionNotFound(command));
  const existing = coveringBuild(command, view);
  if (existing !== undefined) return accept(existing);
  const { spec, revision } = found;
  const source = { type: 'git', ...commitSourceOf(spec.git, { ref, commit }) } as const;
  const flags = { ...(noCache && { noCache }), ...(isTrial && { isTrial }) };
  return enqueue(
    { stack, definition, revision, trigger, source, ...flags },
    { ...spec, ...buildOptionsOf(spec.git) },
    view,
    context,
  );
}

/** Queues a build of an uploaded directory. */
export function uploadBuild(command: CommandOf<'build.upload'>, view: CatalogView, context: DecideContext): Verdict {
  const { stack, digest, sizeBytes, contextHash, tag } = command;
  const source = { type: 'upload', digest, sizeBytes, ...(contextHash && { contextHash }) } as const;
  return enqueue({ stack, trigger: 'manual', source, ...(tag && { tag }) }, command, view, context);
}

/** Queues a build of a commit that has no definition, such as that of a stack's app. */
export function buildCommit(command: CommandOf<'build.commit'>, view: CatalogView, context: DecideContext): Verdict {
  const { stack, trigger, tag, noCache } = command;
  const origin = { stack, trigger, ...(tag && { tag }), ...(noCache && { noCache }) };
  return enqueue({ ...origin, source: { type: 'git', ...command.source } }, command, view, context);
}

const notFound = ({ stack, id }: Pick<Build, 'stack' | 'id'>) =>
  refuse('not-found', msg('builds.not-found', { stack, id }));

/** Queues a new build of the same source, with the definition's current settings. */
export function rerunBuild(command: CommandOf<'build.rerun'>, view: CatalogView, context: DecideContext): Verdict {
  const build = view.get(buildRecords.key(command));
  if (build === undefined) return notFound(command);
  const { stack, definition, source, tag, isTrial = false } = build;
  if (definition !== undefined && source.type === 'git')
    return startBuild(
      { stack, definition, trigger: 'rerun', ref: source.ref, commit: source.commit, isTrial },
      view,
      context,
    );
  return enqueue({ stack, trigger: 'rerun', source, ...(tag && { tag }) }, build, view, context);
}

/** Cancels a build. Its host stops when it receives the record. */
export function cancelBuild(
  command: CommandOf<'build.cancel'>,
  view: CatalogView,
  { nowMs, actor }: DecideContext,
): Verdict {
  const build = view.get(buildRecords.key(command));
  if (build === undefined) return notFound(command);
  if (!isActive(build)) return accept(build);
  const cancelled = withState(build, 'cancelled', nowMs, msg('builds.cancelled', { actor: actor.id }));
  return accept(cancelled, [buildWrite(cancelled)]);
}
