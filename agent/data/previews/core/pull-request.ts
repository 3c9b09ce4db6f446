import type { ForgeType, TrackedPullRequest } from '../../../../protocol/schemas/data/preview.ts';

/** A pull request, or a merge request of GitLab. */
export interface PullRequest extends Pick<TrackedPullRequest, 'number' | 'title' | 'author' | 'commit' | 'isFork'> {
  readonly isOpen: boolean;
  /** The branch that it would be merged into. */
  readonly branch: string;
}

/** What a forge shows beside a commit. A later status with the same `context` replaces it. */
export interface CommitStatus {
  readonly commit: string;
  readonly context: string;
  readonly state: 'waiting' | 'running' | 'succeeded' | 'failed' | 'cancelled';
  readonly description: string;
  readonly url?: string;
  /** GitLab needs it for a commit that is on no branch of the repository, or on several. */
  readonly ref?: string;
}

/** Returns the ref under which the target repository has the commits of a pull request. */
export const pullRefOf = (type: ForgeType, number: number): string =>
  `refs/${type === 'gitlab' ? 'merge-requests' : 'pull'}/${number}/head`;

/** Returns the web page of a pull request. */
export const pullUrlOf = ({ type, webUrl }: { type: ForgeType; webUrl: string }, number: number): string =>
  `${webUrl}/${{ github: 'pull', gitea: 'pulls', gitlab: '-/merge_requests' }[type]}/${number}`;

/** Checks the headers of a webhook request. Gitea and Forgejo also send GitHub's. Nothing in the payload is used. */
export const isPullRequestEvent = (headers: Readonly<Record<string, unknown>>): boolean =>
  (headers['x-gitea-event'] ?? headers['x-github-event']) === 'pull_request' ||
  headers['x-gitlab-event'] === 'Merge Request Hook';
