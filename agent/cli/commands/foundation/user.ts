import { type Command, Option } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { isDead } from '../../../../protocol/foundation/host-status.ts';
import type { Role } from '../../../../protocol/schemas/foundation/credential.ts';
import type { CreatedInvitation } from '../../../../protocol/schemas/foundation/user.ts';
import type { TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { publicUrl } from '../../client/public-url.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { parseDuration } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { addTotp } from './user-totp.ts';

interface LinkFlags {
  readonly url?: string;
}

interface InviteFlags extends LinkFlags {
  readonly admin?: boolean;
  readonly team?: string;
  readonly role?: TeamRole;
  readonly expires?: number;
  readonly email?: string;
}

const SEE_ALSO = `
Sessions and unused links:   shoal token ls --type session,invitation
Single sign-on:              shoal setting set oidc
Required second factors:     shoal setting set sign-in-policy`;

export const userCommands: CommandModule = {
  add: addUser,
  listings: [{ command: 'user ls', collections: ['users'] }],
};

function addUser(program: Command, handle: Handle): void {
  const user = program
    .command('user')
    .description('Manage users, their second factors and their SSH keys')
    .addHelpText('after', SEE_ALSO);
  const add = (usage: string, description: string) => user.command(usage).description(description);
  const url = new Option('--url <url>', "The console's URL to use in the link");
  handle(
    add('invite', 'Print a one-time link that creates a user')
      .argument('[name]', 'User name or e-mail address (default: the user chooses)')
      .option('--admin', 'Make the user an admin of the mesh')
      .option('--team <team>', 'Add the user to this team')
      .addOption(
        new Option('--role <role>', 'Role in the team (default: developer)').choices(['guest', 'developer', 'admin']),
      )
      .option('--expires <duration>', 'How long the link is valid (default: 3d)', parseDuration)
      .option('--email <address>', 'Also send the link to this address')
      .addOption(url),
    invite,
  );
  handle(add('ls', 'List users'), listUsers);
  const role = new Option('--role <role>', 'Mesh-wide role')
    .choices(['member', 'guest', 'admin'])
    .makeOptionMandatory();
  handle(add('set <name>', "Change a user's mesh-wide role").addOption(role), setRole);
  handle(
    add('reset-password <name>', "Print a one-time link that sets a user's password").addOption(url),
    resetPassword,
  );
  handle(withConfirmFlags(add('rm <name>', 'Remove a user with all memberships and tokens')), removeUser);
  addTotp(user, handle);
}

async function invite(session: Session, flags: InviteFlags, [name]: readonly string[]): Promise<void> {
  const { admin, team, role: teamRole, expires: expiresInMs, email, url } = flags;
  if (teamRole !== undefined && team === undefined)
    throw usageError('--role needs --team; for a mesh admin, use --admin');
  const api = await session.api();
  const body = { user: name?.toLowerCase(), role: admin ? 'admin' : 'member', team, teamRole, expiresInMs } as const;
  const invitation = await api.call('createInvitation', { body: { ...body, email, consoleUrl: email && url } });
  await printLink(session, flags, invitation);
  if (invitation.mailFailure !== undefined)
    throw new CliError(exitCodes.failed, invitation.mailFailure.detail, {
      next: 'the link is valid; send it yourself',
    });
  if (email !== undefined) session.info(`sent to ${email}`);
}

async function resetPassword(session: Session, flags: LinkFlags, args: readonly string[]): Promise<void> {
  const [user] = positionals(args);
  const api = await session.api();
  await printLink(session, flags, await api.call('resetPassword', { params: { user }, body: {} }));
}

async function printLink(session: Session, { url }: LinkFlags, invitation: CreatedInvitation): Promise<void> {
  const link = `${url?.replace(/\/$/, '') ?? (await publicUrl(await session.api()))}${invitation.path}`;
  if (session.options.json === true) session.json({ ...invitation, link });
  else session.lines([link]);
  session.info(`the link works once, until ${invitation.expiresAt}`);
}

async function listUsers(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'USER', cell: ({ name }) => name },
      { title: 'ROLE', cell: ({ role }) => role },
      {
        title: 'SIGN-IN',
        cell: ({ oidc, hasSecondFactor }) => oidc?.issuer ?? (hasSecondFactor ? 'password+totp' : 'password'),
      },
      { title: 'CREATED', cell: ({ createdAt }) => createdAt },
    ],
    await api.list('listUsers'),
    ({ name }) => name,
    'no users; create the first with: shoal user invite --admin',
  );
}

async function setRole(session: Session, { role }: { readonly role: Role }, args: readonly string[]): Promise<void> {
  const [user] = positionals(args);
  const api = await session.api();
  session.done(`${user} now has the role ${role}`, await api.call('updateUser', { params: { user }, body: { role } }));
}

async function removeUser(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [user] = positionals(args);
  await confirm(
    session,
    flags,
    user,
    `This removes ${user} from all teams, revokes their tokens and closes their shells.`,
  );
  const api = await session.api();
  await api.call('deleteUser', { params: { user } });
  session.done(`user ${user} removed`);
  // The user is gone, so a failed check must not fail the command.
  const hosts = await api.list('listHosts').catch(() => []);
  if (hosts.some(({ status, worker }) => worker === undefined && isDead(status)))
    session.warn(
      `some members do not respond. Do not create another user ${user} until they are back: a change to the old user on their side would remove both`,
    );
}
