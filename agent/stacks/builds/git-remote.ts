import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { BuildDefinitionSpec } from '../../../protocol/schemas/stacks/build-definition.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { allowListOf } from '../../foundation/access/core/allow-lists.ts';
import { selectRef } from './core/refs.ts';
import type { BuildsDeps } from './deps.ts';
import type { GitRef, GitRemote } from './source/git.ts';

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
  { url, auth }: Pick<BuildDefinitionSpec['git'], 'url' | 'auth'>,
  signal: AbortSignal,
): Promise<GitRemote> {
  const team = ownerOf(deps.records, 'stack', stack);
  const remote = { url, team, allowList: allowListOf(deps.records, 'team', team) };
  if (auth?.secret === undefined) return remote;
  const value = String((await readSecrets(deps, stack, [auth.secret], signal)).get(auth.secret)?.value);
  if (auth.type === 'deploy-key') return { ...remote, login: { type: 'deploy-key', privateKey: value } };
  return { ...remote, login: { type: 'token', token: value.trim(), username: auth.username } };
}

/** Looks up the commit of a branch or tag. @throws ShoalError not-found, or the error of git */
export async function resolveRef(
  deps: BuildsDeps,
  { stack, spec: { git } }: { readonly stack: string; readonly spec: Pick<BuildDefinitionSpec, 'git'> },
  name: string | undefined,
  signal: AbortSignal,
): Promise<GitRef> {
  const found = selectRef(git, await deps.git.listRefs(await remoteOf(deps, stack, git, signal), signal), name);
  if (found !== undefined) return found;
  throw new ShoalError('not-found', msg('builds.ref-not-found', { name: name ?? git.branch ?? git.tag ?? 'main' }));
}
