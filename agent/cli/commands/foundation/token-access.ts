import { exitCodes } from '../../../../protocol/errors.ts';
import type { AccessToken } from '../../../../protocol/schemas/foundation/user.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { parseName } from '../../parse/values.ts';
import { saveSecret } from '../../save-secret.ts';
import type { Session } from '../../session.ts';
import type { CreateFlags, TokenFamily, TokenFilter } from './token-family.ts';

const roleOf = ({ role, meshRole, scope }: AccessToken): string =>
  [role, meshRole && `mesh ${meshRole}`, scope === 'registry' && 'registry only'].filter(Boolean).join(', ');

/** The tokens with which users and programs use the API and the registry. */
export const accessTokens: TokenFamily = {
  types: ['personal', 'robot', 'session'],
  print: listTokens,
  list: async (api) =>
    (await api.list('listAccessTokens')).map((item) => ({
      ...item,
      item,
      state: item.isExpired ? 'expired' : 'active',
      owner: [item.user, item.team && `team ${item.team}`].filter(Boolean).join(', '),
      role: roleOf(item),
    })),
  consequence: () => 'This revokes the token and closes the shells opened with it.',
  async revoke(session, accessToken) {
    await (await session.api()).call('revokeAccessToken', { params: { accessToken } });
    session.done(`token ${accessToken} revoked`);
  },
};

/** Creates a personal token or a robot. */
export async function createAccessToken(session: Session, flags: CreateFlags, name: string): Promise<void> {
  const { team, meshRole, description, out } = flags;
  const isRobot = flags.type === 'robot';
  if (isRobot && (team ?? meshRole) === undefined)
    throw usageError(
      'a robot needs a team or a mesh role',
      'shoal token create NAME --type robot --team TEAM   (or: --mesh-role guest)',
    );
  const body = {
    type: isRobot ? 'robot' : 'personal',
    name: parseName(name, 'token'),
    description,
    team,
    role: flags.role ?? (isRobot && team !== undefined ? 'developer' : undefined),
    meshRole,
    scope: flags.registryOnly ? 'registry' : undefined,
    expiresInMs: flags.expires,
  } as const;
  const { token, ...created } = await (await session.api()).call('createAccessToken', { body });
  if (out !== undefined) saveSecret(session, out, token);
  else if (session.options.json !== true) session.print(token);
  session.done(`token ${name} ${created.expiresAt ? `expires at ${created.expiresAt}` : 'never expires'}`, {
    ...created,
    ...(out === undefined ? { token } : { file: out }),
  });
  if (meshRole !== undefined) session.suggest(`shoal context set NAME --api URL --token-file ${out ?? 'FILE'}`);
}

async function listTokens(session: Session, isShown: TokenFilter): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'ID', cell: ({ id }) => id },
      { title: 'TYPE', cell: ({ type }) => type },
      { title: 'NAME', cell: ({ name }) => name },
      { title: 'USER', cell: ({ user }) => user },
      { title: 'TEAM', cell: ({ team }) => team },
      { title: 'ROLE', cell: (token) => roleOf(token) || undefined },
      { title: 'ADDRESS', cell: ({ address }) => address },
      { title: 'CREATED', cell: ({ createdAt }) => createdAt },
      {
        title: 'EXPIRES',
        cell: ({ expiresAt = 'never', isExpired }) => (isExpired ? `${expiresAt} (expired)` : expiresAt),
      },
      { title: 'CURRENT', cell: ({ isCurrent }) => (isCurrent ? 'yes' : undefined) },
      { title: 'DESCRIPTION', cell: ({ description }) => description },
    ],
    (await api.list('listAccessTokens')).filter(isShown),
    ({ id }) => id,
    'no tokens',
  );
}

/** Ends all sessions of a user but the current one. `name` defaults to the caller. */
export async function endOtherSessions(session: Session, name: string | undefined): Promise<void> {
  const api = await session.api();
  const me = await api.call('getMe');
  const user = name ?? me.id;
  if (user === me.id && me.signedInWith === undefined)
    throw usageError('a token has no sessions', 'sign in with shoal login URL, or add --user if you are a mesh admin');
  if (user !== me.id && me.role !== 'admin')
    throw new CliError(exitCodes.denied, "only a mesh admin can manage another user's sessions");
  if (user !== me.id && !(await api.list('listUsers')).some((each) => each.name === user))
    throw new CliError(exitCodes.notFound, `user "${user}" does not exist`, { next: 'shoal user ls' });
  const ended = (await api.list('listAccessTokens'))
    .filter((token) => token.type === 'session' && token.user === user && !token.isCurrent)
    .map(({ id }) => id);
  for (const accessToken of ended) await api.call('revokeAccessToken', { params: { accessToken } });
  session.done(`sessions ended: ${ended.length}`, { ended });
}
