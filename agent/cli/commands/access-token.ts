import { type Command, Option } from 'commander';
import type { TeamRole } from '../../../protocol/schemas/team.ts';
import type { CreatedAccessToken } from '../../../protocol/schemas/user.ts';
import { usageError } from '../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../flags/confirm.ts';
import { parseDuration, parseName } from '../parse/values.ts';
import { saveSecret } from '../save-secret.ts';
import type { Session } from '../session.ts';

interface CreateFlags {
  readonly robot?: boolean;
  readonly team?: string;
  readonly role?: TeamRole;
  readonly registryOnly?: boolean;
  readonly expires?: number;
  readonly out?: string;
}

export const accessTokenCommands: CommandModule = {
  add: addAccessToken,
  listings: [{ command: 'access-token ls', collections: ['access-tokens'] }],
};

function addAccessToken(program: Command, handle: Handle): void {
  const token = program.command('access-token').description('Manage personal tokens, robots and sessions');
  const role = new Option('--role <role>', 'Highest role of the token (default: your own, or developer for a robot)');
  handle(
    token
      .command('create <name>')
      .description('Create a personal token or a robot; it is shown only once')
      .option('--robot', 'Create a robot, which belongs to --team instead of you')
      .option('--team <team>', 'Restrict the token to this team')
      .addOption(role.choices(['guest', 'developer', 'admin']))
      .option('--registry-only', 'Restrict the token to the registry')
      .option('--expires <duration>', 'How long the token is valid (default: 90d)', parseDuration)
      .option('-o, --out <file>', 'Write the token to a file that only you can read'),
    createToken,
  );
  handle(token.command('ls').description('List the tokens, robots and sessions that you can revoke'), listTokens);
  handle(
    withConfirmFlags(token.command('revoke <id>').description('Revoke a token, a robot or a session')),
    revokeToken,
  );
}

async function createToken(session: Session, flags: CreateFlags, args: readonly string[]): Promise<void> {
  const { token, ...created } = await requestToken(session, flags, parseName(positionals(args)[0], 'token'));
  const { out } = flags;
  if (out !== undefined) saveSecret(session, out, token);
  else if (session.options.json !== true) session.print(token);
  session.done(`token ${created.name} expires at ${created.expiresAt}`, {
    ...created,
    ...(out === undefined ? { token } : { file: out }),
  });
}

async function requestToken(session: Session, flags: CreateFlags, name: string): Promise<CreatedAccessToken> {
  const { robot, team, role, registryOnly, expires: expiresInMs } = flags;
  const common = { name, expiresInMs, scope: registryOnly ? 'registry' : undefined } as const;
  const api = await session.api();
  if (robot !== true) return api.call('createAccessToken', { body: { ...common, team, role } });
  if (team === undefined) throw usageError('--robot needs --team');
  return api.call('createRobot', { params: { team }, body: { ...common, role: role ?? 'developer' } });
}

async function listTokens(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'ID', cell: ({ id }) => id },
      { title: 'TYPE', cell: ({ type }) => type },
      { title: 'NAME', cell: ({ name }) => name },
      { title: 'USER', cell: ({ user }) => user },
      { title: 'TEAM', cell: ({ team }) => team },
      { title: 'ROLE', cell: ({ role }) => role },
      { title: 'SCOPE', cell: ({ scope }) => scope },
      { title: 'EXPIRES', cell: ({ expiresAt }) => expiresAt },
    ],
    await api.list('listAccessTokens'),
    ({ id }) => id,
    'no tokens',
  );
}

async function revokeToken(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [accessToken] = positionals(args);
  await confirm(session, flags, accessToken, 'This revokes the token and closes the shells opened with it.');
  const api = await session.api();
  await api.call('revokeAccessToken', { params: { accessToken } });
  session.done(`token ${accessToken} revoked`);
}
