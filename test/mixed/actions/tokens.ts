import { PASSING_USER, TOKEN_PREFIX } from '../test-app.ts';
import { type Action, intentOf, sends, type Turn } from './action.ts';
import { hasPassingUser, sentBy } from './teams.ts';

const YEAR_MS = 365 * 86_400_000;

/** The release's name is new in each step. */
const nameOf = ({ release }: Turn) => `${TOKEN_PREFIX}${release.name.replaceAll('.', '-')}`;

const keepSecret =
  ({ run }: Turn) =>
  ({ token }: { readonly token: string }) =>
    void run.journal.secrets.add(token);

/** API tokens. Each belongs to something that users also remove: the passing user, the team blue, or only itself. */
export const tokenActions: Readonly<Record<string, Action>> = {
  'create-token': {
    features: ['teams'],
    weight: 0.5,
    routes: ['createAccessToken'],
    async choose(turn) {
      if (!(await hasPassingUser(turn))) return;
      const body = { name: nameOf(turn), expiresInMs: YEAR_MS };
      const command = `token create ${body.name} --expires 365d`;
      const request = { command, note: `as ${PASSING_USER}`, request: { body }, after: keepSecret(turn) };
      return sentBy(turn, PASSING_USER, intentOf('createAccessToken', request));
    },
  },
  'create-team-robot': sends('createAccessToken', { features: ['teams'], weight: 0.5, isForAdmins: true }, (turn) => {
    const body = { type: 'robot', name: nameOf(turn), team: 'blue', role: 'developer', expiresInMs: YEAR_MS } as const;
    const command = `token create ${body.name} --type robot --team blue --role developer --expires 365d`;
    return { command, request: { body }, after: keepSecret(turn) };
  }),
  'create-mesh-robot': sends('createAccessToken', { features: [], weight: 0.2, isForAdmins: true }, (turn) => {
    const body = { name: nameOf(turn), meshRole: 'guest' } as const;
    return { command: `token create ${body.name} --mesh-role guest`, request: { body }, after: keepSecret(turn) };
  }),
  'revoke-token': sends('revokeAccessToken', { features: [], weight: 0.3, isForAdmins: true }, async (turn) => {
    const listed = await turn.client.list('listAccessTokens');
    const { id } = turn.recent(listed.filter(({ name }) => name?.startsWith(TOKEN_PREFIX))) ?? {};
    return id === undefined ? undefined : { command: `token rm ${id}`, request: { params: { accessToken: id } } };
  }),
};
