import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { privateSelector } from '../../../../protocol/private-cluster.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { OwnedKind } from '../../../../protocol/schemas/tenancy/team.ts';
import { teamLimits } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { may, ownerOf } from '../../../foundation/access/core/access.ts';
import { ownerRecords, teamRecords } from '../../../foundation/access/records.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import { meshResource } from '../../../foundation/catalog/core/permission.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { workerRoleOf } from '../../../foundation/hosts/core/worker-rules.ts';
import { clusterRecords } from '../../../foundation/hosts/records.ts';
import { routeRecords } from '../../../traffic/ingress/records.ts';
import { brokenRuleOf, databaseKeyOf, targetOf } from '../../../traffic/network/core/database-links.ts';
import { listNetworks } from '../../../traffic/network/core/networks.ts';
import { linkRecords } from '../../../traffic/network/records.ts';
import { appRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { refuseSpec } from './check-spec.ts';
import { privateHosts } from './list-teams.ts';
import { domainOf, isOwnable, ownedBy, ownerWrite, releaseWrites } from './names.ts';
import { accept, NAMED_MAX, noSuchTeam } from './teams.ts';

const stackOf = (app: string): string => app.slice(0, app.indexOf('/'));

/** Gives a name to a team. A team admin must be an admin of both teams. */
export function setOwner(
  { type: kind, name, team, from }: CommandOf<'owner.set'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { actor } = context;
  if (!isOwnable(kind, name)) return refuse('invalid-request', msg('teams.not-ownable', { kind, name }));
  const access = may(
    actor,
    'owner.set',
    from === null || kind === 'domain' || kind === 'cluster' ? meshResource() : { type: 'team', team },
    view,
  );
  if (!access.ok) return refuse(access.code, access.reason);
  if (view.get(teamRecords.key(team)) === undefined) return noSuchTeam(team);
  const before = view.get(ownerRecords.key(kind, name));
  if ((before?.team ?? null) !== from) return refuse('conflict', msg('teams.owner-changed', { kind, name }));
  const source = may(actor, 'owner.set', { type: kind, [kind]: name }, view);
  if (!source.ok) return refuse(source.code, source.reason);
  if (ownedBy(view, team).length >= teamLimits.namesPerTeam)
    return refuse('quota-exceeded', msg('teams.too-many-names', { team, max: teamLimits.namesPerTeam }));

  const createdAt = timestamp(context);
  // A team cannot escape an earlier owner from the other side of a partition by passing the name on.
  const ownership = { ...(actor.role === 'admin' ? {} : before), kind, name, team, createdAt };
  const cluster = kind === 'cluster' ? view.get(clusterRecords.key(name)) : undefined;
  const writes: [Write, ...Write[]] = [
    ownerWrite(ownership),
    ...(kind === 'stack' ? ownNetworksOf(view, name) : []).map((network) =>
      ownerWrite({ kind: 'network', name: network, team, createdAt }),
    ),
    ...(cluster ? [{ key: clusterRecords.key(name), value: { ...cluster, selector: privateSelector(name) } }] : []),
  ];
  const after = overlay(view, writes);
  const hasOwnHosts =
    kind === 'cluster' &&
    before !== undefined &&
    before.team !== team &&
    privateHosts(view).some((host) => host.cluster === name && workerRoleOf(view, host.hostId as HostId)?.team);
  return (
    (hasOwnHosts ? refuseWithHosts(view, name) : undefined) ??
    refuseShared(after, kind, name) ??
    refuseLinked(after, kind, name) ??
    (kind === 'stack' && actor.role !== 'admin' ? refuseApps(after, name, team) : undefined) ??
    accept(...writes)
  );
}

/** Returns a name to the mesh admins. */
export function deleteOwner(
  { type: kind, name }: CommandOf<'owner.delete'>,
  view: CatalogView,
  { nowMs }: DecideContext,
): Verdict {
  const primaryKey = ownerRecords.key(kind, name);
  const before = view.get(primaryKey);
  if (before === undefined) return refuse('not-found', msg('teams.no-owner', { kind, name }));
  const writes = releaseWrites(view, before, nowMs);
  const refused = kind === 'cluster' ? refuseWithHosts(view, name) : refuseLinked(overlay(view, writes), kind, name);
  return refused ?? { ok: true, writes, body: {}, primaryKey };
}

/** Refuses to delete a private cluster, or to make it public, while it has hosts. */
export function refuseWithHosts(view: CatalogView, cluster: string): Refused | undefined {
  const host = privateHosts(view).find((each) => each.cluster === cluster && each.isApproved)?.hostName;
  return host === undefined ? undefined : refuse('conflict', msg('teams.cluster-has-hosts', { cluster, host }));
}

/** Lists the networks that only this stack uses and that have its owner. They are transferred with it. */
const ownNetworksOf = (view: CatalogView, stack: string): string[] =>
  listNetworks(view)
    .filter((network) => network.stack === undefined && network.macvlan === undefined)
    .filter(({ apps }) => apps.length > 0 && apps.every((app) => stackOf(app) === stack))
    .flatMap(({ name }) => (ownerOf(view, 'network', name) === ownerOf(view, 'stack', stack) ? name : []));

/** Refuses a transfer that would leave one team's app in another team's cluster, network or domain. */
function refuseShared(after: CatalogView, kind: OwnedKind, name: string): Refused | undefined {
  const uses = [
    ...after.list(appRecords.prefix()).flatMap(({ value: app }) =>
      app.deployments.map(({ cluster }) => ({
        app: `${app.stack}/${app.name}`,
        used: after.get(ownerRecords.key('cluster', cluster)),
      })),
    ),
    ...listNetworks(after).flatMap((network) =>
      network.apps.map((app) => ({ app, used: after.get(ownerRecords.key('network', network.name)) })),
    ),
    // A stack keeps its routes, so that it can be transferred before its domain.
    ...(kind === 'domain' ? after.list(routeRecords.prefix()) : []).flatMap(({ value: { stack, app, host } }) =>
      host === undefined || ownerOf(after, 'stack', stack) === undefined
        ? []
        : { app: `${stack}/${app}`, used: domainOf(after, host) },
    ),
  ];
  const shared = uses.flatMap(({ app, used }) => {
    if (used === undefined || used.team === ownerOf(after, 'stack', stackOf(app))) return [];
    const isAffected = kind === 'stack' ? stackOf(app) === name : used.kind === kind && used.name === name;
    return isAffected ? `${app} (${used.kind}/${used.name})` : [];
  });
  return shared.length === 0
    ? undefined
    : refuse('conflict', msg('teams.still-shared', { uses: shared.slice(0, NAMED_MAX) }));
}

/** Refuses a transfer that would leave a link between the stacks of two teams. */
function refuseLinked(after: CatalogView, kind: OwnedKind, name: string): Refused | undefined {
  const link = (kind === 'stack' ? after.list(linkRecords.prefix()) : [])
    .map(({ value }) => value)
    .find((each) => [each.stack, each.database.stack].includes(name) && brokenRuleOf(after, each) === 'team');
  return (
    link && refuse('conflict', msg('links.blocks-transfer', { database: databaseKeyOf(link), target: targetOf(link) }))
  );
}

/** Refuses a stack with a deployment that its new team could not have made. */
const refuseApps = (after: CatalogView, stack: string, team: string): Refused | undefined =>
  after.list(appRecords.prefix(stack)).flatMap(({ value: app }) =>
    app.deployments.flatMap(({ cluster, version }) => {
      const spec = after.get(versionRecords.key(stack, app.name, version))?.spec;
      return (spec && refuseSpec(after, spec, { team, stack, cluster })) ?? [];
    }),
  )[0];
