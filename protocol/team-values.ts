/** The roles in a team, highest first. */
export const teamRoles = ['admin', 'developer', 'guest'] as const;

/** The kinds of names that a team can take by being the first to use them. */
export const claimableKinds = ['group', 'namespace', 'cluster', 'network'] as const;
export type ClaimableKind = (typeof claimableKinds)[number];

export const ownedKinds = [...claimableKinds, 'domain'] as const;

/** What a mesh admin can grant to a team in a cluster. */
export const privileges = ['host-access', 'low-ports', 'macvlan', 'nfs', 'adopt-volumes', 'unconfined-builds'] as const;
export type Privilege = (typeof privileges)[number];

/** The request header that chooses the team for which new names are claimed. */
export const TEAM_HEADER = 'x-shoal-team';
