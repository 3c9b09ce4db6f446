import Type from 'typebox';
import { operationName } from '../../../../protocol/foundation/operation-messages.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import type { OperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { StackInput } from '../../../../protocol/schemas/stacks/stack-operation.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import { may, ownerOf } from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import { deletedStackAt } from '../../../foundation/catalog/core/deleted-stacks.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { runningOperationsOf, stackOf } from '../../../foundation/operations/core/locks.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';
import { buildRecords } from '../../../stacks/builds/records.ts';
import { copyRecords } from '../../../storage/volumes/records.ts';
import { acquireName } from '../../../tenancy/teams/core/acquire-name.ts';
import { deletedStackWrite, isInUse, isReservedName, usedNameWrite } from '../../../tenancy/teams/core/names.ts';
import { needsOfRoute } from '../../../tenancy/teams/core/route-needs.ts';
import { usedNameRecords } from '../../../tenancy/teams/records.ts';
import { readRouteTable, renameSubdomains } from '../../../traffic/ingress/core/route-table.ts';
import { routeRecords } from '../../../traffic/ingress/records.ts';
import { linkRecords } from '../../../traffic/network/records.ts';
import { forkOf, nameLockOf, readStack, refuseLockedName } from '../../../workloads/apps/core/stacks.ts';
import { isStackStopped, newStop, withStop } from '../../../workloads/apps/core/stopped-stacks.ts';
import { appRecords, stackRecords } from '../../../workloads/apps/records.ts';
import { liveSecrets } from '../../../workloads/secrets/core/usage.ts';
import { clientsOf, deployedSpecsOf } from '../../links/core/clients.ts';

/** Unlike the `stack` of the operation, `from` and `to` do not change with the rename. */
export const stackRename = operationType(
  'stack-rename',
  Type.Object({ apps: StackInput.properties.apps, from: Name, to: Name }),
);

export const fullNameOf = ({ stack, name }: Pick<App, 'stack' | 'name'>): string => `${stack}/${name}`;

/** Returns a running operation that has the stack's name in its memory or its change set. */
export const busyOperationOf = (view: CatalogView, stack: string): OperationRecord | undefined =>
  runningOperationsOf(view).find((operation) => {
    // A backup copies a stack again if it was renamed meanwhile.
    if (operation.kind === 'stack-rename' || operation.kind === 'backup') return false;
    const other = stackOf(operation) ?? '';
    return other === stack || forkOf(view, other)?.source === stack;
  });

/** Lists the apps of other stacks that are linked to a database of the stack. */
export function linkedAppsOf(view: CatalogView, stack: string): App[] {
  const apps = view
    .list(linkRecords.prefix())
    .flatMap(({ value: link }) => (link.database.stack === stack && link.stack !== stack ? clientsOf(view, link) : []));
  return [...new Map(apps.map((app) => [fullNameOf(app), app])).values()];
}

/** Refuses a name that has records, which the renamed stack would hide, or that belongs to others. */
function refuseName(view: CatalogView, stack: string, name: string): Refused | undefined {
  const team = ownerOf(view, 'stack', stack);
  const holder = ownerOf(view, 'stack', name) ?? view.get(usedNameRecords.key('stack', name))?.team ?? team;
  const isTaken =
    holder !== team ||
    (isReservedName('stack', name) && name !== stackIdOf(view, stack)) ||
    isInUse(view, 'stack', name) ||
    view.list(copyRecords.prefix(name)).length + liveSecrets(view, name).length > 0;
  if (isTaken) return refuse('conflict', msg('renames.name-taken', { name }));
  const table = readRouteTable(view);
  const scope = { view, stack, team };
  return renameSubdomains(table, stack, name)
    .flatMap(([, route]) => needsOfRoute(scope, { ...route, default: false }, table))
    .find(({ denial }) => denial)?.denial;
}

/** A version never changes, so such a rule would lead to no app, or to that of a later stack. Other teams cannot have one. */
function refuseAffinity(view: CatalogView, stack: string, actor: Actor): Refused | undefined {
  const apps = view
    .list(appRecords.prefix())
    .map(({ value }) => value)
    .filter((app) => [undefined, ownerOf(view, 'stack', stack)].includes(ownerOf(view, 'stack', app.stack)))
    .filter((app) =>
      deployedSpecsOf(view, app).some(({ affinity }) => affinity?.some((rule) => rule.app.startsWith(`${stack}/`))),
    );
  if (apps.length === 0) return undefined;
  return apps.every((app) => may(actor, 'read', { type: 'stack', stack: app.stack }, view).ok)
    ? refuse('conflict', msg('renames.affinity', { stack, apps: apps.map(fullNameOf) }))
    : refuse('conflict', msg('renames.hidden-affinity', { stack }));
}

function refuseBusy(view: CatalogView, stack: string): Refused | undefined {
  const busy = busyOperationOf(view, stack);
  if (busy) return refuse('in-progress', msg('renames.busy', { id: busy.id, title: operationName(busy) }));
  const isBuilding = view.list(buildRecords.prefix(stack)).some(({ value }) => value.finishedAt === undefined);
  return isBuilding ? refuse('in-progress', msg('renames.building', { stack })) : undefined;
}

/** Starts a rename, which locks both names, and refuses other changes to the stack from now on. */
export function startRename(
  { stack, name }: CommandOf<'stack.rename'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const record = readStack(view, stack);
  if (record === undefined) return refuse('not-found', msg('stacks.not-found', { stack }));
  if (record.preview ?? record.fork) return refuse('conflict', msg('renames.is-copy', { stack }));
  const refused =
    refuseName(view, stack, name) ??
    refuseLockedName(view, name) ??
    refuseBusy(view, stack) ??
    refuseAffinity(view, stack, context.actor);
  if (refused !== undefined) return refused;
  // The operation acquires the name, because another steward decides that.
  const team = ownerOf(view, 'stack', stack);
  const claim = team && acquireName({ kind: 'owner.claim', type: 'stack', name, team }, view, context);
  if (claim && !claim.ok) return claim;
  const fields = {
    title: msg('operation-kinds.stack-rename', { stack, name }),
    stack,
    subject: { type: 'stack' as const },
    locks: ['stack', nameLockOf(stack), nameLockOf(name)],
    restartedApps: linkedAppsOf(view, stack)
      .filter((app) => !isJob(app) && !isStackStopped(view, app.stack))
      .map((app) => ({ stack: app.stack, name: app.name })),
    input: { apps: [], from: stack, to: name },
  };
  const started = stackRename.start(fields, view, context);
  if (!started.ok) return started;
  const value = withStop(record, newStop(view, stack, 'rename', started.operation.id), context.nowMs);
  return { ...started, writes: [...started.writes, { key: stackRecords.key(stack), value }] };
}

/** Returns the one batch that renames a stopped stack. The old name no longer counts against its team, but stays closed to others. */
export function renameWrites(view: CatalogView, stack: string, name: string, nowMs: number): Write[] | Refused {
  const record = readStack(view, stack);
  const team = ownerOf(view, 'stack', stack);
  if (record?.stop?.reason !== 'rename' || ownerOf(view, 'stack', name) !== team)
    return refuse('conflict', msg('stacks.changed', { stack }));
  const routes = renameSubdomains(readRouteTable(view), stack, name);
  const { atMs = 0, formerNames = [] } = record.lastRename ?? {};
  const lastRename = {
    name,
    atMs: Math.max(Math.floor(nowMs), atMs + 1),
    formerNames: [...formerNames, stack].slice(-8),
  };
  const renamed = { ...record, name, lastRename };
  const after = overlay(view, [
    { key: stackRecords.key(stack), value: undefined },
    { key: stackRecords.key(name), value: renamed },
  ]);
  return (
    refuseName(view, stack, name) ?? [
      { key: stackRecords.key(stack), value: renamed },
      // An event that still has the old name is stored under that name's next ID, so another team must not get that ID.
      ...(deletedStackAt(view, stackIdOf(after, stack)) ? [] : [deletedStackWrite(after, stack, nowMs)]),
      ...routes.map(([, value]) => ({ key: routeRecords.key(stack, value.app, value.id), value })),
      ...(team === undefined ? [] : [{ key: ownerRecords.key('stack', stack), value: undefined }]),
      usedNameWrite('stack', stack, team, nowMs),
      usedNameWrite('stack', name, team, nowMs),
    ]
  );
}
