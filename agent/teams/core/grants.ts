import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Privilege } from '../../../protocol/team-values.ts';
import { teamRecords } from '../../access/records.ts';
import { type CatalogView, type Refused, refuse, type Verdict } from '../../catalog/core/verdict.ts';
import { clusterRecords } from '../../hosts/records.ts';
import { grantRecords } from '../records.ts';
import { noSuchTeam } from './teams.ts';

/** Ports below this one need the grant `low-ports`. */
export const FIRST_UNPRIVILEGED_PORT = 1_024;

/** Replaces what a team is granted in a cluster. */
export function setGrant({ team, cluster, privileges }: CommandOf<'grant.set'>, view: CatalogView): Verdict {
  if (view.get(teamRecords.key(team)) === undefined) return noSuchTeam(team);
  if (privileges.length > 0 && cluster !== 'default' && view.get(clusterRecords.key(cluster)) === undefined)
    return refuse('not-found', msg('hosts.cluster-not-found', { cluster }));
  const key = grantRecords.key(team, cluster);
  const grant = { team, cluster, privileges: [...new Set(privileges)].sort() };
  return {
    ok: true,
    writes: [{ key, value: privileges.length === 0 ? undefined : grant }],
    body: grant,
    primaryKey: key,
  };
}

/** Lists the clusters in which a team has a privilege. */
export const grantedClusters = (view: CatalogView, team: string, privilege: Privilege): string[] =>
  view
    .list(grantRecords.prefix(team))
    .flatMap(({ value }) => (value.privileges.includes(privilege) ? value.cluster : []));

export const mayBuildUnconfined = (view: CatalogView, team: string, cluster: string): boolean =>
  grantedClusters(view, team, 'unconfined-builds').includes(cluster);

/** Refuses the fields at `pointers` unless the team has a privilege. Without a cluster, a grant in any cluster is enough. */
export function refuseUngranted(
  view: CatalogView,
  { team, cluster }: { readonly team: string; readonly cluster?: string | undefined },
  privilege: Privilege,
  pointers: readonly string[],
): Refused | undefined {
  if (pointers.length === 0 || grantedClusters(view, team, privilege).some((each) => each === (cluster ?? each)))
    return undefined;
  const detail = msg('teams.grant-required', { team, privilege, cluster: cluster ?? 'CLUSTER' });
  return refuse(
    'forbidden',
    detail,
    pointers.map((pointer) => ({ pointer, detail: msg('teams.field-grant', { privilege }) })),
  );
}
