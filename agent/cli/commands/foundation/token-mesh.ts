import { usageError } from '../../cli-error.ts';
import { parseName } from '../../parse/values.ts';
import { saveSecret } from '../../save-secret.ts';
import type { Session } from '../../session.ts';
import type { CreateFlags, TokenFamily } from './token-family.ts';

/** Mesh-wide API tokens, which belong to no user or team and do not expire. The API calls them credentials. */
export const meshTokens: TokenFamily = {
  types: ['mesh'],
  create: createCredential,
  print: listCredentials,
  list: async (api) =>
    (await api.list('listCredentials')).map((item) => ({
      item,
      id: item.id,
      type: 'mesh',
      state: 'active',
      role: item.role,
      name: item.description,
    })),
  consequence: (name) => `This revokes the API token of ${name} and closes the shells opened with it.`,
  async revoke(session, name) {
    await (await session.api()).call('revokeCredential', { params: { credential: name } });
    session.done(`credential ${name} revoked`);
  },
};

async function createCredential(session: Session, flags: CreateFlags, name: string): Promise<void> {
  const id = parseName(name, 'credential');
  const { role = 'guest', description, out } = flags;
  if (role === 'developer') throw usageError('--role of a mesh token must be guest or admin');
  const api = await session.api();
  const created = await api.call('createCredential', { body: { id, role, description } });
  if (out !== undefined) {
    saveSecret(session, out, created.token);
    if (session.options.json === true) session.json({ ...created, token: undefined, file: out });
    else session.info(`token for ${id} (${role}) written to ${out}`);
  } else if (session.options.json === true) session.json(created);
  else session.print(created.token);
  const addContext = `shoal context add NAME --api URL --token-file ${out ?? 'FILE'}`;
  session.suggest(out === undefined ? `save the token in a file, then run: ${addContext}` : addContext);
}

async function listCredentials(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'CREDENTIAL', cell: ({ id }) => id },
      { title: 'ROLE', cell: ({ role }) => role },
      { title: 'CREATED', cell: ({ createdAt }) => createdAt },
      { title: 'DESCRIPTION', cell: ({ description }) => description },
    ],
    await api.list('listCredentials'),
    ({ id }) => id,
    'no credentials',
  );
}
