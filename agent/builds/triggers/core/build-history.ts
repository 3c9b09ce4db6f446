import type { Build } from '../../../../protocol/schemas/build.ts';
import type { BuildDefinition } from '../../../../protocol/schemas/build-definition.ts';
import type { CatalogView } from '../../../catalog/core/verdict.ts';
import { isActive } from '../../core/progress.ts';
import { buildsOf } from '../../core/queue.ts';
import type { GitRef } from '../../source/git.ts';

/** Ends the loop of definitions that are each other's base. */
const REBUILDS_PER_HOUR_MAX = 6;

export type GitBuild = Build & { readonly source: { readonly type: 'git' } };

export const isGitBuild = (build: Build): build is GitBuild => build.source.type === 'git';

/** Returns a definition's builds, oldest first. */
export const historyOf = (view: CatalogView, { group, name }: BuildDefinition): GitBuild[] =>
  buildsOf(view, { group, definition: name }).filter(isGitBuild);

/** Reruns and rebuilds repeat a commit, so they do not show where a branch is now. */
const isOfHead = ({ trigger }: Build) => trigger !== 'rerun' && trigger !== 'base-change';

/** Checks whether a build of this head was already started, whatever its result. */
export const isBuilt = (history: readonly GitBuild[], { ref, commit }: GitRef): boolean =>
  history.findLast((build) => isOfHead(build) && build.source.ref === ref)?.source.commit === commit;

/** Returns the build to repeat if its base changes: the last success of the latest commit that has one. */
export function rebuildCandidate(history: readonly GitBuild[], nowMs: number): GitBuild | undefined {
  const isRecentRebuild = ({ trigger, createdAt }: Build) =>
    trigger === 'base-change' && nowMs - Date.parse(createdAt) < 3_600_000;
  if (history.some(isActive)) return undefined;
  if (history.filter(isRecentRebuild).length >= REBUILDS_PER_HOUR_MAX) return undefined;
  const succeeded = history.filter(({ state }) => state === 'succeeded');
  const successOf = (head: GitBuild) => succeeded.findLast(({ source }) => source.commit === head.source.commit);
  return history.filter(isOfHead).map(successOf).findLast(Boolean) ?? succeeded.at(-1);
}
