import type { Token } from '../../../../protocol/schemas/foundation/join-token.ts';
import { usageError } from '../../cli-error.ts';
import { tokenRequestOf } from '../../flags/join-token.ts';
import { saveSecret } from '../../save-secret.ts';
import type { Session } from '../../session.ts';
import type { CreateFlags, TokenFamily, TokenFilter } from './token-family.ts';

const EXPIRES_MS = 24 * 3_600_000;

/** The tokens with which hosts join the mesh. */
export const joinTokens: TokenFamily = {
  types: ['join'],
  print: listTokens,
  list: async (api) =>
    (await api.list('listTokens')).map((item) => ({
      item,
      id: item.id,
      type: 'join',
      state: stateOf(item),
      name: item.description,
      expiresAt: item.expiresAt,
    })),
  consequence: (id) => `This revokes token ${id}. Hosts that already joined with it remain members.`,
  async revoke(session, id) {
    await (await session.api()).call('revokeToken', { params: { token: id } });
    session.done(`token ${id} revoked`);
  },
};

/** `name` is empty if none was given. */
export async function createJoinToken(session: Session, flags: CreateFlags, name: string): Promise<void> {
  if (name !== '' && flags.worker !== true)
    throw usageError('only the join token of a worker has a name', 'shoal host add --name NAME');
  const body = tokenRequestOf({ expires: EXPIRES_MS, ...flags, name: name || undefined });
  const created = await (await session.api()).call('createToken', { body });
  if (flags.out !== undefined) {
    saveSecret(session, flags.out, created.token);
    if (session.options.json === true) session.json({ ...created, token: undefined, file: flags.out });
    else session.info(`token ${created.id} written to ${flags.out}`);
  } else if (session.options.json === true) session.json(created);
  else session.print(created.token);
  session.suggest(
    'copy the token to a file on the new host, then run there: sudo SHOAL_TOKEN_FILE=FILE ./install.sh --join',
  );
}

function stateOf(token: Token): string {
  if (token.revoked) return 'revoked';
  if (Date.parse(token.expiresAt) <= Date.now()) return 'expired';
  return token.usedBy.length >= token.maxUses ? 'used up' : 'ready';
}

async function listTokens(session: Session, isShown: TokenFilter): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'TOKEN', cell: (token) => token.id },
      { title: 'STATE', cell: stateOf, isState: true },
      { title: 'USED', cell: (token) => `${token.usedBy.length}/${token.maxUses}`, isNumber: true },
      { title: 'EXPIRES', cell: (token) => token.expiresAt },
      { title: 'DESCRIPTION', cell: (token) => token.description },
    ],
    isShown({ type: 'join' }) ? await api.list('listTokens') : [],
    (token) => token.id,
    'no join tokens; to add a host: shoal host add',
  );
}
