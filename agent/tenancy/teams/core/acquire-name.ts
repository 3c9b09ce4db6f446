import type { AccessAction } from '../../../../protocol/actions.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Ownership } from '../../../../protocol/schemas/tenancy/team.ts';
import { teamLimits } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import type { AcquirableKind } from '../../../../protocol/team-values.ts';
import { may } from '../../../foundation/access/core/access.ts';
import { roleAllows } from '../../../foundation/access/core/roles.ts';
import { ownerRecords, teamRecords } from '../../../foundation/access/records.ts';
import type { Actor, Resource } from '../../../foundation/catalog/core/permission.ts';
import { historyOf } from '../../../foundation/catalog/core/record-kind.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { usedNameRecords } from '../records.ts';
import { hasUnrecordedHistory, isFree, isInUse, ownedBy, ownerWrite, releaseWrites } from './names.ts';
import { accept, noSuchTeam } from './teams.ts';

/** At a team's limit, a new name replaces an unused one that is at least this old. */
const UNUSED_NAME_MS = 86_400_000;

/** The action that a role must allow in order to acquire a name. */
const creatingActions = {
  stack: 'stack.put',
  namespace: 'image.push',
  cluster: 'cluster.put',
  network: 'network.create',
} as const;

/** The actions that create a name, and those that a deploy or its dry run performs before the stack exists. */
const acquiringActions = new Set<AccessAction>([
  'stack.put',
  'cluster.put',
  'network.create',
  'app.deploy',
  'app.put',
  'stack.deploy',
  'volume.create',
  'database.create',
  'snapshot.add',
  'git-stack.put',
  'secret.set',
  'database.link',
  'route.put',
  'build-definition.put',
  'build.upload',
]);

export interface NamedThing {
  readonly kind: AcquirableKind;
  readonly name: string;
}

/** Returns the stack, cluster or network that a resource is, or is in. */
export function namedBy(resource: Resource): NamedThing | undefined {
  const kind = resource.type === 'app' ? 'stack' : resource.type;
  if (kind !== 'stack' && kind !== 'cluster' && kind !== 'network') return undefined;
  const name = (resource as Partial<Record<typeof kind, string>>)[kind];
  return name === undefined ? undefined : { kind, name };
}

/** Returns the name that an action acquires if it is free. */
export const acquiredBy = (action: AccessAction, resource: Resource): NamedThing | undefined =>
  acquiringActions.has(action) ? namedBy(resource) : undefined;

/** Returns the teams for which an actor could acquire a name. A mesh admin acquires names only for a team that it has chosen. */
export function candidateTeamsOf({ role, scope, teams = [], chosenTeam }: Actor, kind: AcquirableKind): string[] {
  if (scope === 'registry' && kind !== 'namespace') return [];
  if (role === 'admin') return chosenTeam === undefined ? [] : [chosenTeam];
  return teams.flatMap((each) =>
    roleAllows(each.role, creatingActions[kind]) && (chosenTeam ?? each.team) === each.team ? each.team : [],
  );
}

/** Gives a free name to a team. Acquiring a name that the team already owns changes nothing. */
export function acquireName(
  { type: kind, name, team }: CommandOf<'owner.claim'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  if (view.get(teamRecords.key(team)) === undefined) return noSuchTeam(team);
  const access = may(context.actor, creatingActions[kind], { type: 'team', team }, view);
  if (!access.ok) return refuse(access.code, access.reason);
  const primaryKey = ownerRecords.key(kind, name);
  const before = view.get(primaryKey);
  if (before?.team === team) return { ok: true, writes: [], body: before, primaryKey };
  if (!isFree(view, kind, name, team) || (kind === 'stack' && hasUnrecordedHistory(view, name)))
    return refuse('conflict', msg('teams.name-taken', { kind, name }));
  const createdAt = timestamp(context);
  const write = ownerWrite({ kind, name, team, createdAt, claimedAt: createdAt });
  const owned = ownedBy(view, team).filter((each) => each.kind === kind);
  const max = teamLimits.claims[kind];
  if (owned.length < max) return accept(write);
  const unused = owned.find(
    (each) =>
      each.name !== team &&
      each.claimedAt !== undefined &&
      Date.parse(each.claimedAt) + UNUSED_NAME_MS <= context.nowMs &&
      !isInUse(view, kind, each.name),
  );
  if (unused === undefined) return refuse('quota-exceeded', msg('teams.too-many-names', { team, max }));
  return accept(write, ...releaseWrites(view, unused, context.nowMs, team));
}

/** Returns the write that gives a name back to its first owner, if both sides of a partition took it. */
export function settleOwnership(view: CatalogView, { kind, name, team, claimedAt }: Ownership): Write[] {
  if (claimedAt === undefined) return [];
  const key = ownerRecords.key(kind, name);
  const usedKey = usedNameRecords.key(kind, name);
  const uses = [view.get(usedKey) ?? [], view.list(historyOf(usedKey)).map(({ value }) => value)].flat();
  const [first] = [
    ...view.list(historyOf(key)).map(({ value }) => ({ at: value.claimedAt ?? value.createdAt, value })),
    ...uses.filter((use) => use.team === undefined).map(({ usedAt }) => ({ at: usedAt, value: undefined })),
  ].sort((a, b) => compareText(a.at, b.at));
  return first === undefined || first.at >= claimedAt || first.value?.team === team
    ? []
    : [{ key, value: first.value }];
}
