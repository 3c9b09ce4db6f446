import { Argument, type Command, Option } from 'commander';
import type { OwnedKind, TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import type { Team } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { type AcquirableKind, acquirableKinds, ownedKinds, teamRoles } from '../../../../protocol/team-values.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { fieldLines } from '../../view/table.ts';
import { addEgress, formatAllowList } from '../traffic/egress.ts';
import { addGrantCommands } from './team-grants.ts';

type Args = readonly string[];

export const teamCommands: CommandModule = {
  add: addTeam,
  listings: [{ command: 'team ls', collections: ['teams'], completes: ['team'] }],
};

function addTeam(program: Command, handle: Handle): void {
  const team = program.command('team').description('Manage teams, their members, their quotas and what they own');
  const onTeam = (name: string, description: string) => team.command(name).description(description).argument('<team>');
  const onName = (name: string, description: string, kinds: Args) =>
    team
      .command(name)
      .description(description)
      .addArgument(new Argument('<kind>', 'What the name refers to').choices(kinds))
      .argument('<name>');

  handle(team.command('ls').description('List teams'), listTeams);
  handle(
    onTeam('create', 'Create or update a team; omitted settings are unchanged')
      .option('--owner <user>', 'User who owns the team and is one of its admins')
      .option('--description <text>', 'Description of the team'),
    createTeam,
  );
  handle(onTeam('show', "Show a team's members, what it owns, its grants and its hosts"), showTeam);
  handle(withConfirmFlags(onTeam('rm', 'Remove a team that has no stacks, images, clusters or networks')), removeTeam);
  handle(
    onTeam('add-member', "Invite a user to a team, or change a member's role; a mesh admin adds the user directly")
      .argument('<user>')
      .addOption(new Option('--role <role>', 'Role in the team').choices(teamRoles).default('developer')),
    addMember,
  );
  handle(onTeam('rm-member', 'Remove a user from a team, or withdraw an invitation').argument('<user>'), removeMember);
  handle(team.command('invitations').description('List your invitations to teams'), listInvitations);
  handle(onTeam('accept', 'Join a team that has invited you'), acceptInvitation);
  handle(onTeam('decline', 'Decline an invitation to a team'), declineInvitation);
  addEgress(team, handle, 'team');
  handle(onName('claim', 'Reserve a free name for a team', acquirableKinds).argument('<team>'), acquire);
  handle(
    onName('transfer', 'Give a stack, namespace, cluster, network or domain to a team', ownedKinds)
      .argument('<team>')
      .option('--from <team>', 'Fail unless this team is the current owner'),
    transfer,
  );
  handle(onName('release', 'Return what a team owns to the mesh admins', ownedKinds), release);
  addGrantCommands(team, handle);
}

const joined = (items: Args): string | undefined => items.join(', ') || undefined;
const namesOf = ({ owned }: Team, kind: OwnedKind) =>
  joined(owned.flatMap((each) => (each.kind === kind ? each.name : [])));
const hostsOf = ({ hosts }: Team, isApproved: boolean) =>
  joined(hosts.flatMap((host) => (host.isApproved === isApproved ? `${host.hostName} (${host.cluster})` : [])));

async function listTeams(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'TEAM', cell: (team) => team.name },
      { title: 'OWNER', cell: (team) => team.owner },
      { title: 'MEMBERS', cell: (team) => String(team.members.length) },
      { title: 'HOST REQUESTS', cell: (team) => hostsOf(team, false) },
      { title: 'DESCRIPTION', cell: (team) => team.description },
    ],
    await api.list('listTeams'),
    (team) => team.name,
    'no teams; a mesh admin can create one: shoal team create NAME',
  );
}

async function createTeam(
  session: Session,
  { owner, description }: Pick<Team, 'owner' | 'description'>,
  args: Args,
): Promise<void> {
  const team = parseName(positionals(args)[0], 'team');
  const api = await session.api();
  const { status, body } = await api.send('putTeam', { params: { team }, body: { owner, description } });
  session.done(`team ${team} ${status === 201 ? 'created' : 'updated'}`, body);
  session.suggest(`shoal team show ${team}`);
}

async function showTeam(session: Session, _flags: object, args: Args): Promise<void> {
  const api = await session.api();
  const team = await api.call('getTeam', { params: { team: positionals(args)[0] } });
  if (session.options.json === true) return session.json(team);
  const fields = [
    ['team', team.name],
    ['description', team.description],
    ['owner', team.owner],
    ['egress', formatAllowList(team.allowList)],
    ['members', joined(team.members.map(({ user, role }) => `${user} (${role})`))],
    ['invited', joined((team.invitations ?? []).map(({ user, role }) => `${user} (${role})`))],
    ...ownedKinds.map((kind) => [`${kind}s`, namesOf(team, kind)] as const),
    ['grants', joined(team.grants.map((grant) => `${grant.privileges.join(' ')} (${grant.cluster})`))],
    ['hosts', hostsOf(team, true)],
    ['host requests', hostsOf(team, false)],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
}

async function removeTeam(session: Session, flags: ConfirmFlags, args: Args): Promise<void> {
  const [team] = positionals(args);
  await confirm(session, flags, team, `This removes the team ${team}, its memberships and its grants.`);
  await (await session.api()).call('deleteTeam', { params: { team } });
  session.done(`team ${team} removed`);
}

async function addMember(session: Session, { role }: { readonly role: TeamRole }, args: Args): Promise<void> {
  const [team, user] = positionals(args);
  const membership = await (await session.api()).call('putTeamMember', { params: { team, user }, body: { role } });
  if ('invitedBy' in membership)
    return session.done(
      `${user} is invited, and can join in the console or with: shoal team accept ${team}`,
      membership,
    );
  session.done(`${user} has the role ${role} in team ${team}`, membership);
}

async function removeMember(session: Session, _flags: object, args: Args): Promise<void> {
  const [team, user] = positionals(args);
  await (await session.api()).call('deleteTeamMember', { params: { team, user } });
  session.done(`${user} removed from team ${team}`);
}

async function acquire(session: Session, _flags: object, args: Args): Promise<void> {
  const [kind, name, team] = positionals(args);
  const api = await session.api();
  const ownership = await api.call('claimName', { params: { team }, body: { kind: kind as AcquirableKind, name } });
  session.done(`team ${team} owns ${kind} ${name}`, ownership);
}

async function transfer(session: Session, { from }: { readonly from?: string }, args: Args): Promise<void> {
  const [kind, name, team] = positionals(args);
  const api = await session.api();
  const ownership = await api.call('setOwner', { params: { kind: kind as OwnedKind, name }, body: { team, from } });
  session.done(`team ${team} owns ${kind} ${name}`, ownership);
}

async function release(session: Session, _flags: object, args: Args): Promise<void> {
  const [kind, name] = positionals(args);
  await (await session.api()).call('deleteOwner', { params: { kind: kind as OwnedKind, name } });
  session.done(`${kind} ${name} returned to the mesh admins`);
}

async function listInvitations(session: Session): Promise<void> {
  session.table(
    [
      { title: 'TEAM', cell: ({ team }) => team },
      { title: 'ROLE', cell: ({ role }) => role },
      { title: 'INVITED BY', cell: ({ invitedBy }) => invitedBy },
      { title: 'EXPIRES', cell: ({ expiresAt }) => expiresAt },
    ],
    await (await session.api()).list('listTeamInvitations'),
    ({ team }) => team,
    'no team has invited you',
  );
}

async function acceptInvitation(session: Session, _flags: object, [team = '']: Args): Promise<void> {
  const membership = await (await session.api()).call('acceptTeamInvitation', { params: { team }, body: {} });
  session.done(`you have the role ${membership.role} in team ${team}`, membership);
}

async function declineInvitation(session: Session, _flags: object, [team = '']: Args): Promise<void> {
  await (await session.api()).call('declineTeamInvitation', { params: { team } });
  session.done(`invitation to team ${team} declined`);
}
