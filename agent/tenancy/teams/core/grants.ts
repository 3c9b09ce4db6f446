import { PRIVATE_CLUSTER_LABEL } from '../../../../protocol/foundation/private-cluster.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { isGrantable, isPlainPath, withoutTrailingSlash } from '../../../../protocol/tenancy/host-grants.ts';
import {
  includesOnAllHosts,
  includesPrivilege,
  isNamedPrivilege,
  type Privilege,
  pathOfPrivilege,
} from '../../../../protocol/tenancy/team-values.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import { teamRecords } from '../../../foundation/access/records.ts';
import { type CatalogView, type Refused, refuse, type Verdict } from '../../../foundation/catalog/core/verdict.ts';
import { intentOf } from '../../../foundation/hosts/core/hosts.ts';
import { clusterRecords, memberRecords } from '../../../foundation/hosts/records.ts';
import { grantRecords } from '../records.ts';
import { revokeApprovals } from './approvals.ts';
import { noSuchTeam } from './teams.ts';

/** Lists a team's privileges in one cluster, or in any cluster. */
export const privilegesOf = (view: CatalogView, team: string, cluster?: string): Privilege[] =>
  view
    .list(grantRecords.prefix(team))
    .flatMap(({ value }) => (value.cluster === (cluster ?? value.cluster) ? value.privileges : []));

/** Replaces what a team is granted in a cluster. A revoked privilege must not live on as the approval of a single need. */
export function setGrant(command: CommandOf<'grant.set'>, view: CatalogView): Verdict {
  const { team, cluster } = command;
  const privileges = [...new Set(command.privileges.map(withoutTrailingSlash))].sort();
  if (view.get(teamRecords.key(team)) === undefined) return noSuchTeam(team);
  if (privileges.length > 0 && cluster !== 'default' && view.get(clusterRecords.key(cluster)) === undefined)
    return refuse('not-found', msg('hosts.cluster-not-found', { cluster }));
  if (privileges.includes('own-hosts') && ownerOf(view, 'cluster', cluster) !== team)
    return refuse('invalid-request', msg('workers.grant-needs-own-cluster', { team }));
  const invalid = privileges.filter(isNamedPrivilege).find((each) => !isGrantable(each));
  if (invalid !== undefined) {
    const path = pathOfPrivilege(invalid);
    const protectedCode = invalid.startsWith('path:') ? 'grants.protected-path' : 'grants.protected-device';
    return refuse(
      'invalid-request',
      msg(isPlainPath(path) || path === '/' ? protectedCode : 'grants.invalid-path', { path: path.toWellFormed() }),
    );
  }
  const key = grantRecords.key(team, cluster);
  const grant = { team, cluster, privileges };
  const revoked = privilegesOf(view, team, cluster).flatMap((need) => (privileges.includes(need) ? [] : { need }));
  const ended = revokeApprovals(view, team, [...revoked, ...(command.revokedApprovals ?? [])]);
  return {
    ok: true,
    writes: [{ key, value: privileges.length === 0 ? undefined : grant }, ...ended],
    body: grant,
    primaryKey: key,
  };
}

/** Lists the hosts that a team has ever added. */
export const ownHostsOf = (view: CatalogView, team: string): HostId[] =>
  view
    .list(memberRecords.prefix())
    .flatMap(({ value }) => (value.worker?.team === team ? (value.hostId as HostId) : []));

/** Checks whether a team has ever added a host to a cluster. The labels of a removed host stay in the catalog. */
export const hasAddedHost = (view: CatalogView, team: string, cluster: string): boolean =>
  ownHostsOf(view, team).some((hostId) => intentOf(view, hostId).labels[PRIVATE_CLUSTER_LABEL] === cluster);

/**
 * Lists the clusters in which a team has a privilege. `own-hosts` includes others only from the team's first host on, because
 * `needsOwnHost` must still recognize the cluster after a revocation.
 */
export const grantedClusters = (view: CatalogView, team: string, privilege: Privilege): string[] =>
  view.list(grantRecords.prefix(team)).flatMap(({ value }) => {
    const { cluster, privileges } = value;
    if (!includesPrivilege(privileges, privilege)) return [];
    return includesOnAllHosts(privileges, privilege) || hasAddedHost(view, team, cluster) ? cluster : [];
  });

/** Checks whether a team has a privilege. Without a cluster, a grant in any cluster is enough. */
export const isGranted = (view: CatalogView, team: string, privilege: Privilege, cluster?: string): boolean =>
  grantedClusters(view, team, privilege).some((each) => each === (cluster ?? each));

/** Returns the refusal for the fields that need a privilege which the team lacks. */
export function refuseUngranted(
  { team, cluster = 'CLUSTER' }: { readonly team: string; readonly cluster?: string | undefined },
  privilege: Privilege,
  fields: readonly { readonly pointer: string; readonly detail?: Message }[],
): Refused {
  const details = new Map(
    fields.map(({ pointer, detail }) => [JSON.stringify([pointer, detail]), { pointer, detail }]),
  );
  return refuse(
    'forbidden',
    msg('teams.grant-required', { team, privilege, cluster }),
    [...details.values()].map(({ pointer, detail = msg('teams.field-grant', { privilege }) }) => ({ pointer, detail })),
  );
}
