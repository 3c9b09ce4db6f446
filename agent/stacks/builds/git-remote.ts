import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { GitSource } from '../../../protocol/schemas/stacks/build-definition.ts';
import { refPatterns } from '../../../protocol/stacks/build-summary.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { allowListOf } from '../../foundation/access/core/allow-lists.ts';
import { byVersion, matchesRef, REFS_MAX, selectRef } from './core/refs.ts';
import type { BuildsDeps } from './deps.ts';
import type { Git, GitRef, GitRemote } from './source/git.ts';

type WithSecrets = Pick<BuildsDeps, 'secretValues'>;

/** Decrypts secrets of a stack. `id` identifies the version. @throws ShoalError if one is missing */
export async function readSecrets(
  { secretValues }: WithSecrets,
  stack: string,
  names: readonly string[],
  signal: AbortSignal,
): Promise<Map<string, { readonly id: string; readonly value: Buffer }>> {
  const versions = names.length === 0 ? [] : await secretValues.current(stack, names, signal);
  return new Map(
    [...versions].map(([name, version]) => [name, { id: version.id, value: secretValues.decrypt(version) }]),
  );
}

/** Returns a git repository with its decrypted login. */
export async function remoteOf(
  deps: Pick<BuildsDeps, 'secretValues' | 'records'>,
  stack: string,
  { url, auth }: Pick<GitSource, 'url' | 'auth'>,
  signal: AbortSignal,
): Promise<GitRemote> {
  const team = ownerOf(deps.records, 'stack', stack);
  const remote = { url, team, allowList: allowListOf(deps.records, 'team', team) };
  if (auth?.secret === undefined) return remote;
  const value = String((await readSecrets(deps, stack, [auth.secret], signal)).get(auth.secret)?.value);
  if (auth.type === 'deploy-key') return { ...remote, login: { type: 'deploy-key', privateKey: value } };
  return { ...remote, login: { type: 'token', token: value.trim(), username: auth.username } };
}

/** Lists the branches and tags that a source follows, in version order. @throws ShoalError the error of git */
export async function listHeads(
  git: Git,
  remote: GitRemote,
  source: GitSource,
  signal: AbortSignal,
): Promise<GitRef[]> {
  const { branch, tag } = source;
  if (tag !== undefined || branch?.includes('*'))
    return (await git.listRefs(remote, signal)).filter(({ ref }) => matchesRef(source, ref));
  const head = await git.findRef(remote, branch === undefined ? 'HEAD' : `refs/heads/${branch}`, signal);
  return head ? [head] : [];
}

/** Returns the error for a repository that has nothing to follow. */
export function noHeads(source: GitSource): ShoalError {
  const refs = refPatterns(source);
  return new ShoalError(
    'not-found',
    refs ? msg('triggers.no-matching-ref', { refs }) : msg('triggers.no-default-branch'),
  );
}

/** Returns the newest of some tags. An ancestor never wins, and otherwise the highest version does. @throws ShoalError the error of git */
export async function newestTag<T extends GitRef>(
  git: Git,
  remote: GitRemote,
  tags: readonly T[],
  signal: AbortSignal,
): Promise<T | undefined> {
  const sorted = tags.toSorted(byVersion).slice(-REFS_MAX);
  const commits = [...new Set(sorted.map(({ commit }) => commit))];
  const tips = commits.length > 1 ? await git.findTips(remote, commits, signal) : commits;
  return sorted.findLast(({ commit }) => tips.includes(commit));
}

/**
 * Looks up the commit of a branch or tag, by default that of the last branch or the newest tag that a source follows.
 *
 * @throws ShoalError not-found, or the error of git
 */
export async function resolveRef(
  { git }: Pick<BuildsDeps, 'git'>,
  remote: GitRemote,
  source: GitSource,
  name: string | undefined,
  signal: AbortSignal,
): Promise<GitRef & { readonly isTrial?: true }> {
  const heads = await listHeads(git, remote, source, signal);
  if (name === undefined) {
    const head =
      heads.findLast(({ ref }) => ref.startsWith('refs/heads/')) ?? (await newestTag(git, remote, heads, signal));
    if (head === undefined) throw noHeads(source);
    return head;
  }
  const found = selectRef(await git.listRefs(remote, signal), name);
  if (found === undefined) throw new ShoalError('not-found', msg('builds.ref-not-found', { name }));
  return heads.some(({ ref }) => ref === found.ref) ? found : { ...found, isTrial: true };
}
