import { PRIVATE_CLUSTER_LABEL } from '../../../../protocol/foundation/private-cluster.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Team } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { listOwners, ownerOf } from '../../../foundation/access/core/access.ts';
import { allowListField } from '../../../foundation/access/core/allow-lists.ts';
import { isCurrentMembership } from '../../../foundation/access/core/users.ts';
import { membershipRecords, teamRecords } from '../../../foundation/access/records.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import type { KeyPrefix } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { activeMember } from '../../../foundation/hosts/core/members.ts';
import { hostIntentRecords } from '../../../foundation/hosts/records.ts';
import { grantRecords, hostRequestRecords } from '../records.ts';
import { approvalsOf } from './approvals.ts';
import { teamOwnerOf } from './teams.ts';

/** Lists the selected teams as the API returns them. It reads each record kind once, however many teams there are. */
export function listTeams(view: CatalogView, isSelected: (team: string) => boolean): Team[] {
  const valuesOf = <T>(prefix: KeyPrefix<T>) => view.listReadable(prefix).map(({ value }) => value);
  const byTeam = <T extends { team: string }>(prefix: KeyPrefix<T>) =>
    Map.groupBy(valuesOf(prefix), ({ team }) => team);
  const members = byTeam(membershipRecords.prefix());
  const owned = Map.groupBy(listOwners(view), ({ team }) => team);
  const grants = byTeam(grantRecords.prefix());
  const approvals = Map.groupBy(approvalsOf(view), ({ team }) => team);
  const hosts = Map.groupBy(privateHosts(view), ({ cluster }) => ownerOf(view, 'cluster', cluster));
  return valuesOf(teamRecords.prefix())
    .filter(({ name }) => isSelected(name))
    .map((record) => {
      const { owner: _recorded, ...team } = record;
      const current = (members.get(team.name) ?? []).filter((member) =>
        ifReadable(() => isCurrentMembership(view, member), true),
      );
      const owner = teamOwnerOf(record, current);
      return {
        ...team,
        ...ifReadable(() => allowListField(view, 'team', team.name), {}),
        ...(owner && { owner }),
        members: current,
        owned: owned.get(team.name) ?? [],
        grants: grants.get(team.name) ?? [],
        approvals: approvals.get(team.name) ?? [],
        hosts: hosts.get(team.name) ?? [],
      };
    });
}

/** Lists the hosts of all private clusters, then the requested ones. */
export function privateHosts(view: CatalogView): Team['hosts'] {
  const approved = view.listReadable(hostIntentRecords.prefix()).flatMap(({ value: { hostId, labels } }) => {
    const cluster = labels[PRIVATE_CLUSTER_LABEL];
    return cluster === undefined ? [] : { cluster, hostId: hostId as HostId, isApproved: true };
  });
  const requested = view
    .listReadable(hostRequestRecords.prefix())
    .map(({ value }) => ({ ...value, isApproved: false }));
  return [...approved, ...requested].flatMap((host) => {
    const found = activeMember(view, host.hostId);
    return found.ok ? { ...host, hostName: found.member.name } : [];
  });
}
