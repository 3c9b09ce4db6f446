import { CLUSTER, PASSING_USER, SHARED_NAMESPACE, stacks } from '../test-app.ts';
import { PASSWORD, teams, type UserName } from '../users.ts';
import { type Action, flags, type Intent, intentOf, sends, type Turn } from './action.ts';

const features = ['teams'] as const;
const clusters = { features: ['teams', 'hosts'], isForAdmins: true } as const;
const team = ({ dice }: Turn) => dice.pick('team', teams);

const named = (turn: Turn, kind: 'stack' | 'namespace') => ({
  kind,
  name: kind === 'stack' ? turn.stackName() : SHARED_NAMESPACE,
});

const hasCluster = async ({ client }: Turn) => (await client.list('listClusters')).some(({ name }) => name === CLUSTER);

const PUBLIC_KEY = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIHCTo5S8UphOfa4lmrTUYz+Zt6mVvjvWS6Pk5R2y/c5n laptop';

export const hasPassingUser = async ({ run, client }: Turn) =>
  (await run.client('admin', client.host).list('listUsers')).some(({ name }) => name === PASSING_USER);

/** Finds an open invitation, which only its user can answer. */
async function invitation({ run, client }: Turn) {
  for (const team of teams) {
    const [found] = (await run.client('admin', client.host).get('getTeam', { params: { team } }))?.invitations ?? [];
    if (found !== undefined) return { team, user: found.user as UserName };
  }
  return undefined;
}

const answerInvitation = (isAccepted: boolean): Action => ({
  features,
  weight: 1,
  routes: ['answerTeamInvitation'],
  async choose(turn) {
    const { team, user } = (await invitation(turn)) ?? {};
    if (team === undefined || user === undefined) return;
    const command = `team join ${team}${flags({ decline: !isAccepted })}`;
    const request = { params: { team }, body: { isAccepted } };
    return sentBy(turn, user, intentOf('answerTeamInvitation', { command, note: `as ${user}`, request }));
  },
});

export const sentBy = ({ run }: Turn, user: UserName, intent: Intent): Intent => ({
  ...intent,
  send: ({ host }) => intent.send(run.client(user, host)),
});

/** Picks a user who is in a team, or one who is not. */
async function member({ client, dice }: Turn, isInTeam: boolean) {
  const [chosenTeam, chosenUser] = String(dice.fixed('member')).split(' ');
  if (chosenTeam && chosenUser) return { team: chosenTeam, user: chosenUser };
  const pairs = (await client.list('listTeams')).flatMap(({ name: team, members }) =>
    ['bob', 'cat', 'gus'].flatMap((user) =>
      team !== 'outsiders' && members.some((each) => each.user === user) === isInTeam ? { team, user } : [],
    ),
  );
  return dice.among('member', pairs, ({ team, user }) => `${team} ${user}`);
}

/** Teams, their members, what they own and their quotas. */
export const teamActions: Readonly<Record<string, Action>> = {
  'transfer-stack': sends('transferStack', { features, weight: 3 }, async (turn) => {
    const [{ name: stack } = {}, to] = [await turn.stack(), turn.dice.chance('to admins', 0.2) ? null : team(turn)];
    if (stack === undefined) return;
    const request = { params: { stack }, body: { team: to } };
    return { command: `stack transfer ${stack} ${to ?? '--to-admins'} --yes`, request };
  }),
  'transfer-namespace': sends('setOwner', { features, weight: 1 }, (turn) => {
    const [name, to] = [SHARED_NAMESPACE, team(turn)];
    return {
      command: `team transfer namespace ${name} ${to}`,
      request: { params: { kind: 'namespace', name }, body: { team: to } },
    };
  }),
  'assign-domain': sends('setOwner', { features: ['teams', 'routes'], weight: 1, isForAdmins: true }, (turn) => {
    const [name, to] = [turn.dice.pick('domain', ['red.test', 'blue.test']), team(turn)];
    return {
      command: `team transfer domain ${name} ${to}`,
      request: { params: { kind: 'domain', name }, body: { team: to } },
    };
  }),
  'release-name': sends('deleteOwner', { features, weight: 0.7, isForAdmins: true }, async ({ client, dice }) => {
    const inUse = (await client.list('listStacks')).map(({ name }) => name);
    const owned = (await client.list('listTeams')).flatMap((each) => (each.name === 'outsiders' ? [] : each.owned));
    const free = owned.filter(({ kind, name }) =>
      kind === 'stack' ? stacks.some((each) => each === name) && !inUse.includes(name) : name === SHARED_NAMESPACE,
    );
    const { kind, name } = dice.among('name', free, (each) => each.name) ?? {};
    if (kind === undefined || name === undefined) return;
    return { command: `team transfer ${kind} ${name} --to-admins`, request: { params: { kind, name } } };
  }),
  'claim-name': sends('setOwner', { features, weight: 0.7 }, (turn) => {
    const params = named(turn, turn.dice.pick('kind', ['stack', 'namespace']));
    const body = { team: team(turn), from: null };
    return { command: `team transfer ${params.kind} ${params.name} ${body.team} --unowned`, request: { params, body } };
  }),
  'create-team': sends('putTeam', { features, weight: 0.5, isForAdmins: true }, () => ({
    command: 'team set blue --owner ann',
    request: { params: { team: 'blue' }, body: { owner: 'ann' } },
  })),
  'delete-team': sends('deleteTeam', { features, weight: 0.4, isForAdmins: true }, () => ({
    command: 'team rm blue',
    request: { params: { team: 'blue' } },
  })),
  'add-member': sends('putTeamMember', { features, weight: 1.2 }, async (turn) => {
    const params = (await member(turn, turn.dice.chance('is in the team'))) ?? { team: team(turn), user: 'gus' };
    const role = turn.dice.pick('role', ['guest', 'developer', 'developer', 'admin']);
    return {
      command: `team member set ${params.team} ${params.user} --role ${role}`,
      request: { params, body: { role } },
      // For a new member, a team's admin only sends an invitation, and gets 202.
      changes: { sets: { [`mesh team ${params.team} member ${params.user}`]: role } },
    };
  }),
  'invite-member': {
    features,
    weight: 0.5,
    routes: ['putTeamMember'],
    async choose(turn) {
      const params = await member(turn, false);
      if (params === undefined) return;
      const command = `team member set ${params.team} ${params.user} --role developer`;
      const request = { params, body: { role: 'developer' } } as const;
      return sentBy(turn, 'ann', intentOf('putTeamMember', { command, note: 'as ann', request }));
    },
  },
  'remove-member': sends('deleteTeamMember', { features, weight: 0.5 }, async (turn) => {
    const params = await member(turn, true);
    return params && { command: `team member rm ${params.team} ${params.user}`, request: { params } };
  }),
  'create-user': sends(
    'createInvitation',
    { features, weight: 0.4, isForAdmins: true, alsoWrites: ['acceptInvitation'] },
    async (turn) => {
      if (await hasPassingUser(turn)) return;
      return {
        command: `user invite ${PASSING_USER}`,
        request: { body: { user: PASSING_USER, role: 'member' } },
        async after({ secret }, { host }) {
          const body = { secret, user: PASSING_USER, password: PASSWORD };
          const { token } = (await turn.run.client('admin', host).get('acceptInvitation', { body })) ?? {};
          if (token === undefined) return;
          turn.run.tokens.set(PASSING_USER, token);
          turn.run.journal.secrets.add(token);
        },
      };
    },
  ),
  'add-ssh-key': {
    features,
    weight: 0.4,
    routes: ['addSshKey'],
    async choose(turn) {
      if (!(await hasPassingUser(turn))) return;
      const request = { body: { publicKey: PUBLIC_KEY } };
      const command = 'user ssh-key add id_ed25519.pub';
      return sentBy(turn, PASSING_USER, intentOf('addSshKey', { command, note: `as ${PASSING_USER}`, request }));
    },
  },
  'remove-user': sends('deleteUser', { features, weight: 0.4, isForAdmins: true }, async (turn) =>
    (await hasPassingUser(turn))
      ? { command: `user rm ${PASSING_USER}`, request: { params: { user: PASSING_USER } } }
      : undefined,
  ),
  'accept-invitation': answerInvitation(true),
  'decline-invitation': answerInvitation(false),
  'set-quota': sends('putQuota', { features, weight: 0.7, isForAdmins: true }, (turn) => {
    const [params, containers, volumes] = [
      { team: team(turn) },
      turn.dice.int('containers', 3, 12),
      turn.dice.int('volumes', 1, 4),
    ];
    const command = `team set ${params.team} --containers ${containers} --volumes ${volumes}`;
    return { command, request: { params, body: { containers, volumes } } };
  }),
  'create-cluster': sends('putCluster', { ...clusters, weight: 0.3, isOpening: true }, () => ({
    command: `host cluster set ${CLUSTER} --team red`,
    request: { params: { cluster: CLUSTER }, body: { selector: [] } },
    after: async (_, client) => {
      if (client.user === 'admin')
        await client.send('setOwner', { params: { kind: 'cluster', name: CLUSTER }, body: { team: 'red' } });
    },
  })),
  'delete-cluster': sends('deleteCluster', { ...clusters, weight: 0.4 }, async (turn) =>
    (await hasCluster(turn))
      ? { command: `host cluster rm ${CLUSTER}`, request: { params: { cluster: CLUSTER } } }
      : undefined,
  ),
  'add-cluster-host': sends('addClusterHost', { ...clusters, hostsMin: 3, weight: 0.7 }, async (turn) => {
    if (!(await hasCluster(turn))) return;
    const unused = (await turn.client.list('listHosts')).filter(({ containers }) => containers === 0);
    const params = { cluster: CLUSTER, host: turn.dice.among('host', unused, ({ name }) => name)?.name ?? turn.host() };
    return { command: `host cluster set ${CLUSTER} --add-host ${params.host}`, request: { params } };
  }),
  'remove-cluster-host': sends('removeClusterHost', { ...clusters, weight: 1 }, async ({ client }) => {
    const { name: host } =
      (await client.list('listHosts')).find(({ labels }) => Object.values(labels).includes(CLUSTER)) ?? {};
    if (host === undefined) return;
    return {
      command: `host cluster set ${CLUSTER} --remove-host ${host}`,
      request: { params: { cluster: CLUSTER, host } },
    };
  }),
};
