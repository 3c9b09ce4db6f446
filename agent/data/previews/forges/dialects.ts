/**
 * What differs between the APIs of forges. See docs.github.com/rest (pulls, commits/statuses, repos/webhooks), docs.gitlab.com/api
 * (merge_requests, commits, project_webhooks) and docs.gitea.com/api.
 */
import Type from 'typebox';
import { Check } from 'typebox/value';
import { type ForgeType, PullRequestNumber } from '../../../../protocol/schemas/data/preview.ts';
import { orNull } from '../../../../protocol/schemas/foundation/request.ts';
import type { CommitStatus, PullRequest } from '../core/pull-request.ts';
import type { ForgeWebhook } from './forges.ts';

interface Dialect {
  readonly headers: Readonly<Record<string, string>>;
  /** The path of pull requests below the repository. */
  readonly pulls: string;
  readonly pageSize: Readonly<Record<string, string>>;
  openQuery(branch: string): Record<string, string>;
  /** Returns undefined for anything but a pull request. Its commit is empty while the forge knows none. */
  read(body: unknown): PullRequest | undefined;
  status(status: CommitStatus): object;
  webhook(webhook: ForgeWebhook): object;
}

const maybe = <Schema extends Type.TSchema>(schema: Schema) => Type.Optional(orNull(schema));
const Sha = maybe(Type.String({ pattern: '^([0-9a-f]{40}|[0-9a-f]{64})?$' }));
const Side = Type.Object({
  label: maybe(Type.String()),
  ref: Type.String(),
  sha: Sha,
  repo: maybe(Type.Object({ id: Type.Integer() })),
});
const HubPull = Type.Object({
  number: PullRequestNumber,
  state: Type.Enum(['open', 'closed']),
  title: Type.String(),
  user: maybe(Type.Object({ login: Type.String() })),
  head: Side,
  base: Side,
});
const MergeRequest = Type.Object({
  iid: PullRequestNumber,
  state: Type.String(),
  title: Type.String(),
  author: maybe(Type.Object({ username: Type.String() })),
  sha: Sha,
  source_project_id: maybe(Type.Integer()),
  target_project_id: Type.Integer(),
  target_branch: Type.String(),
});

/** Anyone can choose these texts, and terminals print them. */
const plain = (text = '', lengthMax = 64): string =>
  text
    .slice(0, lengthMax)
    .toWellFormed()
    .replace(/[\p{Cc}\p{Cf}]/gu, ' ');

function readHubPull(body: unknown): PullRequest | undefined {
  if (!Check(HubPull, body)) return undefined;
  const { number, state, title, user, head, base } = body;
  // A deleted fork has no repository. With AGit, anyone who can read a Gitea repository pushes to it, but not to a branch.
  // If a branch has the name of the topic, only the empty label tells them apart.
  const isOnBranch = head.repo && head.repo.id === base.repo?.id && head.label && !head.ref.startsWith('refs/');
  return {
    number,
    title: plain(title, 100),
    author: plain(user?.login),
    commit: head.sha ?? '',
    // Forgejo also reports AGit as a `flow` of 1.
    isFork: !isOnBranch || ('flow' in body && body.flow !== 0),
    isOpen: state === 'open',
    branch: base.ref,
  };
}

const HUB_STATES = {
  waiting: 'pending',
  running: 'pending',
  succeeded: 'success',
  failed: 'failure',
  cancelled: 'error',
};
const LAB_STATES = {
  waiting: 'pending',
  running: 'running',
  succeeded: 'success',
  failed: 'failed',
  cancelled: 'canceled',
};

const hubWebhook = (webhook: ForgeWebhook) => ({
  active: true,
  events: ['push', 'pull_request'],
  config: { ...webhook, content_type: 'json' },
});

const github: Dialect = {
  headers: { accept: 'application/vnd.github+json', 'x-github-api-version': '2022-11-28' },
  pulls: 'pulls',
  pageSize: { per_page: '100' },
  openQuery: (base) => ({ state: 'open', base, sort: 'updated', direction: 'desc' }),
  read: readHubPull,
  status: ({ state, context, description, url }) => ({
    state: HUB_STATES[state],
    context,
    description,
    target_url: url,
  }),
  webhook: (webhook) => ({ name: 'web', ...hubWebhook(webhook) }),
};

const gitea: Dialect = {
  ...github,
  headers: { accept: 'application/json' },
  pageSize: { limit: '50' },
  openQuery: (branch) => ({ state: 'open', base_branch: branch, sort: 'recentupdate' }),
  webhook: (webhook) => ({ type: 'gitea', ...hubWebhook(webhook) }),
};

const gitlab: Dialect = {
  headers: { accept: 'application/json' },
  pulls: 'merge_requests',
  pageSize: { per_page: '100' },
  openQuery: (branch) => ({ state: 'opened', target_branch: branch, order_by: 'updated_at', sort: 'desc' }),
  read(body) {
    if (!Check(MergeRequest, body)) return undefined;
    return {
      number: body.iid,
      title: plain(body.title, 100),
      author: plain(body.author?.username),
      commit: body.sha ?? '',
      isFork: body.source_project_id !== body.target_project_id,
      // It is `locked` during a merge, which may still fail.
      isOpen: body.state !== 'closed' && body.state !== 'merged',
      branch: body.target_branch,
    };
  },
  status: ({ state, context: name, description, url, ref }) => ({
    state: LAB_STATES[state],
    name,
    description,
    target_url: url,
    ref: ref?.replace(/^refs\/heads\//, ''),
  }),
  webhook: ({ url, secret: token }) => ({
    url,
    token,
    push_events: true,
    tag_push_events: true,
    merge_requests_events: true,
  }),
};

export const dialects: Readonly<Record<ForgeType, Dialect>> = { github, gitlab, gitea };
