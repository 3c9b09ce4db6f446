import type { Build } from '../../../../../protocol/schemas/stacks/build.ts';
import type { BuildDefinition } from '../../../../../protocol/schemas/stacks/build-definition.ts';
import { deploysOf } from '../../../../../protocol/stacks/build-summary.ts';
import type { CatalogView } from '../../../../foundation/catalog/core/verdict.ts';
import { isActive } from '../../core/progress.ts';
import { buildsOf, mayReuse } from '../../core/queue.ts';
import { matchesRef } from '../../core/refs.ts';
import { TRIES_PER_COMMIT } from '../../git-stacks/core/pushes.ts';
import { queueKey } from '../../records.ts';
import type { GitRef } from '../../source/git.ts';

/** Ends the loop of images that are each other's base. */
const REBUILDS_PER_HOUR_MAX = 6;

export type GitBuild = Build & { readonly source: { readonly type: 'git' } };

export const isGitBuild = (build: Build): build is GitBuild => build.source.type === 'git';

/** Returns a definition's builds, oldest first. */
export const historyOf = (view: CatalogView, { stack, name }: BuildDefinition): GitBuild[] =>
  buildsOf(view, { stack, definition: name }).filter(isGitBuild);

/** Reruns and rebuilds repeat a commit, so they do not show where a branch is now. */
const isOfHead = ({ trigger }: Build) => trigger !== 'rerun' && trigger !== 'base-change';

const lastBuildOf = (history: readonly GitBuild[], { ref, commit }: GitRef): GitBuild | undefined => {
  const last = history.findLast((build) => isOfHead(build) && build.source.ref === ref);
  return last?.source.commit === commit ? last : undefined;
};

/** Checks whether a build of this head was already started, whatever its result. */
export const isBuilt = (history: readonly GitBuild[], head: GitRef): boolean =>
  lastBuildOf(history, head) !== undefined;

/** Checks whether the automatic build of a head has failed only because a forge, a registry or a host did not respond. */
export function deservesRetry(history: readonly GitBuild[], head: GitRef): boolean {
  const { trigger, hasFailedByOutage } = lastBuildOf(history, head) ?? {};
  if (!hasFailedByOutage || trigger === 'manual') return false;
  const tries = history.filter(({ source }) => source.commit === head.commit).length;
  return tries < TRIES_PER_COMMIT;
}

/** Checks the builds of a definition, or the pushes of a stack. */
export const hasRebuiltTooOften = (all: readonly { trigger: string; createdAt: string }[], nowMs: number): boolean =>
  all.filter(({ trigger, createdAt }) => trigger === 'base-change' && nowMs - Date.parse(createdAt) < 3_600_000)
    .length >= REBUILDS_PER_HOUR_MAX;

/** Returns the build to repeat if its base changes: the last success of the latest commit that has one. */
export function rebuildCandidate(all: readonly GitBuild[], nowMs: number): GitBuild | undefined {
  if (all.some(isActive) || hasRebuiltTooOften(all, nowMs)) return undefined;
  const history = all.filter(({ isTrial }) => !isTrial);
  const succeeded = history.filter(({ state }) => state === 'succeeded');
  const successOf = (head: GitBuild) => succeeded.findLast(({ source }) => source.commit === head.source.commit);
  return history.filter(isOfHead).map(successOf).findLast(Boolean) ?? succeeded.at(-1);
}

/** Returns the builds of other commits that became a head after this build's commit last did. */
function laterHeads(builds: readonly GitBuild[], build: GitBuild): GitBuild[] {
  const isSameCommit = ({ source }: GitBuild) => source.commit === build.source.commit;
  const heads = builds.filter(isOfHead);
  const own = isOfHead(build) ? build : heads.findLast((each) => isSameRef(each, build) && isSameCommit(each));
  return heads.filter((each) => each.id > (own?.id ?? '') && !isSameCommit(each));
}

const isSameRef = (a: GitBuild, b: GitBuild) => a.definition === b.definition && a.source.ref === b.source.ref;

/** For the rerun of a commit that its branch has left, returns the build of the branch's head. */
const headAfterRerun = (builds: readonly GitBuild[], build: GitBuild): GitBuild | undefined =>
  build.trigger === 'rerun' ? laterHeads(builds, build).findLast((each) => isSameRef(each, build)) : undefined;

/**
 * Returns the build that keeps this one from being deployed to an app. The order of pushes decides, not the history or the dates of
 * their commits, so a force push is deployed like any other.
 *
 * @param builds those of all the stack's definitions
 */
export function overtakingBuild(builds: readonly GitBuild[], build: GitBuild, app: string): GitBuild | undefined {
  const repeats = builds.filter(
    (each) => each.id > build.id && isSameRef(each, build) && each.source.commit === build.source.commit,
  );
  const isRolledOut = (each: GitBuild) =>
    deploysOf(each).some(
      (deploy) => deploy.app === app && (deploy.state === 'deploying' || deploy.state === 'succeeded'),
    );
  return headAfterRerun(builds, build) ?? [...laterHeads(builds, build), ...repeats].findLast(isRolledOut);
}

/** Returns the builds whose image a definition keeps if the inputs are the same: the last one, or after a reset that of the same commit. */
export function reusableBuilds(view: CatalogView, build: GitBuild): GitBuild[] {
  const definition = view.get(queueKey(build));
  if (definition === undefined || build.noCache || !isOfHead(build)) return [];
  const usable = historyOf(view, definition)
    .filter((each, index, all) => each.result && !headAfterRerun(all.slice(0, index), each))
    .filter((each) => isSameRef(each, build) || (!each.isTrial && matchesRef(definition.spec.git, each.source.ref)))
    .filter((each) => mayReuse(view, build, each))
    .filter((each) => (['repository', 'cluster'] as const).every((field) => each[field] === build[field]));
  return usable.toReversed().filter(({ source }, index) => index === 0 || source.commit === build.source.commit);
}
