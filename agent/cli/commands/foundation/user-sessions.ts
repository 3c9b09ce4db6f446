import { type Command, Option } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import { CliError, forFlag, usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { parseDuration } from '../../parse/values.ts';
import type { Session } from '../../session.ts';

interface PolicyFlags {
  readonly totp?: 'required' | 'optional';
  readonly ssoMaxAge?: string;
}

/** Adds the commands of `shoal user` for sessions and the sign-in policy. */
export function addSessions(user: Command, handle: Handle): void {
  const add = (name: string, description: string) =>
    user.command(name).description(description).argument('[name]', 'Another user, if you are a mesh admin');
  handle(add('sessions', 'List your sessions; end one with shoal token revoke'), listSessions);
  handle(add('end-sessions', 'End all your other sessions, with their streams and shells'), endSessions);
  handle(
    user
      .command('policy')
      .description('Show or change the sign-in policy')
      .addOption(
        new Option('--totp <rule>', 'Whether users with a password need a second factor').choices([
          'required',
          'optional',
        ]),
      )
      .option(
        '--sso-max-age <duration>',
        "How long after a sign-in the tokens and SSH keys of a single sign-on user work, or 'off'",
      ),
    showOrSetPolicy,
  );
}

async function sessionsOf(session: Session, name: string | undefined) {
  const api = await session.api();
  const me = await api.call('getMe');
  const user = name?.toLowerCase() ?? me.id;
  if (user === me.id && me.signedInWith === undefined)
    throw usageError('a token has no sessions', 'sign in with shoal login URL, or name a user if you are a mesh admin');
  if (user !== me.id && me.role !== 'admin')
    throw new CliError(exitCodes.denied, "only a mesh admin can manage another user's sessions");
  if (user !== me.id && !(await api.list('listUsers')).some((each) => each.name === user))
    throw new CliError(exitCodes.notFound, `user "${user}" does not exist`, { next: 'shoal user ls' });
  return (await api.list('listAccessTokens')).filter((token) => token.type === 'session' && token.user === user);
}

async function listSessions(session: Session, _flags: object, [name]: readonly string[]): Promise<void> {
  session.table(
    [
      { title: 'ID', cell: ({ id }) => id },
      { title: 'ADDRESS', cell: ({ address }) => address },
      { title: 'STARTED', cell: ({ createdAt }) => createdAt },
      { title: 'EXPIRES', cell: ({ expiresAt }) => expiresAt },
      { title: 'CURRENT', cell: ({ isCurrent }) => (isCurrent ? 'yes' : undefined) },
    ],
    await sessionsOf(session, name),
    ({ id }) => id,
    'no sessions',
  );
}

async function endSessions(session: Session, _flags: object, [name]: readonly string[]): Promise<void> {
  const api = await session.api();
  const ended = (await sessionsOf(session, name)).flatMap(({ id, isCurrent }) => (isCurrent ? [] : id));
  for (const accessToken of ended) await api.call('revokeAccessToken', { params: { accessToken } });
  session.done(`sessions ended: ${ended.length}`, { ended });
}

function parseMaxAge(text: string): number | null {
  if (text === 'off') return null;
  const maxAgeMs = parseDuration(text);
  if (maxAgeMs >= 1_000 && maxAgeMs <= limits.accessTokenMaxMs) return maxAgeMs;
  throw usageError(`must be from 1s to ${formatDuration(limits.accessTokenMaxMs)}, or off`);
}

async function showOrSetPolicy(session: Session, { totp, ssoMaxAge }: PolicyFlags): Promise<void> {
  const body = {
    isSecondFactorRequired: totp && totp === 'required',
    ssoMaxAgeMs: ssoMaxAge === undefined ? undefined : forFlag('--sso-max-age', parseMaxAge)(ssoMaxAge),
  };
  const api = await session.api();
  const policy = await ((totp ?? ssoMaxAge) ? api.call('updateSignInPolicy', { body }) : api.call('getSignInPolicy'));
  if (session.options.json === true) return session.json(policy);
  session.lines([
    `second factor: ${policy.isSecondFactorRequired ? 'required' : 'optional'}`,
    `SSO max age:   ${policy.ssoMaxAgeMs === undefined ? 'off' : formatDuration(policy.ssoMaxAgeMs)}`,
  ]);
  if (totp === 'required')
    session.info('users without a second factor must now set one up; see who has one with: shoal user ls');
}
