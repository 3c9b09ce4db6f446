import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { formatGitUrl, resolveSubmoduleUrl } from '../core/git-url.ts';
import { CommitTree } from './commit-tree.ts';
import type { Checkout, CommitRequest } from './git.ts';
import type { GitWorkspace } from './git-workspace.ts';
import { FILES, type Origin } from './origin.ts';

/** The repository that holds commits and tags, without files. */
export const HISTORY = 'history';
const SUBMODULES_MAX = 64;
const SKIPPED_NAMED = 5;
const SUBJECT_CHARACTERS_MAX = 256;
/** The end of the year 2099. A commit can state any time. */
const LATEST_SECONDS = 4_102_444_799;
const TAGS = '+refs/tags/*:refs/tags/*';
const BRANCHES = '+refs/heads/*:refs/heads/*';

/** Fetches a commit, and finds its nearest tag. The result owns the workspace. */
export async function checkOut(origin: Origin, request: CommitRequest): Promise<Checkout> {
  const [nearestTag, commit] = await Promise.all([findNearestTag(origin, request), fetchCommit(origin, request)]);
  return {
    ...commit,
    nearestTag,
    archive: (entries) => commit.tree.archive(entries),
    [Symbol.asyncDispose]: () => origin.workspace[Symbol.asyncDispose](),
  };
}

const shortLine = (text: string): string =>
  text
    .slice(0, SUBJECT_CHARACTERS_MAX)
    .replace(/\p{Cc}/gu, ' ')
    .toWellFormed();

/** Fetches the files of a commit. */
export async function fetchCommit(origin: Origin, request: CommitRequest) {
  const { workspace } = origin;
  await workspace.init(FILES, request.commit);
  await fetchFiles(origin, request.commit);
  const description = await workspace.run(FILES, [
    'log',
    '-1',
    '--format=%H%n%ct%n%an%n%s',
    `${request.commit}^{commit}`,
    '--',
  ]);
  const [commit = '', seconds, author = '', subject = ''] = description.split('\n');
  const committedAt = new Date(Math.min(Number(seconds) || 0, LATEST_SECONDS) * 1_000);
  const tree = new CommitTree(workspace, committedAt);
  const skipped = request.submodules
    ? await addWithSubmodules(tree, origin, commit)
    : await tree.addCommit(origin, commit, '');
  return {
    commit,
    subject: shortLine(subject),
    author: shortLine(author),
    committedAt: committedAt.toISOString(),
    tree,
    skippedSubmodules: [...(skipped?.keys().take(SKIPPED_NAMED) ?? [])].map(shortLine),
  };
}

/** Fetches the history of all branches and tags, and returns the commits that are in the history of no other. */
export async function fetchTips({ workspace, connection }: Origin, commits: readonly string[]): Promise<string[]> {
  const list = async (...args: string[]) => (await workspace.run(HISTORY, args)).split('\n').filter(Boolean);
  await workspace.init(HISTORY, commits[0] ?? '');
  await workspace.fetch(HISTORY, connection, ['--filter=tree:0'], [BRANCHES, TAGS]);
  const known = await list('rev-list', '--no-walk', '--ignore-missing', ...commits, '--');
  return known.length === 0 ? [] : list('merge-base', '--independent', ...known);
}

async function fetchFiles(origin: Origin, commit: string): Promise<void> {
  if (!(await fetchById(origin, FILES, commit, [])))
    throw new ShoalError('not-found', msg('build-source.commit-gone', { url: formatGitUrl(origin.url) }));
}

async function fetchById(
  { workspace, connection }: Origin,
  repository: string,
  commit: string,
  refs: readonly string[],
): Promise<boolean> {
  const flags = repository === HISTORY ? ['--filter=tree:0'] : [];
  try {
    await workspace.fetch(repository, connection, repository === FILES ? ['--depth=1'] : flags, [commit, ...refs]);
    return true;
  } catch (error) {
    if (!(error instanceof ShoalError && error.code === 'not-found')) throw error;
    // A server without version 2 of git's protocol accepts only requests for the tips of its refs.
    await workspace.fetch(repository, connection, [...flags, '--prune'], [BRANCHES, TAGS]);
    return (await workspace.query(repository, ['cat-file', '-e', commit])) !== undefined;
  }
}

async function findNearestTag(origin: Origin, { ref, commit }: CommitRequest): Promise<string | undefined> {
  if (ref.startsWith('refs/tags/')) return ref.slice('refs/tags/'.length);
  const { workspace, connection } = origin;
  if ((await workspace.run(HISTORY, ['ls-remote', '--tags', 'origin'], connection)) === '') return undefined;
  await workspace.init(HISTORY, commit);
  await fetchById(origin, HISTORY, commit, [TAGS]);
  return workspace.query(HISTORY, ['describe', '--tags', '--abbrev=0', commit]);
}

/** Fetches submodules itself, so that each URL gets the same checks as that of the repository. */
async function addWithSubmodules(tree: CommitTree, root: Origin, rootCommit: string): Promise<undefined> {
  const queue = [{ origin: root, commit: rootCommit, prefix: '' }];
  for (const { origin: parent, commit: parentCommit, prefix } of queue) {
    const commits = await tree.addCommit(parent, parentCommit, prefix);
    if (commits.size === 0) continue;
    const urls = await readSubmoduleUrls(root.workspace, parentCommit);
    for (const [name, commit] of commits) {
      const path = prefix + name;
      if (queue.length > SUBMODULES_MAX) throw new ShoalError('too-large', msg('build-source.too-complex'));
      try {
        const { url, hasParentLogin } = resolveSubmoduleUrl(parent.url, urls.get(name) ?? '');
        const origin = await parent.open(url, hasParentLogin ? parent.login : undefined);
        await fetchFiles(origin, commit);
        queue.push({ origin, commit, prefix: `${path}/` });
      } catch (cause) {
        if (root.workspace.signal.aborted || !(cause instanceof ShoalError)) throw cause;
        throw new ShoalError(cause.code, msg('build-source.submodule', { path, reason: messageOfError(cause) }), {
          cause,
        });
      }
    }
  }
}

async function readSubmoduleUrls(workspace: GitWorkspace, commit: string): Promise<Map<string, string | undefined>> {
  const text = await workspace.query(FILES, [
    'config',
    '--no-includes',
    `--blob=${commit}:.gitmodules`,
    '--null',
    '--list',
  ]);
  const lines = (text ?? '').split('\0', 16 * SUBMODULES_MAX).map((line) => line.split('\n', 2));
  const settings = new Map(lines.map(([key = '', value = '']) => [key, value.slice(0, 1_024)]));
  const paths = settings.entries().filter(([key]) => key.endsWith('.path'));
  return new Map(paths.map(([key, path]) => [path, settings.get(key.replace(/path$/, 'url'))]));
}
