import type { AccessAction } from '../../../../protocol/foundation/actions.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { OwnerRecord } from '../../../../protocol/schemas/tenancy/team.ts';
import { teamLimits } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import type { AcquirableKind } from '../../../../protocol/tenancy/team-values.ts';
import { may, ownerOf, teamOfRecord } from '../../../foundation/access/core/access.ts';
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
import { definitionRecords } from '../../../stacks/builds/records.ts';
import { gitStackRecords } from '../../../stacks/deploys/git-records.ts';
import { usedNameRecords } from '../records.ts';
import {
  hasUnrecordedHistory,
  isFree,
  isInUse,
  namesOfStack,
  ownedBy,
  ownerWrite,
  releaseWrites,
  stackNamedBy,
} from './names.ts';
import { noSuchTeam } from './teams.ts';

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
  'seed.add',
  'backup.add',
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

/**
 * Gives a free name to a team. Acquiring a name that the team already owns changes nothing.
 *
 * @param stack gets the name, if it is one of the team
 */
export function acquireName(
  { type: kind, name, team }: CommandOf<'owner.claim'>,
  view: CatalogView,
  context: DecideContext,
  stack = stackNamedBy(view, kind, name),
): Verdict {
  if (view.get(teamRecords.key(team)) === undefined) return noSuchTeam(team);
  const access = may(context.actor, creatingActions[kind], { type: 'team', team }, view);
  if (!access.ok) return refuse(access.code, access.reason);
  const primaryKey = ownerRecords.key(kind, name);
  const before = view.get(primaryKey);
  if (teamOfRecord(view, before) === team) return { ok: true, writes: [], body: { ...before, team }, primaryKey };
  if (!isFree(view, kind, name, team) || (kind === 'stack' && hasUnrecordedHistory(view, name)))
    return refuse('conflict', msg('teams.name-taken', { kind, name }));
  const createdAt = timestamp(context);
  const holder = stack !== undefined && ownerOf(view, 'stack', stack) === team ? { stack } : { team };
  const record = { kind, name, ...holder, createdAt, claimedAt: createdAt };
  const claimed = { ok: true, writes: [ownerWrite(record)], body: { ...record, team }, primaryKey } as const;
  const owned = ownedBy(view, team).filter((each) => each.kind === kind);
  const max = teamLimits.claims[kind];
  if (owned.length < max) return claimed;
  const unused = owned.find(
    (each) =>
      each.name !== team &&
      each.claimedAt !== undefined &&
      Date.parse(each.claimedAt) + UNUSED_NAME_MS <= context.nowMs &&
      !isInUse(view, kind, each.name) &&
      (kind !== 'stack' || namesOfStack(view, each.name).length === 0),
  );
  if (unused === undefined) return refuse('quota-exceeded', msg('teams.too-many-names', { team, max }));
  return { ...claimed, writes: [...claimed.writes, ...releaseWrites(view, unused, context.nowMs, team)] };
}

/** Returns the write that gives a name back to its first owner, if both sides of a partition took it. */
export function settleOwnership(view: CatalogView, record: OwnerRecord): Write[] {
  const { kind, name, claimedAt } = record;
  if (claimedAt === undefined) return [];
  const key = ownerRecords.key(kind, name);
  const usedKey = usedNameRecords.key(kind, name);
  const uses = [view.get(usedKey) ?? [], view.list(historyOf(usedKey)).map(({ value }) => value)].flat();
  const [first] = [
    ...view.list(historyOf(key)).map(({ value }) => ({ at: value.claimedAt ?? value.createdAt, value })),
    ...uses.filter((use) => use.team === undefined).map(({ usedAt }) => ({ at: usedAt, value: undefined })),
  ].sort((a, b) => compareText(a.at, b.at));
  return first === undefined || first.at >= claimedAt || teamOfRecord(view, first.value) === teamOfRecord(view, record)
    ? []
    : [{ key, value: first.value }];
}

/** Returns the writes that disconnect a stack's repositories. The team that has lost the stack's name may have chosen them. */
export const disconnectRepositories = (view: CatalogView, stack: string): Write[] =>
  [gitStackRecords.key(stack), ...view.list(definitionRecords.prefix(stack)).map(({ key }) => key)].flatMap((key) =>
    view.get<unknown>(key) === undefined ? [] : { key, value: undefined },
  );
