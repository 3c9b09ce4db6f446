// The requests and responses follow docs.github.com/rest and docs.gitlab.com/api. A cluster test uses a real Gitea.
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type CommitStatus, isPullRequestEvent } from '../../../../agent/data/previews/core/pull-request.ts';
import { repositoryUrlsOf } from '../../../../agent/data/previews/core/repository-urls.ts';
import { dialects } from '../../../../agent/data/previews/forges/dialects.ts';
import { HttpForges } from '../../../../agent/data/previews/forges/http-forges.ts';
import type { ForgeType } from '../../../../protocol/schemas/data/preview.ts';

type Reply = readonly [status: number, body?: unknown, headers?: Record<string, string>];

const { signal } = new AbortController();
const sha = 'a'.repeat(40);
const forges = new HttpForges({ resolve: async () => ['127.0.0.1'] });
const [HUB, LAB] = ['/api/v3/repos/acme/shop', '/api/v4/projects/acme%2Fshop'];
const status: CommitStatus = {
  commit: sha,
  context: 'shoal/shop',
  state: 'failed',
  description: 'Why',
  url: 'https://shop.test',
  ref: 'refs/heads/main',
};
const webhook = { url: 'https://shoal.test/v1/webhooks/shop', secret: 'signs' };

const pull = (number: number, head = {}) => ({
  number,
  state: 'open',
  title: 'Fix',
  user: { login: 'al' },
  head: { label: 'acme:fix', ref: 'fix', sha, repo: { id: 1 }, ...head },
  base: { label: 'acme:main', ref: 'main', sha, repo: { id: 1 } },
});
const merge = (iid: number, fields = {}) => ({
  id: 900 + iid,
  iid,
  state: 'opened',
  title: 'Fix',
  author: { username: 'al' },
  sha,
  source_project_id: 1,
  target_project_id: 1,
  target_branch: 'main',
  ...fields,
});
const read = (number: number) => ({
  number,
  title: 'Fix',
  author: 'al',
  commit: sha,
  isFork: false,
  isOpen: true,
  branch: 'main',
});

/** Serves the replies in order, and then repeats the last one. */
async function serve(type: ForgeType, ...replies: readonly Reply[]) {
  const [lines, bodies, headers]: [string[], unknown[], IncomingHttpHeaders[]] = [[], [], []];
  const server = createServer(async (request, response) => {
    const [code, body, sent] = replies[lines.length] ?? replies.at(-1) ?? [200];
    lines.push(`${request.method} ${request.url}`);
    headers.push(request.headers);
    bodies.push(JSON.parse((await text(request)) || 'null'));
    response.writeHead(code, sent).end(JSON.stringify(body));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const gitUrl = `http://forge.localhost:${(server.address() as AddressInfo).port}/acme/shop.git`;
  return { repository: { type, gitUrl, token: 'hunter2' }, lines, bodies, headers };
}

describe('GitHub', () => {
  it('lists every page, without following a link to another server', async () => {
    const link = '<https://evil.test/pulls?page=2>; rel="next", <https://evil.test/pulls?page=2>; rel="last"';
    const { repository, lines, headers } = await serve('github', [200, [pull(1), null], { link }], [200, [pull(2)]]);
    expect(await forges.listPullRequests(repository, 'main', signal)).toEqual({
      items: [read(1), read(2)],
      isPartial: false,
    });
    expect(lines).toEqual(
      [1, 2].map(
        (page) => `GET ${HUB}/pulls?state=open&base=main&sort=updated&direction=desc&per_page=100&page=${page}`,
      ),
    );
    expect(headers[0]).toMatchObject({
      authorization: 'Bearer hunter2',
      accept: 'application/vnd.github+json',
      'x-github-api-version': '2022-11-28',
      'user-agent': 'shoal',
    });
  });

  it('gets a status, and a webhook in place of the old one', async () => {
    const hooks = [
      { id: 4, config: { url: 'https://ci.test' } },
      { id: 5, config: { url: webhook.url } },
    ];
    const { repository, lines, bodies } = await serve('github', [201], [200, hooks], [204], [201]);
    await forges.setStatus(repository, status, signal);
    await forges.addWebhook(repository, webhook, signal);
    expect(lines).toEqual([
      `POST ${HUB}/statuses/${sha}`,
      `GET ${HUB}/hooks?per_page=100`,
      `DELETE ${HUB}/hooks/5`,
      `POST ${HUB}/hooks`,
    ]);
    expect(bodies.filter(Boolean)).toEqual([
      { state: 'failure', context: 'shoal/shop', description: 'Why', target_url: 'https://shop.test' },
      { name: 'web', active: true, events: ['push', 'pull_request'], config: { ...webhook, content_type: 'json' } },
    ]);
  });
});

describe('GitLab', () => {
  it('lists and gets merge requests by their number in the project', async () => {
    const { repository, lines } = await serve(
      'gitlab',
      [200, [merge(1)], { 'x-next-page': '2' }],
      [200, [merge(2)], { 'x-next-page': '' }],
      [200, merge(3, { state: 'merged' })],
    );
    expect((await forges.listPullRequests(repository, 'main', signal)).items).toEqual([read(1), read(2)]);
    expect(await forges.getPullRequest(repository, 3, signal)).toEqual({ ...read(3), isOpen: false });
    expect(lines.slice(1)).toEqual([
      `GET ${LAB}/merge_requests?state=opened&target_branch=main&order_by=updated_at&sort=desc&per_page=100&page=2`,
      `GET ${LAB}/merge_requests/3`,
    ]);
  });

  it('gets a status and a webhook', async () => {
    const { repository, lines, bodies } = await serve('gitlab', [201], [200, []], [201]);
    await forges.setStatus(repository, status, signal);
    await forges.addWebhook(repository, webhook, signal);
    expect(lines).toEqual([`POST ${LAB}/statuses/${sha}`, `GET ${LAB}/hooks?per_page=100`, `POST ${LAB}/hooks`]);
    expect(bodies.filter(Boolean)).toEqual([
      { state: 'failed', name: 'shoal/shop', description: 'Why', target_url: 'https://shop.test', ref: 'main' },
      { url: webhook.url, token: 'signs', push_events: true, tag_push_events: true, merge_requests_events: true },
    ]);
  });

  it('shows that a running deploy now waits', async () => {
    const message = 'Cannot transition status via :enqueue from :running';
    const { repository, bodies } = await serve('gitlab', [400, { message }], [201]);
    await forges.setStatus(repository, { ...status, state: 'waiting' }, signal);
    expect(bodies).toMatchObject([{ state: 'pending' }, { state: 'canceled' }, { state: 'pending' }]);
  });
});

describe('any forge', () => {
  it.each<[string, ForgeType, object]>([
    ['a fork', 'github', pull(1, { repo: { id: 2 } })],
    ['a deleted fork', 'github', pull(1, { repo: null })],
    ['AGit', 'gitea', pull(1, { label: '', ref: 'refs/pull/1/head' })],
    ['AGit with a topic that is also the name of a branch', 'gitea', pull(1, { label: '' })],
    ['AGit in Forgejo', 'gitea', { ...pull(1), flow: 1 }],
    ['a forked project', 'gitlab', merge(1, { source_project_id: 2 })],
    ['a deleted project', 'gitlab', merge(1, { source_project_id: null })],
  ])('needs an approval for %s', (_, type, body) => expect(dialects[type].read(body)?.isFork).toBe(true));

  const date = new Date(1_000_000).toUTCString();
  it.each<[Reply, string, number]>([
    [[403, {}, { 'x-ratelimit-remaining': '0', 'x-ratelimit-reset': '1300', date }], 'rate-limited', 300_000],
    [[403, { message: 'You have exceeded a secondary rate limit' }], 'rate-limited', 60_000],
    [[429, {}, { 'retry-after': '30' }], 'rate-limited', 30_000],
    [[429, {}, { 'retry-after': '999999' }], 'rate-limited', 3_600_000],
    [[401, { message: 'hunter2 is wrong' }], 'forbidden', 0],
    [[404], 'not-found', 0],
    [[301, [], { location: '/moved' }], 'invalid-request', 0],
    [[502], 'git-unavailable', 0],
    [[200, 'Please sign in'], 'git-unavailable', 0],
    [[200, [pull(1, { sha: '--upload-pack=x' })]], 'git-unavailable', 0],
  ])('never takes %j for an empty list or a closed pull request', async (reply, code, retryAfterMs) => {
    const { repository } = await serve('github', reply);
    const error = { code, retryAfterMs, message: expect.not.stringContaining('hunter2') };
    await expect(forges.listPullRequests(repository, 'main', signal)).rejects.toMatchObject(error);
    await expect(forges.getPullRequest(repository, 1, signal)).rejects.toMatchObject(error);
  });

  it('is asked for a limited number of pages', async () => {
    const { repository, lines } = await serve('gitea', [200, [pull(1)], { link: '<a>; rel="next"' }]);
    expect((await forges.listPullRequests(repository, 'main', signal)).isPartial).toBe(true);
    expect(lines).toHaveLength(10);
  });

  it('is recognized by the API that knows the repository', async () => {
    const { repository } = await serve('gitea', [302], [200, { id: 1 }], [200, 'A page']);
    expect(await forges.detect(repository, signal)).toBe('gitlab');
    await expect(forges.detect(repository, signal)).rejects.toThrow('No API of GitHub');
  });

  it('is not contacted at a loopback address', async () => {
    const { repository, lines } = await serve('gitea', [200, []]);
    await expect(new HttpForges({}).listPullRequests(repository, 'main', signal)).rejects.toThrow('127.0.0.1');
    expect(lines).toEqual([]);
  });

  it.each<[ForgeType, string, string | undefined, string]>([
    ['github', 'git@github.com:a/b.git', undefined, 'https://api.github.com/repos/a/b'],
    ['github', 'ssh://git@ssh.github.com:443/a/b', undefined, 'https://api.github.com/repos/a/b'],
    ['github', 'https://acme.ghe.com/a/b/', undefined, 'https://api.acme.ghe.com/repos/a/b'],
    ['gitlab', 'https://gitlab.com/a/b/c.git', undefined, 'https://gitlab.com/api/v4/projects/a%2Fb%2Fc'],
    ['gitlab', 'https://x.test/lab/a/b.git', 'https://x.test/lab/', 'https://x.test/lab/api/v4/projects/a%2Fb'],
    ['gitea', 'https://x.test/git/a/b.git', undefined, 'https://x.test/git/api/v1/repos/a/b'],
    ['gitea', 'ssh://git@x.test:2222/a/b.git', 'http://x.test:3000', 'http://x.test:3000/api/v1/repos/a/b'],
  ])('has its API found: %s %s', (type, gitUrl, url, apiUrl) =>
    expect(repositoryUrlsOf({ type, gitUrl, url }).apiUrl).toBe(apiUrl),
  );

  it.each([
    ['x-github-event', 'pull_request', true],
    ['x-github-event', 'push', false],
    ['x-gitlab-event', 'Merge Request Hook', true],
    ['x-gitlab-event', 'Push Hook', false],
  ])('names its events: %s: %s', (name, value, expected) =>
    expect(isPullRequestEvent({ [name]: value })).toBe(expected),
  );
});
