import type { OwnerRecord, TeamRecord } from '../../../../protocol/schemas/tenancy/team.ts';
import type { DeletedStack, UsedName } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { hashHex } from '../../lib/core/hash.ts';
import { compareText } from '../../lib/core/order.ts';
import { ifReadable, unreadableUnder } from './reading.ts';
import type { KeyPrefix, RecordKey } from './record-kind.ts';
import type { CatalogView } from './verdict.ts';

/*
 * The events, operations and backups of a deleted stack are kept under its ID. Whoever has the name of that ID can read them, and
 * the next stack of that name gets the ID. So a deleted stack keeps its last name only while no other stack and no other team has it.
 * Meanwhile it is called NAME-HASH, which no other team owns.
 *
 * For example, team red deletes `shop`, and a mesh admin gives that name to team blue. Blue's `shop` gets the ID `shop.2`, and red's
 * backups are those of `shop-1f0c33ab`. The names are computed and never stored, so they follow every change of an owner.
 */

/* The `access` and `teams` modules declare these kinds. */
export const DELETED_STACK_PREFIX = 'usednames/stack-id/' as KeyPrefix<DeletedStack>;
const USED_NAME_PREFIX = 'usednames/stack/';
const OWNER_PREFIX = 'owners/stack/';
const TEAM_PREFIX = 'teams/';

/** Checks whether a change of a key can change the name of a deleted stack. */
export const affectsDeletedStacks = (key: string): boolean =>
  [DELETED_STACK_PREFIX, USED_NAME_PREFIX, OWNER_PREFIX, TEAM_PREFIX].some((prefix) => key.startsWith(prefix));

/** Returns the last deleted stack with an ID, even if a later stack has that ID now. */
export const deletedStackAt = (view: Pick<CatalogView, 'get'>, id: string) =>
  view.get(`${DELETED_STACK_PREFIX}${id}` as RecordKey<DeletedStack>);

/** Checks whether a deleted stack belonged to this very team, or without a team to the mesh admins. */
export const wasOwnedBy = (deleted: DeletedStack, team: TeamRecord | undefined): boolean =>
  deleted.team === team?.name && deleted.teamCreatedAt === team?.createdAt;

const withHash = (id: string, wanted: string, taken: string): string =>
  `${wanted.slice(0, 54)}-${hashHex(`${id} ${taken}`).slice(0, 8)}`;

/** Returns the name that a stack wants, or `NAME-HASH` if that is taken. */
export function firstFreeName(id: string, wanted: string, isTaken: (name: string) => boolean): string {
  let name = wanted;
  while (isTaken(name)) name = withHash(id, wanted, name);
  return name;
}

/** Returns the team that owns the name of a stack, or for which it is kept. */
function holderOf(view: Pick<CatalogView, 'get'>, name: string): TeamRecord | undefined {
  const team =
    view.get(`${OWNER_PREFIX}${name}` as RecordKey<OwnerRecord>)?.team ??
    view.get(`${USED_NAME_PREFIX}${name}` as RecordKey<UsedName>)?.team;
  return team === undefined ? undefined : view.get(`${TEAM_PREFIX}${team}` as RecordKey<TeamRecord>);
}

/** Adds the names of the deleted stacks to those of the existing ones, by ID. Of two with one name, the later one keeps it. */
export function withDeletedStacks(
  existing: ReadonlyMap<string, string>,
  view: CatalogView,
): ReadonlyMap<string, string> {
  const nameById = new Map(existing);
  const taken = new Set(existing.values());
  const latestFirst = view
    .listReadable(DELETED_STACK_PREFIX)
    .map(({ value }) => value)
    .filter(({ name: id }) => !existing.has(id))
    .sort((a, b) => compareText(b.usedAt, a.usedAt));
  for (const deleted of latestFirst) {
    const isHeldByOther = (name: string) => {
      const holder = holderOf(view, name);
      return holder !== undefined && !wasOwnedBy(deleted, holder);
    };
    const isTaken = (name: string) => taken.has(name) || ifReadable(() => isHeldByOther(name), true);
    const name = firstFreeName(deleted.name, deleted.lastName, isTaken);
    nameById.set(deleted.name, name);
    taken.add(name);
  }
  // Without its record, a deleted stack may have been any team's.
  for (const key of unreadableUnder(view, DELETED_STACK_PREFIX)) {
    const id = key.slice(DELETED_STACK_PREFIX.length);
    if (!nameById.has(id)) nameById.set(id, withHash(id, id.replace('.', '-'), id));
  }
  return nameById;
}
