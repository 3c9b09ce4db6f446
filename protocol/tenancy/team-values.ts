/** The roles in a team, highest first. */
export const teamRoles = ['admin', 'developer', 'guest'] as const;

/** The kinds of names that a team can take by being the first to use them. */
export const acquirableKinds = ['stack', 'namespace', 'cluster', 'network'] as const;
export type AcquirableKind = (typeof acquirableKinds)[number];

export const ownedKinds = [...acquirableKinds, 'domain'] as const;

/** What a mesh admin can grant to a team in a cluster, besides single paths and devices. */
export const privileges = [
  'host-access',
  'low-ports',
  'macvlan',
  'nfs',
  'adopt-volumes',
  'unconfined-builds',
  'gpus',
  'kernel-tuning',
  'driver-options',
  'own-hosts',
  'critical',
] as const;

/** The kinds of privileges that name a file on the hosts, as in `path:/srv/models`. */
export const namedPrivilegeKinds = ['path', 'device'] as const;
export type NamedPrivilege = `${(typeof namedPrivilegeKinds)[number]}:${string}`;
export type Privilege = (typeof privileges)[number] | NamedPrivilege;

export const isNamedPrivilege = (text: string): text is NamedPrivilege =>
  namedPrivilegeKinds.some((kind) => text.startsWith(`${kind}:`));

export const isPrivilege = (text: string): text is Privilege =>
  isNamedPrivilege(text) || privileges.some((each) => each === text);

export const pathOfPrivilege = (privilege: NamedPrivilege): string => privilege.slice(privilege.indexOf(':') + 1);

const isPartOfHostAccess = (privilege: Privilege): boolean =>
  privilege === 'gpus' || privilege === 'kernel-tuning' || isNamedPrivilege(privilege);

/** Checks whether one of the held privileges is the needed one, or includes it. What `own-hosts` includes holds only on those hosts. */
export const includesPrivilege = (held: readonly Privilege[], needed: Privilege): boolean =>
  includesOnAllHosts(held, needed) ||
  (held.includes('own-hosts') && includesPrivilege(['host-access', 'low-ports'], needed));

/** Works like `includesPrivilege`, without what `own-hosts` includes. */
export const includesOnAllHosts = (held: readonly Privilege[], needed: Privilege): boolean =>
  held.includes(needed) || (held.includes('host-access') && isPartOfHostAccess(needed));

/** The request header that chooses the team for which new names are acquired. */
export const TEAM_HEADER = 'x-shoal-team';
