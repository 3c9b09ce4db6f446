import { may, ownerOf } from '../../../foundation/access/core/access.ts';
import { teamPushActor } from '../../../foundation/access/core/push-actors.ts';
import { tokenActor } from '../../../foundation/access/core/token-actor.ts';
import { findUser, userActor } from '../../../foundation/access/core/users.ts';
import { accessTokenRecords } from '../../../foundation/access/records.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { StackRun } from './operation-types.ts';

/** Drills act for the team of their stack. No user or robot can have this name. */
export const DRILL_ACTOR_ID = 'shoal:drill';
/** So do image updates. */
export const UPDATE_ACTOR_ID = 'shoal:update';

/** Makes an actor acquire a stack's new networks for the team that owns it. */
export function actingFor(view: CatalogView, stack: string, actor: Actor): Actor {
  const chosenTeam = ownerOf(view, 'stack', stack);
  return chosenTeam === undefined ? actor : { ...actor, chosenTeam };
}

/**
 * Returns the actor of an operation's next command. Unless a mesh admin started it, that is a developer of the stack's team, for
 * as long as its user or robot still may deploy there. Signing out does not stop an operation.
 */
export function operationActor(view: CatalogView, { stack, actor: id, actorRole }: StackRun, nowMs: number): Actor {
  if (actorRole === 'admin') return actingFor(view, stack, { id, role: 'admin' });
  const team = ownerOf(view, 'stack', stack);
  if (team !== undefined && id === teamPushActor(team).id) return teamPushActor(team);
  if (team !== undefined && (id === DRILL_ACTOR_ID || id === UPDATE_ACTOR_ID))
    return { id, role: 'member', teams: [{ team, role: 'developer' }] };
  const user = findUser(view, id);
  const current = user
    ? userActor(view, user)
    : view
        .listReadable(accessTokenRecords.prefix())
        .flatMap(({ value }) =>
          value.type === 'robot' && value.team === team ? (tokenActor(view, value, nowMs) ?? []) : [],
        )
        .find((robot) => robot.id === id);
  const isAllowed =
    team !== undefined && current !== undefined && may(current, 'stack.deploy', { type: 'stack', stack }, view).ok;
  return { id, role: 'member', teams: isAllowed ? [{ team, role: 'developer' }] : [] };
}
