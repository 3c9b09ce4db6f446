import type { Session } from '../../session.ts';
import type { TokenFamily, TokenFilter } from './token-family.ts';

/** The unused one-time links that create a user or reset a password. */
export const invitations: TokenFamily = {
  types: ['invitation'],
  print: listInvitations,
  list: async (api) =>
    (await api.list('listInvitations')).map((item) => ({
      ...item,
      item,
      type: 'invitation',
      state: 'ready',
      name: item.isPasswordReset ? 'password reset' : undefined,
      owner: [item.user, item.team && `team ${item.team}`].filter(Boolean).join(', '),
      role: item.role === 'member' ? (item.teamRole ?? item.role) : item.role && `mesh ${item.role}`,
    })),
  consequence: () => 'This revokes the one-time link.',
  async revoke(session, invitation) {
    await (await session.api()).call('revokeInvitation', { params: { invitation } });
    session.done(`invitation ${invitation} revoked`);
  },
};

async function listInvitations(session: Session, isShown: TokenFilter): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'ID', cell: ({ id }) => id },
      { title: 'USER', cell: ({ user }) => user },
      { title: 'ROLE', cell: ({ role }) => role ?? '(password reset)' },
      { title: 'TEAM', cell: ({ team, teamRole }) => team && `${team} (${teamRole})` },
      { title: 'BY', cell: ({ createdBy }) => createdBy },
      { title: 'EXPIRES', cell: ({ expiresAt }) => expiresAt },
    ],
    (await api.list('listInvitations')).filter(({ user }) => isShown({ type: 'invitation', user })),
    ({ id }) => id,
    'no unused links',
  );
}
