import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { OwnedKind } from '../../../protocol/schemas/tenancy/team.ts';
import { membershipRecords, ownerRecords, teamRecords, userRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource, type Resource } from '../../foundation/catalog/core/permission.ts';
import { onCluster, onHost } from '../../foundation/hosts/commands.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import { acquireName } from './core/acquire-name.ts';
import { setGrant } from './core/grants.ts';
import { keyOfNamed } from './core/names.ts';
import { addHost, removeHost, requestHost } from './core/private-clusters.ts';
import { addOrInvite, answerInvitation, removeOrWithdraw } from './core/team-invitations.ts';
import { deleteTeam, putTeam } from './core/teams.ts';
import { deleteOwner, setOwner } from './core/transfers.ts';
import { hostRequestRecords, TEAMS_STEWARD_KEY, teamInvitationRecords, usedNameRecords } from './records.ts';

interface OnTeam {
  readonly team: string;
}

interface OnName {
  readonly type: OwnedKind;
  readonly name: string;
}

const keysOfName = ({ type, name }: OnName): string[] => [
  ownerRecords.key(type, name),
  ...(type === 'domain' ? [] : [keyOfNamed(type, name), usedNameRecords.key(type, name)]),
];

const onTeam = {
  resource: ({ team }: OnTeam): Resource => ({ type: 'team', team }),
  stewardKey: () => TEAMS_STEWARD_KEY,
  references: ({ team }: OnTeam) => [teamRecords.key(team)],
};
const onMember = {
  ...onTeam,
  references: ({ team, user }: OnTeam & { readonly user: string }) => [
    teamRecords.key(team),
    membershipRecords.key(user, team),
    userRecords.key(user),
    teamInvitationRecords.key(team, user),
  ],
};
const onName = {
  ...onTeam,
  references: (command: OnTeam & OnName) => [teamRecords.key(command.team), ...keysOfName(command)],
};
const onClusterHost = {
  resource: onCluster.resource,
  stewardKey: onHost.stewardKey,
  references: (command: { readonly cluster: string; readonly hostId: HostId }) => [
    ...onHost.references(command),
    ...onCluster.references(command),
    hostRequestRecords.key(command.cluster, command.hostId),
  ],
};

export const teamCommands = [
  defineCommand('team.put', {
    ...onTeam,
    references: ({ team, owner }) => [
      teamRecords.key(team),
      ...(owner ? [userRecords.key(owner), membershipRecords.key(owner, team)] : []),
      ...keysOfName({ type: 'stack', name: team }),
    ],
    decide: putTeam,
    event: ({ team }) => ({ kind: 'team.set', message: msg('teams.event-set', { team }) }),
  }),
  defineCommand('team.delete', {
    ...onTeam,
    route: {
      id: 'deleteTeam',
      at: 'DELETE /v1/teams/:team',
      on: 'team',
      tag: 'teams',
      description: 'Deletes a team. Fails while it has stacks, images, clusters or networks.',
    },
    decide: deleteTeam,
    event: ({ team }) => ({ kind: 'team.deleted', message: msg('teams.event-deleted', { team }) }),
  }),
  defineCommand('membership.put', {
    ...onMember,
    decide: addOrInvite,
    event: ({ team, user, role }) => ({
      kind: 'team.member-set',
      message: msg('teams.event-member-set', { team, user, role }),
    }),
  }),
  defineCommand('membership.delete', {
    ...onMember,
    route: {
      id: 'deleteTeamMember',
      at: 'DELETE /v1/teams/:team/members/:user',
      on: 'team',
      tag: 'teams',
      description:
        "Removes a user from a team, or withdraws an invitation. Only a mesh admin can remove the team's owner.",
    },
    decide: removeOrWithdraw,
    event: ({ team, user }) => ({
      kind: 'team.member-removed',
      message: msg('teams.event-member-removed', { team, user }),
    }),
  }),
  defineCommand('membership.answer', {
    ...onMember,
    resource: () => ({ type: 'self' }),
    decide: answerInvitation,
    event: ({ team, user, isAccepted }) => ({
      kind: isAccepted ? 'team.invitation-accepted' : 'team.invitation-declined',
      message: msg(isAccepted ? 'teams.event-accepted' : 'teams.event-declined', { team, user }),
    }),
  }),
  defineCommand('owner.claim', {
    ...onName,
    decide: acquireName,
    event: ({ type: kind, name, team }) => ({
      kind: 'owner.claimed',
      message: msg('teams.event-owner-set', { kind, name, team }),
    }),
  }),
  defineCommand('owner.set', {
    ...onName,
    resource: ({ type, name }) => ({ type, [type]: name }),
    decide: setOwner,
    event: ({ type: kind, name, team }) => ({
      kind: 'owner.set',
      message: msg('teams.event-owner-set', { kind, name, team }),
    }),
  }),
  defineCommand('owner.delete', {
    resource: meshResource,
    stewardKey: onTeam.stewardKey,
    references: keysOfName,
    decide: deleteOwner,
    event: ({ type: kind, name }) => ({
      kind: 'owner.deleted',
      message: msg('teams.event-owner-deleted', { kind, name }),
    }),
  }),
  defineCommand('grant.set', {
    ...onTeam,
    references: ({ team, cluster }) => [teamRecords.key(team), clusterRecords.key(cluster)],
    decide: setGrant,
    event: (command) => ({
      kind: 'team.grant-set',
      message: msg('teams.event-grant-set', {
        team: command.team,
        cluster: command.cluster,
        privileges: command.privileges,
      }),
    }),
  }),
  defineCommand('cluster.request-host', {
    ...onClusterHost,
    decide: requestHost,
    event: ({ cluster, hostId }, hostName) => ({
      kind: 'cluster.host-requested',
      message: msg('teams.event-host-requested', { cluster, host: hostName(hostId) }),
    }),
  }),
  defineCommand('cluster.add-host', {
    ...onClusterHost,
    decide: addHost,
    event: ({ cluster, hostId }, hostName) => ({
      kind: 'cluster.host-added',
      message: msg('teams.event-host-added', { cluster, host: hostName(hostId) }),
    }),
  }),
  defineCommand('cluster.remove-host', {
    ...onClusterHost,
    decide: removeHost,
    event: ({ cluster, hostId }, hostName) => ({
      kind: 'cluster.host-removed',
      message: msg('teams.event-host-removed', { cluster, host: hostName(hostId) }),
    }),
  }),
];
