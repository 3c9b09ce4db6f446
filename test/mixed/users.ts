import type { Run } from './run.ts';
import type { PASSING_USER } from './test-app.ts';
import { stacks, TEAM_DOMAIN } from './test-app.ts';

/** The users besides the mesh admin, with their first roles. No action gives eve's team anything, so she may see nothing. */
const roles = {
  ann: { red: 'admin', blue: 'admin' },
  bob: { red: 'developer' },
  cat: { blue: 'developer' },
  gus: { red: 'guest' },
  eve: { outsiders: 'admin' },
} as const;
export type UserName = 'admin' | typeof PASSING_USER | keyof typeof roles;

export const PASSWORD = 'correct horse battery staple';

export const teams = ['red', 'blue'] as const;

/** Invites the users and signs them in. */
export async function createUsers(run: Run): Promise<void> {
  for (const user of Object.keys(roles)) {
    const { secret } = await run.require('createInvitation', { body: { user, role: 'member' } });
    const body = { secret, user, password: PASSWORD };
    const { token } = await run.require('acceptInvitation', { body });
    run.tokens.set(user as UserName, token);
    run.journal.secrets.add(token);
  }
}

/** Creates the teams with their users. */
export async function enrolUsers(run: Run): Promise<void> {
  for (const team of [...teams, 'outsiders']) await run.require('putTeam', { params: { team }, body: {} });
  await createUsers(run);
  for (const [user, memberships] of Object.entries(roles)) {
    for (const [team, role] of Object.entries(memberships))
      await run.require('putTeamMember', { params: { team, user }, body: { role } });
  }
  // The admin of a team can only invite.
  for (const params of [
    { team: 'red', user: 'cat' },
    { team: 'blue', user: 'bob' },
  ])
    await run.client('ann', 'h1').send('putTeamMember', { params, body: { role: 'developer' } });
  if (run.layout.features.includes('grants')) {
    // A stack that a mesh admin creates would otherwise have no team, and so every right.
    const body = { team: 'red' };
    for (const name of stacks.slice(0, 2)) await run.require('setOwner', { params: { kind: 'stack', name }, body });
    await run.require('setOwner', { params: { kind: 'domain', name: TEAM_DOMAIN }, body });
    return;
  }
  // Few runs would reach a quota that they had to set first.
  if (run.dice.chance('red has a quota'))
    await run.require('putQuota', { params: { team: 'red' }, body: { containers: run.dice.int('quota', 2, 6) } });
}
