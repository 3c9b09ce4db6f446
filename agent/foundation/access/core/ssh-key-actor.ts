import type { Actor } from '../../catalog/core/permission.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { sshKeyRecords } from '../records.ts';
import { suspendedActor } from './suspension.ts';
import { findMeshRobot, isExpired } from './token-actor.ts';
import { findUser, userActor } from './users.ts';

const REVISION_PREFIX = 'ssh-key:';

/** Returns the id of the SSH key that authenticated an actor. */
export const sshKeyIdOf = ({ revision }: Pick<Actor, 'revision'>): string | undefined =>
  revision?.startsWith(REVISION_PREFIX) ? revision.slice(REVISION_PREFIX.length) : undefined;

/** Finds a user or a robot with a mesh role. `uid` distinguishes it from earlier ones of the same name. */
export function findKeyOwner(view: CatalogView, name: string): { uid: string; actor: Actor } | undefined {
  const user = findUser(view, name);
  if (user !== undefined) return { uid: user.id, actor: userActor(view, user) };
  const robot = findMeshRobot(view, name);
  return robot?.meshRole && { uid: robot.id, actor: { id: name, role: robot.meshRole } };
}

/** Returns the owner of an SSH key, or undefined if the key or its owner no longer exists. */
export function ownerOfKey(view: CatalogView, id: string): Actor | undefined {
  const key = view.get(sshKeyRecords.key(id));
  const owner = key && findKeyOwner(view, key.owner);
  return owner?.uid === key?.ownerUid ? owner?.actor : undefined;
}

/** Returns what an SSH key may do now, or undefined if it has no owner, or if that is a robot which has expired. */
export function sshKeyActor(view: CatalogView, id: string, nowMs: number): Actor | undefined {
  const owner = ownerOfKey(view, id);
  if (owner === undefined) return undefined;
  const user = findUser(view, owner.id);
  if (user === undefined && isExpired(findMeshRobot(view, owner.id) ?? {}, nowMs)) return undefined;
  const suspended = user && suspendedActor(view, user, nowMs);
  return { ...(suspended ?? owner), isDelegated: true, revision: `${REVISION_PREFIX}${id}` };
}
