import type { User } from '../../../../protocol/schemas/foundation/user.ts';
import type { Membership, RoleInTeam } from '../../../../protocol/schemas/tenancy/team.ts';
import type { Actor } from '../../catalog/core/permission.ts';
import { mapReadable } from '../../catalog/core/reading.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { membershipRecords, userRecords, userRemovalRecords } from '../records.ts';

/** Returns the user with this name, unless that user was removed. */
export function findUser(view: CatalogView, name: string): User | undefined {
  const user = view.get(userRecords.key(name));
  return user !== undefined && view.get(userRemovalRecords.key(user.id)) === undefined ? user : undefined;
}

/** Returns all users, sorted by name. */
export const listUsers = (view: CatalogView): readonly User[] =>
  mapReadable(view.listReadable(userRecords.prefix()), ({ value }) => findUser(view, value.name) ?? []);

/** Checks that a membership was not given to an earlier user of the same name. */
export const isCurrentMembership = (view: CatalogView, { user, userId }: Membership): boolean =>
  userId === undefined || findUser(view, user)?.id === userId;

/** Returns a user's teams, with the role in each. */
export const teamsOf = (view: CatalogView, user: string): readonly RoleInTeam[] =>
  view
    .listReadable(membershipRecords.prefix(user))
    .filter(({ value }) => isCurrentMembership(view, value))
    .map(({ value: { team, role } }) => ({ team, role }));

/** Returns a user's full permissions. */
export const userActor = (view: CatalogView, { name, role }: User): Actor => ({
  id: name,
  role,
  teams: teamsOf(view, name),
});
