import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { User } from '../../../../protocol/schemas/foundation/user.ts';
import { findMeshRobot, idOfHash } from '../../access/core/token-actor.ts';
import { findUser, listUsers } from '../../access/core/users.ts';
import {
  accessTokenRecords,
  lastSignInRecords,
  membershipRecords,
  sshKeyRecords,
  teamRecords,
  userRecords,
  userRemovalRecords,
} from '../../access/records.ts';
import { deleteWhere } from '../../catalog/core/values-under.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../catalog/core/verdict.ts';
import { invitedUserRecords, passwordRecords, sessionOriginRecords } from '../records.ts';
import { deleteFactor } from './second-factors.ts';

/** The actor ids that the agents use for their own changes. Each host also has a robot `root-HOST`. */
const reservedNames = ['root', 'shoal', 'system', 'anonymous', 'autoscaler', 'registry', 'schedule'];

/** Checks a name against users and robots with a mesh role. Both use their name as their actor id, so they share one namespace. */
export const isNameTaken = (view: CatalogView, name: string): boolean =>
  reservedNames.includes(name) ||
  name.startsWith('root-') ||
  (findUser(view, name) ?? findMeshRobot(view, name)) !== undefined;

/** Builds a user, and the writes that store it without any membership. `nonce` is a random value from which its id is derived. */
export function newUser(
  fields: Omit<User, 'id' | 'createdAt'>,
  nonce: string,
  view: CatalogView,
  context: DecideContext,
): Refused | { readonly ok: true; readonly user: User; readonly writes: readonly Write[] } {
  const { name } = fields;
  if (isNameTaken(view, name)) return refuse('already-exists', msg('users.name-taken', { name }));
  if (listUsers(view).length >= limits.users)
    return refuse('conflict', msg('users.too-many-users', { max: limits.users }));
  const user = { ...fields, id: idOfHash(context.hash(nonce)), createdAt: timestamp(context) };
  // A team may have been transferred to an earlier user of this name while that user was being removed.
  const disowned = teamsOwnedBy(view, name).map(({ key, value: { owner: _removed, ...value } }) => ({ key, value }));
  const memberships = deleteWhere(view, membershipRecords.prefix(name), () => true);
  return { ok: true, user, writes: [{ key: userRecords.key(name), value: user }, ...memberships, ...disowned] };
}

/** Changes a user's mesh-wide role. */
export function updateUser({ user: name, role }: CommandOf<'user.update'>, view: CatalogView): Verdict {
  const user = findUser(view, name);
  if (user === undefined) return refuse('not-found', msg('users.not-found', { name }));
  if (role !== 'admin' && isLastAdmin(view, user)) return refuse('conflict', msg('users.last-admin', { name }));
  const value = { ...user, role };
  // Across a partition, this must not replace a new user of the same name, and a demotion wins against a promotion.
  return accept(value, { key: userRecords.key(name), value, isFollowUp: true, isDecisive: role !== 'admin' });
}

/** Removes a user with their password, memberships and tokens. */
export function deleteUser(
  { user: name }: CommandOf<'user.delete'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const user = findUser(view, name);
  if (user === undefined) return refuse('not-found', msg('users.not-found', { name }));
  if (isLastAdmin(view, user)) return refuse('conflict', msg('users.last-admin', { name }));
  const [owned] = teamsOwnedBy(view, name);
  if (owned !== undefined) return refuse('conflict', msg('users.owns-team', { name, team: owned.value.name }));
  return accept(
    {},
    { key: userRecords.key(name), value: undefined },
    { key: userRemovalRecords.key(user.id), value: { removedAt: timestamp(context) } },
    { key: passwordRecords.key(user.id), value: undefined },
    { key: invitedUserRecords.key(user.id), value: undefined },
    ...deleteWhere(view, membershipRecords.prefix(name), () => true),
    ...deleteWhere(view, accessTokenRecords.prefix(), ({ userId }) => userId === user.id),
    ...deleteWhere(view, sshKeyRecords.prefix(), ({ ownerUid }) => ownerUid === user.id),
    ...deleteWhere(view, sessionOriginRecords.prefix(user.id), () => true),
    ...deleteFactor(view, user.id),
    { key: lastSignInRecords.key(user.id), value: undefined },
  );
}

const teamsOwnedBy = (view: CatalogView, name: string) =>
  view.listReadable(teamRecords.prefix()).filter(({ value }) => value.owner === name);

const isLastAdmin = (view: CatalogView, user: User): boolean =>
  user.role === 'admin' && !listUsers(view).some(({ id, role }) => role === 'admin' && id !== user.id);
