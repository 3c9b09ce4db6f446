import { ShoalError } from '../../../../protocol/errors.ts';
import { type AccessAction, accessActions } from '../../../../protocol/foundation/actions.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { parseCachedName } from '../../../../protocol/images/upstream-cache.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type {
  OwnedKind,
  OwnerRecord,
  Ownership,
  TeamRecord,
  TeamRole,
} from '../../../../protocol/schemas/tenancy/team.ts';
import { deletedStackAt, wasOwnedBy } from '../../catalog/core/deleted-stacks.ts';
import type { Actor, Resource } from '../../catalog/core/permission.ts';
import { ifReadable, mapReadable } from '../../catalog/core/reading.ts';
import { stackAt } from '../../catalog/core/stack-id.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { memberRecords, ownerRecords, teamRecords } from '../records.ts';
import { TEAMLESS_PUSH } from './push-actors.ts';
import { isIssuingAction, isRegistryAction, restrictionAllows, roleAllows, roleNeededFor } from './roles.ts';
import { refuseSuspended } from './suspension.ts';

/** The result of an access check. What the actor may not even see is `not-found`, whether or not it exists. */
export type AccessVerdict =
  | { readonly ok: true }
  | { readonly ok: false; readonly code: 'unauthenticated' | 'forbidden' | 'not-found'; readonly reason: Message };

type Records = Pick<CatalogView, 'get' | 'stackIdOf'>;

const allowed: AccessVerdict = { ok: true };
const forbidden = (reason: Message): AccessVerdict => ({ ok: false, code: 'forbidden', reason });

/** Decides whether an actor may perform an action. All access checks go through this function. An unreadable record denies. */
export const may = (actor: Actor, action: AccessAction, resource: Resource, records: Records): AccessVerdict =>
  ifReadable(() => decide(actor, action, resource, records), undefined) ?? forbidden(msg('access.record-unreadable'));

function decide(actor: Actor, action: AccessAction, resource: Resource, records: Records): AccessVerdict {
  const withheld = refuseSuspended(actor, action) ?? refuseRestricted(actor, action, resource, records);
  if (withheld !== undefined) return withheld;
  if (actor.scope === 'registry' && !isRegistryAction(action)) return forbidden(msg('access.registry-only'));
  if (actor.isDelegated && isIssuingAction(action)) return forbidden(msg('users.session-required'));
  // Anyone who can push to the repository of a mesh admin's stack must not get at the images of teams.
  if (
    actor.id === TEAMLESS_PUSH &&
    resource.type === 'namespace' &&
    ownerOf(records, 'namespace', resource.namespace ?? '')
  )
    return decideByTeams(actor, action, resource, records);
  if (actor.role === 'admin' || resource.type === 'self') return allowed;
  if (actor.role === 'guest') {
    if (roleAllows('guest', action)) return allowed;
    const verdict = decideByTeams(actor, action, resource, records);
    return verdict.ok ? verdict : forbidden(msg('access.admin-required', { action, actor: actor.id }));
  }
  return decideByTeams(actor, action, resource, records);
}

/** Returns why a restricted actor may not perform an action. That of a mesh admin changes a team's stacks only if it acts for that team. */
export function refuseRestricted(actor: Actor, action: AccessAction, resource: Resource, records: Records) {
  const { restriction, role, chosenTeam } = actor;
  if (restriction === undefined || restrictionAllows('read', action)) return undefined;
  if (!restrictionAllows(restriction, action)) return forbidden(msg('access.restricted', { what: action }));
  const team = 'stack' in resource ? ownerOf(records, 'stack', resource.stack ?? '') : undefined;
  if (role !== 'admin' || team === undefined || team === chosenTeam) return undefined;
  return roleAllows(roleIn(actor, team) ?? 'guest', action)
    ? undefined
    : forbidden(msg('access.restricted-team', { team }));
}

/** Refuses a request of a restricted actor that sets other fields than the allowed ones. @throws ShoalError forbidden */
export function checkRestrictedFields({ restriction }: Actor, request: object, allowedFields: readonly string[]): void {
  const [what] =
    Object.entries(request).find(([name, value]) => value !== undefined && !allowedFields.includes(name)) ?? [];
  if (restriction && what !== undefined) throw new ShoalError('forbidden', msg('access.restricted', { what }));
}

function decideByTeams(actor: Actor, action: AccessAction, resource: Resource, records: Records): AccessVerdict {
  const adminsOnly = () => forbidden(msg('access.mesh-admin-required', { action }));
  if (resource.type === 'mesh' || resource.type === 'self') return adminsOnly();
  if (resource.type === 'host') {
    if (action === 'read') return allowed;
    const role = roleIn(actor, records.get(memberRecords.key(resource.host as HostId))?.worker?.team);
    return role !== undefined && roleAllows(role, action) ? allowed : adminsOnly();
  }
  const kind = resource.type === 'app' ? 'stack' : resource.type;
  const name = (resource as Partial<Record<typeof kind, string>>)[kind];
  const needed = roleNeededFor(action);
  const roleTooLow = () =>
    needed === undefined ? adminsOnly() : forbidden(msg('access.team-role-required', { action, role: needed }));
  // A collection. Its route filters the items, or its command is checked again with the name.
  if (name === undefined) return action === 'read' || mayInSomeTeam(actor, action) ? allowed : roleTooLow();

  const hidden = (): AccessVerdict => ({
    ok: false,
    code: 'not-found',
    reason: msg('access.not-found', { kind, name }),
  });
  // A container or an operation that exists was replaced by what it belongs to.
  if (kind === 'container' || kind === 'operation') return hidden();
  const team = kind === 'team' ? name : ownerOf(records, kind, name);
  if (team === undefined && kind === 'cluster') return action === 'read' ? allowed : adminsOnly();
  const role = roleIn(actor, team);
  if (role === undefined) return hidden();
  const recordedAt = resource.type === 'stack' ? resource.recordedAt : undefined;
  if (recordedAt && Date.parse(recordedAt) < Date.parse(historyStartOf(records, name) ?? '')) return hidden();
  return roleAllows(role, action) ? allowed : roleTooLow();
}

/** Returns the record of the team that owns a stack. */
export function owningTeamOf(records: Records, stack: string): TeamRecord | undefined {
  const team = ownerOf(records, 'stack', stack);
  return team === undefined ? undefined : records.get(teamRecords.key(team));
}

/**
 * Returns the time before which a stack's ID was that of another owner's stack, if it ever was. A transfer hands over the history of
 * the stack, but not that of earlier ones. For example, team red deletes `shop`, creates it again, and transfers that to team blue.
 */
export function historyStartOf(records: Records, name: string): string | undefined {
  const stack = stackAt(records, name);
  const earlier = deletedStackAt(records, stack?.id ?? records.stackIdOf?.(name) ?? name);
  if (earlier === undefined) return undefined;
  return wasOwnedBy(earlier, owningTeamOf(records, name)) ? earlier.historyStartsAt : stack?.createdAt;
}

/** Returns the team that owns something. A cluster without an owner is public. Anything else then belongs to the mesh admins. */
export function ownerOf(records: Records, kind: OwnedKind, name: string): string | undefined {
  // A cache of upstream images cannot be acquired or transferred.
  if (kind === 'namespace' && upstreamOf(`${name}/`) !== undefined) return parseCachedName(`${name}/`)?.team;
  return teamOfRecord(records, records.get(ownerRecords.key(kind, name)));
}

/** Returns the team of an owner record. The longest path to it is from a network, through a preview, to the preview's parent. */
export function teamOfRecord(records: Records, record: OwnerRecord | undefined): string | undefined {
  const follow = (from: OwnerRecord | undefined) =>
    from?.stack === undefined ? from : records.get(ownerRecords.key('stack', from.stack));
  return follow(follow(record))?.team;
}

/** Lists the things of one kind, or of all, that a team owns. It leaves out those whose owner is unreadable. */
export const listOwners = (view: CatalogView, kind?: OwnedKind): Ownership[] =>
  mapReadable(
    view.listReadable(kind === undefined ? ownerRecords.prefix() : ownerRecords.prefix(kind)),
    ({ value }) => {
      const team = teamOfRecord(view, value);
      return team === undefined ? [] : { ...value, team };
    },
  );

const roleIn = (actor: Actor, team: string | undefined): TeamRole | undefined =>
  actor.teams?.find((each) => each.team === team)?.role;

const mayInSomeTeam = ({ teams = [] }: Actor, action: AccessAction): boolean =>
  teams.some(({ role }) => roleAllows(role, action));

/** Returns the actions that an actor may perform mesh-wide or in at least one team. */
export const actionsOf = (actor: Actor): readonly AccessAction[] =>
  accessActions.filter((action) => may(actor, action, { type: 'stack' }, { get: () => undefined }).ok);
