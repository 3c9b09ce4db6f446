import type { CreatedAccessToken } from '../../../../protocol/schemas/foundation/user.ts';
import { usageError } from '../../cli-error.ts';
import { parseName } from '../../parse/values.ts';
import { saveSecret } from '../../save-secret.ts';
import type { Session } from '../../session.ts';
import type { CreateFlags, TokenFamily, TokenType } from './token-family.ts';

/** The tokens of users and teams. */
export const accessTokens: TokenFamily = {
  types: ['personal', 'robot', 'session'],
  create: createToken,
  print: listTokens,
  list: async (api) =>
    (await api.list('listAccessTokens')).map((item) => ({
      ...item,
      item,
      state: Date.parse(item.expiresAt) <= Date.now() ? 'expired' : 'active',
      owner: [item.user, item.team && `team ${item.team}`].filter(Boolean).join(', '),
      role: [item.role, item.scope === 'registry' && 'registry only'].filter(Boolean).join(', '),
    })),
  consequence: () => 'This revokes the token and closes the shells opened with it.',
  async revoke(session, accessToken) {
    await (await session.api()).call('revokeAccessToken', { params: { accessToken } });
    session.done(`token ${accessToken} revoked`);
  },
};

async function createToken(session: Session, flags: CreateFlags, name: string): Promise<void> {
  const { token, ...created } = await requestToken(session, flags, parseName(name, 'token'));
  const { out } = flags;
  if (out !== undefined) saveSecret(session, out, token);
  else if (session.options.json !== true) session.print(token);
  session.done(`token ${created.name} expires at ${created.expiresAt}`, {
    ...created,
    ...(out === undefined ? { token } : { file: out }),
  });
}

async function requestToken(session: Session, flags: CreateFlags, name: string): Promise<CreatedAccessToken> {
  const { type, team, role, registryOnly, expires: expiresInMs } = flags;
  const common = { name, expiresInMs, scope: registryOnly ? 'registry' : undefined } as const;
  const api = await session.api();
  if (type !== 'robot') return api.call('createAccessToken', { body: { ...common, team, role } });
  if (team === undefined) throw usageError('a robot needs a team', 'shoal token create NAME --type robot --team TEAM');
  return api.call('createRobot', { params: { team }, body: { ...common, role: role ?? 'developer' } });
}

async function listTokens(session: Session, types: readonly TokenType[]): Promise<void> {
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
    (await api.list('listAccessTokens')).filter(({ type }) => types.includes(type)),
    ({ id }) => id,
    'no tokens',
  );
}
