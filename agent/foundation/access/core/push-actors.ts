import type { Actor } from '../../catalog/core/permission.ts';

/** Names the actor of git pushes to a stack that has no team. No user or token can have such a name. */
export const TEAMLESS_PUSH = 'git:push';

/** Returns the actor of git pushes to a team's stacks. */
export const teamPushActor = (team: string): Actor => ({
  id: `git:${team}/push`,
  role: 'member',
  teams: [{ team, role: 'developer' }],
});
