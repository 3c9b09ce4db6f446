import {
  type PreviewsRecord,
  type PullRequestsRecord,
  previewLimits,
  type TrackedPullRequest,
} from '../../../../protocol/schemas/data/preview.ts';
import type { PullRequest } from './pull-request.ts';

/** What a forge has said about a stack's pull requests. */
export interface Observation {
  readonly gitUrl: string;
  readonly repository: NonNullable<PreviewsRecord['repository']>;
  /** Those that are open and target the stack's branch, last updated first. */
  readonly open: readonly PullRequest[];
  /** Those that the forge was asked about one by one, and that are closed, deleted or target another branch. */
  readonly gone: readonly number[];
  readonly isPartial: boolean;
}

/** Checks whether the latest commit of a pull request may be built. */
export const isTrusted = ({ isFork, approval, commit }: TrackedPullRequest): boolean =>
  !isFork || approval?.commit === commit;

/** Checks whether forgetting a pull request would lose something. Pages can shift, so its absence from a list is not enough for that. */
export const needsConfirmation = ({ stack, approval, removedCommit }: TrackedPullRequest): boolean =>
  (stack ?? approval ?? removedCommit) !== undefined;

/** Brings the tracked pull requests up to date. Forks that were never approved have their own limit, so they displace nothing. */
export function withObservation(
  { problem: _solved, ...record }: PullRequestsRecord,
  seen: Observation,
): PullRequestsRecord {
  const { gitUrl, repository, gone } = seen;
  // The same number in another repository is another pull request.
  const before = record.gitUrl === gitUrl || record.repository?.webUrl === repository.webUrl ? record.pullRequests : [];
  const listed = seen.open
    .filter(({ commit }) => commit !== '')
    .map(
      ({ isOpen: _, branch: __, ...fields }): TrackedPullRequest => ({
        ...before.find(({ number }) => number === fields.number),
        ...fields,
      }),
    );
  const unlisted = before
    .filter(({ number }) => !gone.includes(number) && listed.every((each) => each.number !== number))
    .filter((each) => needsConfirmation(each) || (seen.isPartial && !each.isFork));
  const all = [...listed, ...unlisted];
  const isStranger = (each: TrackedPullRequest) => each.isFork && !needsConfirmation(each);
  const pullRequests = [
    ...all
      .filter((each) => !isStranger(each))
      .sort((a, b) => rankOf(a) - rankOf(b))
      .slice(0, previewLimits.pullRequests),
    ...all.filter(isStranger).slice(0, previewLimits.unapproved),
  ].sort((a, b) => a.number - b.number);
  return { ...record, gitUrl, repository, pullRequests, isPartial: seen.isPartial || pullRequests.length < all.length };
}

/** Returns when a preview expires, in milliseconds since the epoch, or infinity. */
export const expiryOf = ({ ttlMs }: PreviewsRecord, { sent }: TrackedPullRequest): number =>
  sent === undefined || ttlMs === 0 ? Number.POSITIVE_INFINITY : Date.parse(sent.at) + ttlMs;

/** `empty`: it follows no repository. `lost`: it is gone, or has another owner than the parent. */
export type StackCondition = 'connected' | 'empty' | 'lost';

/** Detaches the stacks that have expired, that a user has removed, or that exceed a lowered limit. */
export function withoutEnded(
  record: PreviewsRecord,
  conditionOf: (stack: string) => StackCondition,
  nowSinceMs: (start: string) => number,
): TrackedPullRequest[] {
  let kept = 0;
  return record.pullRequests.map((entry) => {
    const { stack, sent, problem: _, ...detached } = entry;
    if (stack === undefined) return entry;
    if (conditionOf(stack) === 'lost') return detached;
    if (sent && (conditionOf(stack) === 'empty' || expiryOf(record, entry) <= nowSinceMs(sent.at)))
      return { ...detached, removedCommit: sent.commit };
    return ++kept > record.maxPreviews ? detached : entry;
  });
}

/**
 * Returns the commits to send to the stacks of previews. Pull requests without a stack get one while there is room, oldest first.
 *
 * @param inputs identifies all that a deploy takes from the parent and the settings
 * @param existing the numbers of all previews, including those that are being removed
 */
export function planDeploys(
  { pullRequests, maxPreviews }: PreviewsRecord,
  inputs: string,
  existing: readonly number[],
): { readonly entry: TrackedPullRequest; readonly commit: string }[] {
  let room = maxPreviews - existing.length;
  return pullRequests.flatMap((entry) => {
    const { stack, sent, number, removedCommit } = entry;
    const commit = isTrusted(entry) ? entry.commit : stack && (sent ?? entry.approval)?.commit;
    if (!commit || (sent?.commit === commit && sent.inputs === inputs)) return [];
    if (stack === undefined && (removedCommit === commit || existing.includes(number) || room-- <= 0)) return [];
    return { entry, commit };
  });
}

/** Pull requests with a preview come first, and then those with an approval. */
function rankOf({ stack, approval }: TrackedPullRequest): number {
  if (stack) return 0;
  return approval ? 1 : 2;
}
