import Type from 'typebox';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { UserUpdate } from '../../../../protocol/schemas/foundation/user.ts';
import { QuotaChange } from '../../../../protocol/schemas/tenancy/quota.ts';
import { type OwnedKind, type Ownership, UserName } from '../../../../protocol/schemas/tenancy/team.ts';
import { GrantChange, MembershipChange, TeamChange } from '../../../../protocol/schemas/tenancy/team-requests.ts';
import { EgressSettings } from '../../../../protocol/schemas/traffic/egress.ts';
import { defineKind, type Kind, type Unknown } from '../kind.ts';
import type { Mesh } from '../mesh.ts';
import { isOfCompose, whyTemporary } from '../mesh.ts';

/** Users choose their own passwords, so files cannot create them. */
async function unknownUser(user: string, list: readonly string[], mesh: Mesh): Promise<Unknown | undefined> {
  if (!(await mesh.lacks('listUsers', user))) return undefined;
  return { list, reason: `there is no user ${user}; correct the name, or run: shoal user invite ${user}` };
}

const users = defineKind({
  noun: 'user',
  path: 'users/*',
  name: UserName,
  schema: UserUpdate,
  scalar: 'role',
  needs: 'user.update',
  routes: ['updateUser'],
  read: async (mesh) => (await mesh.list('listUsers')).map((user) => ({ names: [user.name], values: user })),
  unknown: ([user = ''], _, mesh) => unknownUser(user, ['users'], mesh),
  put: ({ names: [user = ''], values }, { api }) => api.call('updateUser', { params: { user }, body: values }),
});

/** Lists the stacks that keep their teams from being pruned. One that this run prunes goes to the bin, so it counts too. */
async function stacksOutsideFiles(mesh: Mesh): Promise<string[]> {
  if (!mesh.options.isPruning) return [];
  const all = [...(await mesh.list('listStacks')), ...(await mesh.list('listStacks', { query: { bin: true } }))];
  return all.flatMap(({ name }) => (mesh.options.stacks?.includes(name) ? [] : name));
}

const teams = defineKind({
  noun: 'team',
  path: 'teams/*',
  name: Name,
  schema: Type.Pick(TeamChange, ['description']),
  resets: { description: '' },
  needs: 'team.put',
  routes: ['putTeam', 'deleteTeam'],
  async read(mesh) {
    const stacks = await stacksOutsideFiles(mesh);
    return mesh.teams.map((team) => ({
      names: [team.name],
      values: team,
      usedBy: stacks.flatMap((name) =>
        mesh.ownerOf('stack', name) === team.name ? `stack ${name} (until it is purged)` : [],
      ),
      omissions: [
        ...(team.invitations ?? []).map(({ user }) => `the open invitation of ${user}`),
        ...team.hosts.flatMap(({ isApproved, hostName }) => (isApproved ? [] : `the request for host ${hostName}`)),
      ],
    }));
  },
  put: ({ names: [team = ''], change }, { api }) => api.call('putTeam', { params: { team }, body: change }),
  remove: ({ names: [team = ''] }, { api }) => api.call('deleteTeam', { params: { team } }),
});

/** It is applied before the members, because an owner cannot be demoted. */
const teamOwners = defineKind({
  noun: 'owner of team',
  path: 'teams/*/owner',
  schema: Type.Object({ owner: UserName }),
  scalar: 'owner',
  needs: 'team.put',
  routes: [],
  read: async (mesh) => mesh.teams.flatMap(({ name, owner }) => (owner ? { names: [name], values: { owner } } : [])),
  unknown: ([team = ''], { owner }, mesh) => unknownUser(owner, ['teams', team, 'members'], mesh),
  put: ({ names: [team = ''], values }, { api }) => api.call('putTeam', { params: { team }, body: values }),
});

const members = defineKind({
  noun: 'member',
  path: 'teams/*/members/*',
  name: UserName,
  schema: MembershipChange,
  scalar: 'role',
  needs: 'membership.put',
  routes: ['putTeamMember', 'deleteTeamMember'],
  read: async (mesh) =>
    mesh.teams.flatMap((team) => team.members.map((member) => ({ names: [team.name, member.user], values: member }))),
  unknown: ([team = '', user = ''], _, mesh) => unknownUser(user, ['teams', team, 'members'], mesh),
  async obstacle([team, user = ''], { role }, mesh) {
    const { invitations = [] } = mesh.teams.find(({ name }) => name === team) ?? {};
    const isInvited = mesh.me.role !== 'admin' && invitations.some((each) => each.user === user && each.role === role);
    return isInvited ? `${user} has not accepted the invitation yet` : undefined;
  },
  put: ({ names: [team = '', user = ''], values }, { api }) =>
    api.call('putTeamMember', { params: { team, user }, body: values }),
  remove: ({ names: [team = '', user = ''] }, { api }) => api.call('deleteTeamMember', { params: { team, user } }),
});

/** It names clusters, so it is applied after them. */
export const grantKind = defineKind({
  noun: 'grant',
  path: 'teams/*/grants/*',
  name: Name,
  schema: GrantChange,
  scalar: 'privileges',
  resets: { privileges: [] },
  isImplicit: true,
  isOfMeshAdmins: true,
  needs: 'grant.set',
  routes: ['setGrant'],
  read: async (mesh) =>
    mesh.teams.flatMap((team) => team.grants.map((grant) => ({ names: [team.name, grant.cluster], values: grant }))),
  async review({ values, before }) {
    const others = new Set(values.privileges).symmetricDifference(new Set(before?.privileges));
    return others.size === 0 ? { changed: [] } : {};
  },
  put: ({ names: [team = '', cluster = ''], values }, { api }) =>
    api.call('setGrant', { params: { team, cluster }, body: values }),
});

const quotas = defineKind({
  noun: 'quota of team',
  path: 'teams/*/quota',
  schema: QuotaChange,
  resets: Object.fromEntries(Object.keys(QuotaChange.properties).map((name) => [name, null])),
  isImplicit: true,
  isOfMeshAdmins: true,
  needs: 'quota.set',
  routes: ['putQuota'],
  read: async (mesh) => (await mesh.list('listQuotas')).map((quota) => ({ names: [quota.team], values: quota })),
  put: ({ names: [team = ''], change }, { api }) => api.call('putQuota', { params: { team }, body: change }),
});

const teamEgress = defineKind({
  noun: 'egress of team',
  path: 'teams/*/egress',
  schema: EgressSettings,
  scalar: 'allowList',
  resets: { allowList: null },
  isImplicit: true,
  isOfMeshAdmins: true,
  needs: 'egress.set',
  routes: ['setEgress'],
  read: async (mesh) => mesh.teams.map(({ name, allowList = null }) => ({ names: [name], values: { allowList } })),
  put: ({ names: [team = ''], values }, { api }) =>
    api.call('setEgress', { params: { type: 'team', name: team }, body: values }),
});

/** Gives a name to a team, or with null to the mesh admins. */
async function assign({ api }: Mesh, kind: OwnedKind, name: string, team: string | null): Promise<unknown> {
  if (kind === 'stack' && (await api.find('getStack', { params: { stack: name } })).item)
    return api.call('transferStack', { params: { stack: name }, body: { team } });
  const params = { kind, name };
  return team === null ? api.call('deleteOwner', { params }) : api.call('setOwner', { params, body: { team } });
}

/** A team can own a name that nothing has. Naming it in its own section would create the thing. */
async function isReserved({ kind, name }: Ownership, mesh: Mesh): Promise<boolean> {
  if (kind === 'domain' || kind === 'namespace') return false;
  const route = ({ stack: 'listStacks', network: 'listNetworks', cluster: 'listClusters' } as const)[kind];
  return (await mesh.list(route)).every((each) => each.name !== name);
}

const ownersOf = (kind: OwnedKind): Kind =>
  defineKind({
    noun: `team of ${kind}`,
    path: kind === 'domain' ? 'domains/*' : `${kind}s/*/team`,
    schema: Type.Object({ team: Name }),
    scalar: 'team',
    isOfMeshAdmins: true,
    needs: 'owner.claim',
    routes: ['setOwner', 'deleteOwner', 'transferStack'],
    async read(mesh) {
      const stacks = kind === 'stack' ? await mesh.list('listStacks') : [];
      const networks = kind === 'network' ? await mesh.list('listNetworks') : [];
      const withParts = kind === 'network' ? await mesh.allStacks() : [];
      const ofCompose = networks.filter((network) => isOfCompose(network, withParts));
      const derived = [...stacks.filter(whyTemporary), ...ofCompose].map(({ name }) => name);
      const owned = mesh.teams.flatMap((team) => team.owned.filter((each) => each.kind === kind));
      return Promise.all(
        owned.map(async (each) => {
          // A new team gets the namespace of its name.
          const isGiven = kind === 'namespace' && each.name === each.team;
          const isDerived = isGiven || derived.includes(each.name) || (await isReserved(each, mesh));
          return { names: [each.name], values: each, only: isDerived ? [] : undefined };
        }),
      );
    },
    put: ({ names: [name = ''], values }, mesh) => assign(mesh, kind, name, values.team),
    remove: ({ names: [name = ''] }, mesh) => assign(mesh, kind, name, null),
  });

const unreserved = (texts: readonly string[], team: string, mesh: Mesh) =>
  texts
    .map((text) => text.split('/') as [OwnedKind, string])
    .filter(([kind, name]) => mesh.ownerOf(kind, name) !== team);

const reservedNames = defineKind({
  noun: 'reserved names of team',
  path: 'teams/*/reservedNames',
  schema: Type.Object({ names: Type.Array(Type.String({ pattern: '^(stack|network|cluster)/[a-z0-9-]+$' })) }),
  scalar: 'names',
  needs: 'owner.claim',
  routes: [],
  read: (mesh) =>
    Promise.all(
      mesh.teams.map(async ({ name: team, owned }) => {
        const names: string[] = [];
        for (const each of owned) if (await isReserved(each, mesh)) names.push(`${each.kind}/${each.name}`);
        // A new team gets the stack of its name.
        const others = names.filter((name) => name !== `stack/${team}`).sort();
        return { names: [team], values: { names: others }, only: others.length > 0 ? ['names'] : [] };
      }),
    ),
  review: async ({ names: [team = ''], values }, mesh) =>
    unreserved(values.names, team, mesh).length === 0 ? { changed: [] } : {},
  async put({ names: [team = ''], values }, mesh) {
    for (const [kind, name] of unreserved(values.names, team, mesh)) await assign(mesh, kind, name, team);
  },
});

/** Users, teams, and what teams own. A name gets its owner before the thing is created, and a stack before the names that it takes along. */
export const teamKinds: readonly Kind[] = [
  users,
  teams,
  teamOwners,
  members,
  quotas,
  teamEgress,
  ...(['cluster', 'stack', 'network', 'namespace', 'domain'] as const).map(ownersOf),
  reservedNames,
];
