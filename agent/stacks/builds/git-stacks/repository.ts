import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { GitHead } from '../../../../protocol/schemas/stacks/git-stack.ts';
import { allowListOf } from '../../../foundation/access/core/allow-lists.ts';
import { teamPushActor } from '../../../foundation/access/core/push-actors.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { type GitStackRecord, gitStackRecords } from '../../deploys/git-records.ts';
import { remoteOf, resolveRef } from '../git-remote.ts';
import type { GitRemote } from '../source/git.ts';
import { pushActor } from './core/push-rights.ts';
import type { GitStacksDeps } from './deps.ts';

/** A stack's settings, which in a dry run are not stored. */
export type Connection = Pick<GitStackRecord, 'stack' | 'settings' | 'pin'> & {
  /** The team that will acquire the stack, which does not exist yet. */
  readonly futureTeam?: string | undefined;
};

/** Returns the actor of a stack's pushes, also for the dry run of a new stack. */
export function actorOf(view: CatalogView, stack: Connection): Actor {
  const { futureTeam: team } = stack;
  return team ? teamPushActor(team) : pushActor(view, stack);
}

/** @throws ShoalError not-found */
export function connectedStack(view: CatalogView, stack: string): GitStackRecord {
  const gitStack = view.get(gitStackRecords.key(stack));
  if (gitStack === undefined) throw new ShoalError('not-found', msg('pushes.not-connected', { stack }));
  return gitStack;
}

/** Returns a stack's repository with its decrypted login. */
export async function repositoryOf(deps: GitStacksDeps, gitStack: Connection, signal: AbortSignal): Promise<GitRemote> {
  const { stack, pin, settings, futureTeam: team } = gitStack;
  const remote = await remoteOf(deps, pin?.parent ?? stack, settings, signal);
  return team ? { ...remote, team, allowList: allowListOf(deps.records, 'team', team) } : remote;
}

/** Looks up the commit that a stack should run. @throws ShoalError not-found, or the error of git */
export async function findHead(deps: GitStacksDeps, gitStack: Connection, signal: AbortSignal): Promise<GitHead> {
  const { pin, settings } = gitStack;
  const { ref, commit } =
    pin ?? (await resolveRef(deps, await repositoryOf(deps, gitStack, signal), settings, undefined, signal));
  return { ref, commit };
}
