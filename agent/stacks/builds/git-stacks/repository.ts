import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { GitHead } from '../../../../protocol/schemas/stacks/git-stack.ts';
import { allowListOf } from '../../../foundation/access/core/allow-lists.ts';
import { teamPushActor } from '../../../foundation/access/core/push-actors.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { type GitStackRecord, gitStackRecords } from '../../deploys/git-records.ts';
import { remoteOf } from '../git-remote.ts';
import type { GitRemote } from '../source/git.ts';
import { followedRef } from './core/connections.ts';
import { pushActor } from './core/push-rights.ts';
import type { GitStacksDeps } from './deps.ts';

/** A stack's settings, which in a dry run are not stored. */
export type Connection = Pick<GitStackRecord, 'group' | 'team' | 'settings' | 'pin' | 'allowed'> & {
  /** The team that will acquire the group, which does not exist yet. */
  readonly futureTeam?: string | undefined;
};

/** Returns the actor of a stack's pushes, also for the dry run of a new stack. */
export function actorOf(view: CatalogView, stack: Connection): Actor {
  const { futureTeam: team } = stack;
  return team ? teamPushActor(team) : pushActor(view, stack);
}

/** @throws ShoalError not-found */
export function connectedStack(view: CatalogView, group: string): GitStackRecord {
  const stack = view.get(gitStackRecords.key(group));
  if (stack === undefined) throw new ShoalError('not-found', msg('pushes.not-connected', { stack: group }));
  return stack;
}

/** Returns a stack's repository with its decrypted login. @throws ShoalError conflict if its group has changed owner */
export async function repositoryOf(deps: GitStacksDeps, stack: Connection, signal: AbortSignal): Promise<GitRemote> {
  const { group, pin, settings, futureTeam: team } = stack;
  const loginGroup = pin?.parent ?? group;
  // The new owner's secrets must not be sent to a URL that the previous owner chose.
  if ([group, loginGroup].some((each) => pushActor(deps.records, { ...stack, group: each }).teams?.length === 0))
    throw new ShoalError('conflict', msg('pushes.owner-changed', { stack: group }));
  const remote = await remoteOf(deps, loginGroup, settings, signal);
  return team ? { ...remote, team, allowList: allowListOf(deps.records, 'team', team) } : remote;
}

/** Looks up the commit that a stack should run. @throws ShoalError not-found, or the error of git */
export async function findHead(deps: GitStacksDeps, stack: Connection, signal: AbortSignal): Promise<GitHead> {
  const { group, pin, settings } = stack;
  const head = pin ?? (await deps.git.findRef(await repositoryOf(deps, stack, signal), followedRef(settings), signal));
  if (head !== undefined) return { ref: head.ref, commit: head.commit };
  const { branch } = settings;
  throw new ShoalError(
    'not-found',
    branch ? msg('pushes.no-branch', { stack: group, branch }) : msg('pushes.no-default-branch', { stack: group }),
  );
}
