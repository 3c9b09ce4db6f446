import { Argument, type Command, Option } from 'commander';
import type { OwnedKind, TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import type { Team } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { ownedKinds, teamRoles } from '../../../../protocol/tenancy/team-values.ts';
import { usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { fieldLines } from '../../view/table.ts';
import { formatAllowList } from '../traffic/egress.ts';
import type { QuotaFlags } from './quota.ts';
import { addUsageReports, listQuotas, setQuota, withQuotaFlags } from './quota.ts';
import { addGrant } from './team-grants.ts';

type Args = readonly string[];

interface TransferFlags {
  readonly from?: string;
  readonly unowned?: boolean;
  readonly toAdmins?: boolean;
}

export const teamCommands: CommandModule = {
  add: addTeam,
  listings: [{ command: 'team ls', collections: ['teams'], completes: ['team'] }],
};

function addTeam(program: Command, handle: Handle): void {
  const team = program.command('team').description('Manage teams, their members, their quotas and what they own');
  const onTeam = (name: string, description: string) => team.command(name).description(description).argument('<team>');

  handle(
    team
      .command('ls')
      .description('List teams')
      .option('--quotas', 'Show what they use, and their quotas')
      .addOption(new Option('--invited', 'List the teams that have invited you').conflicts('quotas')),
    listTeams,
  );
  handle(onTeam('show', "Show a team's members, what it owns, its grants and its hosts"), showTeam);
  const set = onTeam('set', 'Create or update a team and its quotas; omitted settings are unchanged')
    .option('--owner <user>', 'User who owns the team and is one of its admins')
    .option('--description <text>', 'Description of the team');
  handle(withQuotaFlags(set), setTeam);
  handle(withConfirmFlags(onTeam('rm', 'Remove a team that has no stacks, images, clusters or networks')), removeTeam);
  const member = team.command('member').description('Add and remove the members of a team');
  handle(
    member
      .command('set <team> <user>')
      .description("Invite a user to a team, or change a member's role; a mesh admin adds the user directly")
      .addOption(new Option('--role <role>', 'Role in the team').choices(teamRoles).default('developer')),
    addMember,
  );
  handle(
    member.command('rm <team> <user>').description('Remove a user from a team, or withdraw an invitation'),
    removeMember,
  );
  handle(
    onTeam('join', 'Join a team that has invited you').option('--decline', 'Decline the invitation instead'),
    answerInvitation,
  );
  handle(
    team
      .command('transfer')
      .description('Give a namespace, cluster, network or domain to a team, or reserve a free name, also for a stack')
      .addArgument(new Argument('<kind>', 'What the name refers to').choices(ownedKinds))
      .argument('<name>')
      .argument('[team]')
      .option('--from <team>', 'Fail unless this team is the current owner')
      .addOption(new Option('--unowned', 'Fail if a team owns it').conflicts('from'))
      .addOption(new Option('--to-admins', 'Return it to the mesh admins instead').conflicts(['from', 'unowned'])),
    transfer,
  );
  addGrant(team, handle);
  addUsageReports(team, handle);
}

const joined = (items: Args): string | undefined => items.join(', ') || undefined;
const namesOf = ({ owned }: Team, kind: OwnedKind) =>
  joined(owned.flatMap((each) => (each.kind === kind ? each.name : [])));
const hostsOf = ({ hosts }: Team, isApproved: boolean) =>
  joined(hosts.flatMap((host) => (host.isApproved === isApproved ? `${host.hostName} (${host.cluster})` : [])));

async function listTeams(
  session: Session,
  flags: { readonly quotas?: boolean; readonly invited?: boolean },
): Promise<void> {
  if (flags.quotas) return listQuotas(session);
  if (flags.invited) return listInvitations(session);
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
    'no teams; a mesh admin can create one: shoal team set NAME',
  );
}

async function setTeam(
  session: Session,
  flags: Pick<Team, 'owner' | 'description'> & QuotaFlags,
  args: Args,
): Promise<void> {
  const { owner, description } = flags;
  const team = parseName(positionals(args)[0], 'team');
  const api = await session.api();
  const { status, body } = await api.send('putTeam', { params: { team }, body: { owner, description } });
  const quota = await setQuota(session, flags, team);
  session.done(`team ${team} ${status === 201 ? 'created' : 'updated'}`, { ...body, quota });
  if (status === 201)
    session.info(
      'note: containers with the same user ID share their inotify instances, also between teams, so give apps different user IDs',
    );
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
    ['approved', joined(team.approvals.map((each) => `${each.need} (stack ${each.stack}, by ${each.approvedBy})`))],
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
    return session.done(`${user} is invited, and can join in the console or with: shoal team join ${team}`, membership);
  session.done(`${user} has the role ${role} in team ${team}`, membership);
}

async function removeMember(session: Session, _flags: object, args: Args): Promise<void> {
  const [team, user] = positionals(args);
  await (await session.api()).call('deleteTeamMember', { params: { team, user } });
  session.done(`${user} removed from team ${team}`);
}

async function transfer(session: Session, { from, unowned, toAdmins }: TransferFlags, args: Args): Promise<void> {
  const [kind = '', name = '', team] = args;
  if ((team === undefined) !== (toAdmins === true)) throw usageError('give either a team or --to-admins');
  const api = await session.api();
  const params = { kind: kind as OwnedKind, name };
  if (team === undefined) {
    await api.call('deleteOwner', { params });
    return session.done(`${kind} ${name} returned to the mesh admins`);
  }
  const ownership = await api.call('setOwner', { params, body: { team, from: unowned ? null : from } });
  session.done(`team ${team} owns ${kind} ${name}`, ownership);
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

async function answerInvitation(
  session: Session,
  { decline }: { readonly decline?: boolean },
  [team = '']: Args,
): Promise<void> {
  const api = await session.api();
  const membership = await api.call('answerTeamInvitation', { params: { team }, body: { isAccepted: !decline } });
  if (membership) session.done(`you have the role ${membership.role} in team ${team}`, membership);
  else session.done(`invitation to team ${team} declined`);
}
