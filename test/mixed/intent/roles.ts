// Who may send each write, as docs/people/teams.md and the API's descriptions say. This table must import none of the product's rules,
// or it would share their mistakes. A write without a row is for mesh admins only.

import type { ApiItem, RouteName, UntypedRequest } from '../../../protocol/api-client.ts';
import { type Client, isAccepted, kindOf, type Reply, type Sent } from '../client.ts';
import type { Run } from '../run.ts';

const ROLES = ['guest', 'developer', 'admin'] as const;
type Kind = 'stack' | 'team' | 'namespace' | 'network' | 'cluster';
type Role = (typeof ROLES)[number];

/** A role in the team that owns something. `any` is for what the table does not decide, such as whom an invitation is for. */
type Demand =
  | {
      readonly role: Role;
      readonly kind: Kind;
      readonly name: string;
    }
  | 'mesh admin'
  | 'any';
type Verdict = 'allowed' | 'forbidden' | 'either';

type Rows = {
  readonly [N in RouteName]?: (request: Sent<N>, admin: Client) => readonly Demand[] | Promise<readonly Demand[]>;
};

const developer = (stack: string | undefined): Demand =>
  stack === undefined ? 'mesh admin' : { role: 'developer', kind: 'stack', name: stack };
const teamAdmin = (name: string): Demand => ({ role: 'admin', kind: 'team', name });
function imageAdmin({ params }: { readonly params: { readonly repository: string } }): Demand[] {
  const [name = ''] = params.repository.split('/');
  // The cache of a team's upstream images is named after the team.
  return [
    name.endsWith('.team.shoal')
      ? teamAdmin(name.replace('.team.shoal', ''))
      : { role: 'admin', kind: 'namespace', name },
  ];
}
/** Only mesh admins choose an off-site place, unless the stack's schedule has it already. */
const forPlaces = (places: readonly string[] = []): Demand[] =>
  places.some((place) => place !== 'mesh') ? ['any'] : [];

/** A developer of a stack's team may send each of these for that stack. */
const OF_DEVELOPERS =
  `setSecret deleteSecret saveStackSettings rollbackStack planStackRollback setStack deleteStack undeleteStack
  renameStack planStackRename connectStack planGitStack confirmPush disconnectStack setWebhook approvePreview
  deploy planDeployment scale rollBack restartApp actOnStack actOnRollout putApp deleteApp undeploy createVersion deleteVersion
  putAutoscaler deleteAutoscaler startRun stopRun addRoute planRoutes deleteRoute
  putBuildDefinition deleteBuildDefinition startBuild cancelBuild rerunBuild buildUpload uploadBuildContext
  createVolume moveVolume resetVolume deleteVolume updateVolume failOverVolume deleteOldCopy switchToOldCopy convertOldCopy
  createDatabase adoptDatabase deleteDatabase convertDatabase upgradeDatabase importDatabase uploadDatabaseDump
  rotateDatabasePassword uploadBackup setForkLimits setStackForge setUpdates startUpdate`.split(/\s+/);

const ofDeploy = ({ params, body }: Sent<'planStack'>) =>
  [params.stack, ...(body?.promote ? [body.promote.from] : [])].map(developer);
const ofRestore = ({ params, body }: Sent<'planRestore'>) =>
  [params.stack, ...(body?.as ? [body.as] : [])].map(developer);

const rows: Rows = {
  ...Object.fromEntries(
    OF_DEVELOPERS.map((route) => [route, ({ params }: Sent<'deleteStack'>) => [developer(params.stack)]]),
  ),
  deployStack: ofDeploy,
  planStack: ofDeploy,
  restoreStack: ofRestore,
  planRestore: ofRestore,
  linkDatabase: ({ params, body }) => [params.stack, body?.stack].map(developer),
  unlinkDatabase: ({ params, body }) => [
    developer(body?.stack),
    ...(params.stack === body?.stack ? [] : ['any' as const]),
  ],
  async setPreviews({ params, body }, admin) {
    // Only an admin lets previews begin to copy the data.
    const isNew = body?.copiesData && !(await admin.get('getPreviews', { params }))?.copiesData;
    return [{ role: isNew ? 'admin' : 'developer', kind: 'stack', name: params.stack }];
  },
  createBackup: ({ body }) => [developer(body?.stack), ...forPlaces(body?.places)],
  setBackupSchedule: ({ body }) => [developer(body?.stack), ...forPlaces(body?.places)],
  async deleteBackup({ params }, admin) {
    const [backup] = await admin.list('listBackups', { query: { id: params.backup } });
    if (backup === undefined) return ['any'];
    return [backup.places.some((place) => place !== 'mesh') ? 'mesh admin' : developer(backup.stack)];
  },
  async actOnContainer({ params }, admin) {
    const container = await admin.get('getContainer', { params: { container: params.container } });
    return [container ? developer(container.stack) : 'any'];
  },
  async cancelOperation({ params }, admin) {
    const operation = await admin.get('getOperation', { params });
    return [operation && 'stack' in operation && operation.stack ? developer(operation.stack) : 'any'];
  },
  // The forge has the webhook's secret, and no user.
  deliverWebhook: () => ['any'],

  deleteImage: imageAdmin,
  deleteRepository: imageAdmin,
  changeRepository: imageAdmin,
  preheatImage: () => ['any'],
  createNetwork: ({ body }) => [{ role: 'developer', kind: 'network', name: body?.name ?? '' }],
  deleteNetwork: ({ params }) => [{ role: 'developer', kind: 'network', name: params.network }],

  transferStack: ({ params, body }) => [
    { role: 'admin', kind: 'stack', name: params.stack },
    body?.team ? teamAdmin(body.team) : 'mesh admin',
  ],
  async setOwner({ params: { kind, name }, body }, admin) {
    if (kind === 'domain' || body === undefined) return ['mesh admin'];
    const teams = await admin.list('listTeams');
    const owner = teams.find(({ owned }) => owned.some((each) => each.kind === kind && each.name === name));
    // A developer can claim a free name, and ask for one that their team has already.
    const isClaim = body.from === null || owner === undefined || owner.name === body.team;
    const ofOwner: Demand = { role: isClaim ? 'developer' : 'admin', kind: kind as Kind, name };
    return [{ role: 'developer', kind: 'team', name: body.team }, ofOwner, 'any'];
  },
  putTeam: ({ params }) => [teamAdmin(params.team), 'any'],
  putTeamMember: ({ params }) => [teamAdmin(params.team)],
  deleteTeamMember: ({ params }) => [teamAdmin(params.team)],
  answerTeamInvitation: () => ['any'],
  addSshKey: () => ['any'],
  createAccessToken({ body }) {
    if (body?.meshRole !== undefined) return ['mesh admin'];
    return [body?.type === 'robot' ? teamAdmin(body.team ?? '') : 'any'];
  },
  async revokeAccessToken({ params }, admin) {
    const token = (await admin.list('listAccessTokens')).find(({ id }) => id === params.accessToken);
    if (token?.type !== 'robot') return ['any'];
    return [token.team === undefined ? 'mesh admin' : teamAdmin(token.team)];
  },
  putCluster: ({ params }) => [{ role: 'admin', kind: 'cluster', name: params.cluster }],
  deleteCluster: ({ params }) => [{ role: 'admin', kind: 'cluster', name: params.cluster }],
  addClusterHost: ({ params }) => [{ role: 'admin', kind: 'cluster', name: params.cluster }],
  removeClusterHost: ({ params }) => [{ role: 'admin', kind: 'cluster', name: params.cluster }],
};

/** A declared resource, such as a notification channel, belongs to a team if the request names one. */
function ofOthers({ query }: UntypedRequest): Demand[] {
  const { team } = (query ?? {}) as { readonly team?: string };
  return [team === undefined ? 'mesh admin' : teamAdmin(team)];
}

type Teams = readonly ApiItem<'listTeams'>[];

async function judge(demand: Demand, user: string, teams: Teams, admin: Client): Promise<Verdict> {
  if (typeof demand === 'string') return demand === 'any' ? 'either' : 'forbidden';
  const { kind, role } = demand;
  const hasRole = ({ members }: Teams[number]) =>
    members.some((each) => each.user === user && ROLES.indexOf(each.role) >= ROLES.indexOf(role));
  const name = kind === 'stack' ? await admin.currentNameOf(demand.name) : demand.name;
  const owner = teams.find((team) =>
    kind === 'team' ? team.name === name : team.owned.some((each) => each.kind === kind && each.name === name),
  );
  if (owner !== undefined) return hasRole(owner) ? 'allowed' : 'forbidden';
  // What exists without a team belongs to the mesh admins. A free name goes to the team of the user who creates it.
  const isTaken =
    kind === 'team' ||
    (kind === 'namespace' && (await admin.list('listRepositories', { query: { prefix: `${name}/` } })).length > 0) ||
    (kind === 'stack' && (await admin.get('getStack', { params: { stack: name } })));
  return !isTaken && teams.some(hasRole) ? 'either' : 'forbidden';
}

/** Says whether the table allows a request, by the teams that the user's member lists now. */
async function verdictOf<N extends RouteName>(
  run: Run,
  { user, host }: Client,
  route: N,
  request: Sent<N>,
): Promise<Verdict> {
  const admin = run.client('admin', host);
  const teams = (await admin.send('listTeams', {}, { hasSecondNames: true })).body?.items;
  if (teams === undefined) return 'either';
  const demands = (await rows[route]?.(request, admin)) ?? ofOthers(request);
  const verdicts = await Promise.all(demands.map((demand) => judge(demand, user, teams, admin)));
  return verdicts.includes('forbidden') ? 'forbidden' : verdicts.includes('either') ? 'either' : 'allowed';
}

/** Checks whether a refusal says that the user's role is too low, or that they may not see something. */
const isForRole = ({ problem }: Reply): boolean => problem !== undefined && / access\./.test(kindOf(problem));

/** Looks at the teams before a write of a user who is no mesh admin. Call the result with its reply. */
export async function watchRole(run: Run, client: Client, route: RouteName, untyped: UntypedRequest) {
  const { mesh, journal, world } = run;
  const request = untyped as Sent<RouteName>;
  // The steward of the request may be another member, which must know the same teams.
  const wasKnownToAll = mesh.haveWritesSpread;
  const [epoch, sentMs] = [mesh.epoch, world.nowMs()];
  const verdict = await verdictOf(run, client, route, request);
  return async (reply: Reply): Promise<void> => {
    const isRefusedForRole = isForRole(reply);
    if (verdict === 'either' || (!isAccepted(reply) && !isRefusedForRole)) return;
    if (isRefusedForRole === (verdict === 'forbidden')) return journal.count(`write ${verdict} by the table of roles`);
    const isCertain = mesh.epoch === epoch && wasKnownToAll && mesh.isHealthySince(sentMs);
    if ((isRefusedForRole || !isCertain) && (await verdictOf(run, client, route, request)) !== verdict) return;
    if (isRefusedForRole && !isCertain) return;
    const kind = `${route} is ${isRefusedForRole ? 'refused' : 'accepted'}`;
    journal.fail(
      'roles decide',
      kind,
      `${client.user} is ${verdict} to send ${JSON.stringify(untyped).slice(0, 300)}: ${reply.problem?.detail ?? reply.status}`,
    );
  };
}
