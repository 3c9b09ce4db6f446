import { privateSelector } from '../../../../protocol/foundation/private-cluster.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { OwnedKind } from '../../../../protocol/schemas/tenancy/team.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { workerRoleOf } from '../../../foundation/hosts/core/worker-rules.ts';
import { clusterRecords } from '../../../foundation/hosts/records.ts';
import { allLiveRoutes } from '../../../traffic/ingress/core/live-routes.ts';
import { listNetworks } from '../../../traffic/network/core/networks.ts';
import { appRecords, stackRecords } from '../../../workloads/apps/records.ts';
import { privateHosts } from './list-teams.ts';
import { domainOf, releaseWrites } from './names.ts';
import { refuseStrandedVolumes } from './private-clusters.ts';
import { mayPush, pushTargetsOf } from './stack-uses.ts';
import { accept, NAMED_MAX } from './teams.ts';
import { changeWrite, refuseOwnerChange, transferStack } from './transfer-stack.ts';

const stackOf = (app: string): string => app.slice(0, app.indexOf('/'));

/** Gives a name to a team. */
export function setOwner(command: CommandOf<'owner.set'>, view: CatalogView, context: DecideContext): Verdict {
  const { type: kind, name, team, force } = command;
  const { actor } = context;
  const from = command.from ?? undefined;
  if (kind === 'stack') return transferStack(view, { stack: name, from, team, force }, context);
  const primaryKey = ownerRecords.key(kind, name);
  const before = view.get(primaryKey);
  // It may have come with its stack, and must stay with that.
  const isDone = before?.stack !== undefined && ownerOf(view, kind, name) === team;
  const refused = refuseOwnerChange(view, { kind, name, from: isDone ? team : from, team }, actor);
  if (refused !== undefined) return refused;
  if (isDone) return { ok: true, writes: [], body: { ...before, team }, primaryKey };

  const cluster = kind === 'cluster' ? view.get(clusterRecords.key(name)) : undefined;
  const writes: [Write, ...Write[]] = [
    changeWrite(view, { kind, name, team }, context),
    ...(cluster ? [{ key: clusterRecords.key(name), value: { ...cluster, selector: privateSelector(name) } }] : []),
  ];
  const after = overlay(view, writes);
  const hasOwnHosts =
    kind === 'cluster' &&
    before !== undefined &&
    from !== team &&
    privateHosts(view).some((host) => host.cluster === name && workerRoleOf(view, host.hostId as HostId)?.team);
  return (
    (hasOwnHosts ? refuseWithHosts(view, name) : undefined) ??
    refuseShared(after, kind, name) ??
    refuseBuiltInto(view, after, kind, name) ??
    (kind === 'cluster' ? refuseStrandedVolumes(view, after) : undefined) ??
    accept(...writes)
  );
}

/** Returns a name to the mesh admins. */
export function deleteOwner(
  { type: kind, name, force }: CommandOf<'owner.delete'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const from = ownerOf(view, kind, name);
  const primaryKey = ownerRecords.key(kind, name);
  if (view.get(primaryKey) === undefined) return refuse('not-found', msg('teams.no-owner', { kind, name }));
  if (kind === 'stack') return transferStack(view, { stack: name, from, team: undefined, force }, context);
  const writes = releaseWrites(view, { kind, name }, context.nowMs);
  const refused =
    kind === 'cluster' ? refuseWithHosts(view, name) : refuseBuiltInto(view, overlay(view, writes), kind, name);
  return refused ?? { ok: true, writes, body: {}, primaryKey };
}

/** Refuses to delete a private cluster, or to make it public, while it has hosts. */
export function refuseWithHosts(view: CatalogView, cluster: string): Refused | undefined {
  const host = privateHosts(view).find((each) => each.cluster === cluster && each.isApproved)?.hostName;
  return host === undefined ? undefined : refuse('conflict', msg('teams.cluster-has-hosts', { cluster, host }));
}

/** Refuses a transfer that would leave one team's app in another team's cluster, network or domain. */
function refuseShared(after: CatalogView, kind: OwnedKind, name: string): Refused | undefined {
  const usersOf: Partial<Record<OwnedKind, () => readonly string[]>> = {
    cluster: () =>
      after
        .list(appRecords.prefix())
        .flatMap(({ value: app }) =>
          app.deployments.some(({ cluster }) => cluster === name) ? `${app.stack}/${app.name}` : [],
        ),
    network: () => listNetworks(after).find((network) => network.name === name)?.apps ?? [],
    domain: () =>
      allLiveRoutes(after).flatMap(({ stack, app, host }) =>
        host !== undefined && ownerOf(after, 'stack', stack) !== undefined && domainOf(after, host)?.name === name
          ? `${stack}/${app}`
          : [],
      ),
  };
  const uses = (usersOf[kind]?.() ?? []).filter(
    (app) => ownerOf(after, 'stack', stackOf(app)) !== ownerOf(after, kind, name),
  );
  return uses.length === 0
    ? undefined
    : refuse('conflict', msg('teams.still-shared', { uses: uses.slice(0, NAMED_MAX) }));
}

/** Refuses to take a namespace from a stack whose builds push to it. */
function refuseBuiltInto(view: CatalogView, after: CatalogView, kind: OwnedKind, name: string): Refused | undefined {
  const stack = (kind === 'namespace' ? view.list(stackRecords.prefix()) : [])
    .map(({ value }) => value.name)
    .find(
      (each) => pushTargetsOf(view, each).includes(name) && mayPush(view, each, name) && !mayPush(after, each, name),
    );
  return stack === undefined ? undefined : refuse('conflict', msg('transfers.namespace-of-stack', { name, stack }));
}
