// What each request may change, as the docs say. This table must import none of the product's rules, or it would share their mistakes.
// The keys are those of `inventory.ts`. A request without a row may change none of them.

import type { RouteName } from '../../../protocol/api-client.ts';
import type { Sent } from '../client.ts';
import { ADOPTABLE_VOLUME, DATABASE, isUpstreamCache, PASSING_USER, SHARED_NAMESPACE } from '../test-app.ts';
import { addressOf, factOf, factsOfCompose, policyOf } from './inventory.ts';

export interface Changes {
  /** The patterns of the facts that it may change in any way. */
  readonly may?: readonly string[];
  /** What is true once it has succeeded. A fact that must be gone is undefined. */
  readonly sets?: Readonly<Record<string, unknown>>;
}

/** The apps that a Compose file of the users can have. A stack's deploy never touches the others. */
const SERVICES = 'web|db|db2|worker|cron|web-release-command';
/** The routes that such a file can have. */
const ROUTES = 'automatic|automatic-2|www.red.test|tcp/25';

/** A database has the first of these names that is free. */
const DATA_VOLUMES = [1, 2, 3].map((number) => `${DATABASE}-data-${number}`);
/** The standbys and the members of etcd have volumes of their own. */
const HA_VOLUMES = [...DATA_VOLUMES, ADOPTABLE_VOLUME]
  .flatMap((name) => ['@1', '@2', '-etcd', '-etcd@1', '-etcd@2'].map((end) => name + end))
  .join('|');

/** A deploy of a stack replaces its source, and whatever that source describes. Only with `prune` does it remove other services. */
export const ofDeploy = (stack: string, services = SERVICES): string[] => [
  `${stack} source commit`,
  `${stack} source * *`,
  `${stack} app ${services}`,
  `${stack} app ${services} runs *`,
  `${stack} app ${services} replicas`,
  `${stack} app ${services} route ${ROUTES}`,
  `${stack} volume data setting *`,
  `${stack} secret npm_token|npm-token`,
];

/** A variable whose name says that it is a password keeps its value in a rollback. */
const ofVariables = (stack: string, { MODE, TOKEN }: Readonly<Record<string, string | undefined>> = {}) => ({
  ...(MODE && { [`${stack} variable`]: MODE }),
  ...(TOKEN && { [`${stack} password`]: TOKEN }),
});

export const ofReset = (stack: string) => [`${stack} app ${SERVICES} route *`, `${stack} app ${SERVICES} setting *`];

const ofDatabase = (stack: string) => [
  `${stack} app ${DATABASE}`,
  `${stack} app ${DATABASE} runs *`,
  `${stack} app ${DATABASE} replicas`,
  `${stack} app ${DATABASE} version *`,
  `${stack} app ${DATABASE} setting host-loss`,
  // The volumes of the standbys come and go with high availability.
  `${stack} volume ${HA_VOLUMES}`,
  `${stack} secret ${DATABASE}.database-replicas`,
];

const ofVolumesOfDatabase = (stack: string) => [`${stack} volume ${[...DATA_VOLUMES, ADOPTABLE_VOLUME].join('|')}`];

/** What goes with a deleted volume. Another request can create one of the same name before the next inventory. */
const partsOf = (volume: string) => [`${volume} old-copy *`, `${volume} setting *`];
const withParts = (volume: string) => [volume, ...partsOf(volume)];

/** Everything of a stack but its volumes. */
const ofStack = (stack: string) => [
  ...ofDeploy(stack, '*'),
  `${stack} app * route *`,
  `${stack} app * setting *`,
  `${stack} app * version *`,
  `${stack} database * *`,
  `${stack} bin|git|variable|password`,
  `${stack} git|secret|database|link|build-definition|backup-schedule|updates *`,
];

type Rows = { readonly [N in RouteName]?: (request: Sent<N>) => Changes };

const stackRows: Rows = {
  deployStack({ params: { stack }, body: { compose, promote, prune, reset } = {} }) {
    const file = compose?.files?.['compose.yaml'];
    const source = file === undefined ? new Map() : factsOfCompose(stack, file);
    const named = [...source.keys()].flatMap((key) => / source service (.*)/.exec(key)?.[1] ?? []);
    const services = file === undefined || prune ? SERVICES : [...named, 'web-release-command'].join('|');
    const may = [...ofDeploy(stack, services), ...(reset ? ofReset(stack) : [])];
    // With only a variable, the files stay.
    const isSameSource = file === undefined && promote === undefined;
    return {
      may: may.filter((pattern) => !isSameSource || !pattern.includes(' source ')),
      sets: { ...Object.fromEntries(source), ...ofVariables(stack, compose?.set) },
    };
  },
  saveStackSettings: ({ params: { stack }, body }) => ({ sets: ofVariables(stack, body?.set) }),
  rollbackStack: ({ params: { stack } }) => ({ may: [...ofDeploy(stack), `${stack} variable`] }),
  connectStack: ({ params: { stack }, body }) => ({
    may: [...ofDeploy(stack), ...(body?.url ? [`${stack} git`, `${stack} git tag`, `${stack} password`] : [])],
  }),
  confirmPush: ({ params: { stack } }) => ({ may: ofDeploy(stack) }),
  disconnectStack: ({ params: { stack } }) => ({ may: [`${stack} git *`], sets: { [`${stack} git`]: undefined } }),
  setWebhook: ({ params: { stack }, body }) =>
    body?.definition ? {} : { sets: { [`${stack} git webhook`]: body?.isEnabled } },
  setPreviews: ({ params: { stack }, body }) =>
    body?.isEnabled === undefined ? {} : { sets: { [`${stack} git previews`]: body.isEnabled } },
  setStack: ({ params: { stack }, body: { description, defaultMemoryBytes } = {} }) => ({
    sets: {
      [`${stack} setting description`]: description,
      ...(defaultMemoryBytes && { [`${stack} setting memory`]: defaultMemoryBytes }),
    },
  }),
  deleteStack: ({ params: { stack }, query: { volumes, purge, sourceOnly } = {} }) => ({
    may: [
      `${stack} bin`,
      ...(purge || sourceOnly ? ofStack(stack) : []),
      ...(purge ? [`${stack} setting description|memory|limits`] : []),
      ...(volumes ? withParts(`${stack} volume *`) : []),
    ],
  }),
  undeleteStack: ({ params: { stack } }) => ({ sets: { [`${stack} bin`]: undefined } }),
  actOnStack: ({ params: { stack, verb } }) => (verb === 'restart' ? { may: [`${stack} app * runs version`] } : {}),
  // It changes only names, which its plan lists.
  renameStack: ({ params: { stack } }) => ({ may: [`${stack} app * route * urls`] }),
  setForkLimits: ({ params: { stack } }) => ({ may: [`${stack} setting limits`] }),
  setSecret: ({ params: { stack, secret } }) => ({ may: [`${stack} secret ${secret}`] }),
  deleteSecret: ({ params: { stack, secret } }) => ({ sets: { [`${stack} secret ${secret}`]: undefined } }),
  adoptProject: ({ params: { stack } }) => ({ may: [...ofStack(stack), `${stack} volume *`] }),
  undoAdoption: ({ params: { stack } }) => ({ may: [...ofStack(stack), `${stack} volume *`] }),
};

const appRows: Rows = {
  deploy({ params: { stack, app }, body: { spec, image, replicas } = {} }) {
    const key = `${stack} app ${app}`;
    const ofSpec = { [`${key} runs release`]: spec?.env?.RELEASE, [`${key} runs password`]: spec?.env?.TOKEN };
    return {
      may: [key, `${key} runs version|digest`],
      sets: {
        [`${key} runs image`]: image ?? spec?.image,
        ...(spec && ofSpec),
        ...(replicas && { [`${key} replicas`]: replicas }),
      },
    };
  },
  scale: ({ params: { stack, app }, body }) => ({ sets: { [`${stack} app ${app} replicas`]: body?.replicas } }),
  rollBack: ({ params: { stack, app } }) => ({ may: [`${stack} app ${app} runs *`] }),
  restartApp: ({ params: { stack, app } }) => ({ may: [`${stack} app ${app} runs version`] }),
  putApp: ({ params: { stack, app }, body: { onHostLoss, keepVersions } = {} }) => ({
    may: [`${stack} app ${app}`],
    sets: {
      [`${stack} app ${app} setting host-loss`]: onHostLoss?.replace,
      ...(keepVersions && { [`${stack} app ${app} setting keep-versions`]: keepVersions }),
    },
  }),
  deleteApp: ({ params: { stack, app } }) => ({ sets: { [`${stack} app ${app}`]: undefined } }),
  undeploy: ({ params: { stack, app } }) => ({
    may: [`${stack} app ${app} runs *`, `${stack} app ${app} setting autoscale`],
    sets: { [`${stack} app ${app} replicas`]: undefined },
  }),
  createVersion: ({ params: { stack, app } }) => ({ may: [`${stack} app ${app}`] }),
  deleteVersion: ({ params: { stack, app, number } }) => ({
    sets: { [`${stack} app ${app} version ${number}`]: undefined },
  }),
  putAutoscaler: ({ params: { stack, app }, body }) => ({
    may: [`${stack} app ${app} replicas`],
    sets: { [`${stack} app ${app} setting autoscale`]: body?.max },
  }),
  deleteAutoscaler: ({ params: { stack, app } }) => ({
    sets: { [`${stack} app ${app} setting autoscale`]: undefined },
  }),
  startRun: ({ params: { stack, app }, body }) =>
    body?.spec ? { may: [`${stack} app ${app}`, `${stack} app ${app} runs *`] } : {},
  addRoute({ params: { stack, app }, body = { targetPort: 80 } }) {
    const key = `${stack} app ${app} route ${addressOf(body)}`;
    // A route that is added again keeps the options that the request leaves out.
    return body.options?.policies ? { sets: { [key]: policyOf(body.options.policies) } } : { may: [key] };
  },
  putBuildDefinition: ({ params: { stack, definition } }) => ({ may: [`${stack} build-definition ${definition}`] }),
  deleteBuildDefinition: ({ params: { stack, definition } }) => ({
    sets: { [`${stack} build-definition ${definition}`]: undefined },
  }),
};

const dataRows: Rows = {
  createVolume: ({ params: { stack }, body }) => ({ may: [`${stack} volume ${body.name}`] }),
  deleteVolume: ({ params: { stack, volume } }) => ({
    may: partsOf(`${stack} volume ${volume}`),
    sets: { [`${stack} volume ${volume}`]: undefined },
  }),
  updateVolume: ({ params: { stack, volume }, body }) => ({
    sets: {
      [`${stack} volume ${volume} setting standby`]: body?.standbyIntervalMs || undefined,
      [`${stack} volume ${volume} setting automatic-failover`]: body?.autoFailover || undefined,
    },
  }),
  moveVolume: ({ params: { stack, volume } }) => ({ may: [`${stack} volume ${volume} copy`] }),
  deleteOldCopy: ({ params: { stack, volume, copy } }) => ({
    sets: { [`${stack} volume ${volume} old-copy ${copy}`]: undefined },
  }),
  convertOldCopy: ({ params: { stack, volume, copy }, body }) => ({
    may: [`${stack} volume ${body.name}`],
    sets: { [`${stack} volume ${volume} old-copy ${copy}`]: undefined },
  }),
  switchToOldCopy: ({ params: { stack, volume, copy } }) => ({
    may: [`${stack} volume ${volume} old-copy ${copy}`, ...ofDatabase(stack), `${stack} database ${DATABASE} *`],
  }),
  createDatabase: ({ params: { stack } }) => ({
    may: [
      ...ofDatabase(stack),
      `${stack} volume ${DATA_VOLUMES.join('|')} setting *`,
      `${stack} secret ${DATABASE}.database-password`,
      `${stack} database ${DATABASE} *`,
    ],
    sets: { [`${stack} database ${DATABASE}`]: 'exists' },
  }),
  adoptDatabase: ({ params: { stack } }) => ({
    may: [...ofDatabase(stack), `${stack} secret ${DATABASE}.database-password`],
    sets: { [`${stack} database ${DATABASE}`]: 'exists' },
  }),
  deleteDatabase: ({ params: { stack }, query }) => ({
    may: [
      ...ofDatabase(stack),
      `${stack} database ${DATABASE}`,
      `${stack} database ${DATABASE} ha`,
      ...(query?.volumes ? [...ofVolumesOfDatabase(stack).flatMap(withParts), `${stack} secret *`] : []),
    ],
  }),
  convertDatabase: ({ params: { stack }, body }) => ({
    may: [...ofDatabase(stack), `${stack} secret *`, `${stack} volume * setting *`],
    sets: { [`${stack} database ${DATABASE} ha`]: body?.ha },
  }),
  upgradeDatabase: ({ params: { stack }, body }) => ({
    may: ofDatabase(stack),
    sets: { [`${stack} database ${DATABASE} version`]: body?.version },
  }),
  importDatabase: ({ params: { stack } }) => ({ may: ofDatabase(stack) }),
  rotateDatabasePassword: ({ params: { stack } }) => ({ may: [`${stack} secret ${DATABASE}.database-password`] }),
  linkDatabase: ({ params: { stack }, body }) => ({ sets: { [`${body?.stack} link ${stack}`]: 'exists' } }),
  unlinkDatabase: ({ params: { stack }, body }) => ({ sets: { [`${body?.stack} link ${stack}`]: undefined } }),
  deleteBackup: ({ params: { backup } }) => ({ sets: { [`mesh backup ${backup}`]: undefined } }),
  setBackupSchedule({ body: { stack = 'mesh', reset, schedule, keep, isEnabled, drill } = {} }) {
    const key = `${stack} backup-schedule`;
    const sets = {
      ...((reset || schedule) && { [`${key} cron`]: schedule?.expression }),
      ...((reset || keep) && { [`${key} keep`]: keep?.last }),
      ...((reset || isEnabled !== undefined) && { [`${key} enabled`]: isEnabled }),
      ...(drill !== undefined && { [`${key} drill`]: drill?.schedule.expression }),
    };
    return { sets, may: reset ? [`${key} drill`] : [] };
  },
  setUpdates: ({ params: { stack }, body: { isEnabled, minAgeMs } = {} }) => ({
    sets: { [`${stack} updates enabled`]: isEnabled ?? undefined, [`${stack} updates min-age`]: minAgeMs ?? undefined },
  }),
  startUpdate: ({ params: { stack } }) => ({ may: ofDatabase(stack) }),
  restoreStack({ params: { stack }, body: { as, isDrill, table, file, isDataOnly, only } = {} }) {
    if (isDrill || table || file) return {};
    // A fork that fails is removed.
    if (as !== undefined) return { may: [...ofStack(as), `${as} volume *`] };
    // The data of a database decides which server runs. That database can be in another stack.
    const ofData = [
      ...ofDatabase('*'),
      `* database ${DATABASE}`,
      `* database ${DATABASE} *`,
      `* secret ${DATABASE}.database-password`,
      // A fork has its own copy of a linked database, whose name gets a suffix if it is taken.
      `${stack} database * version`,
      `${stack} volume * copy`,
    ];
    return { may: isDataOnly || only ? ofData : [...ofData, ...ofStack(stack), `${stack} volume * setting *`] };
  },
};

const ofOwner = (name: string): Changes => ({
  may: [name === SHARED_NAMESPACE ? 'mesh shared-namespace' : `${name} setting team`],
});

const meshRows: Rows = {
  // The next deploy of an upstream image puts it into the cache again.
  deleteImage: ({ params: { repository, reference } }) =>
    reference.includes(':') || isUpstreamCache(repository)
      ? { may: [`mesh image ${repository} *`] }
      : { sets: { [`mesh image ${repository} ${reference}`]: undefined } },
  deleteRepository: ({ params: { repository } }) => ({
    may: [`mesh image ${repository} *`, `mesh image-retention|immutable-tags ${repository}`],
  }),
  changeRepository: ({ params: { repository }, body }) => ({
    sets: {
      ...(body?.retention && { [`mesh image-retention ${repository}`]: body.retention.keepLast }),
      ...(body?.immutableTags && { [`mesh immutable-tags ${repository}`]: body.immutableTags[0] }),
    },
  }),
  changeHost: ({ params: { host }, body }) => ({ sets: { [`mesh cordoned ${host}`]: body?.cordoned } }),
  drainHost: ({ params: { host } }) => ({ may: [`mesh cordoned ${host}`] }),
  cancelDrain: ({ params: { host } }) => ({ may: [`mesh cordoned ${host}`] }),
  removeHost: ({ params: { host } }) => ({ may: [`mesh cordoned ${host}`] }),
  putTeam: ({ params: { team }, body }) => ({
    may: [`mesh team ${team} member ${body?.owner}`],
    sets: { [`mesh team ${team}`]: 'exists' },
  }),
  deleteTeam: ({ params: { team } }) => ({
    may: ['mesh domain *', 'mesh shared-namespace'],
    sets: { [`mesh team ${team}`]: undefined },
  }),
  addSshKey: () => ({ sets: { [`mesh ssh-key ${PASSING_USER}`]: 'exists' } }),
  deleteUser: ({ params: { user } }) => ({ sets: { [`mesh ssh-key ${user}`]: undefined } }),
  // Unless a mesh admin asks, a new user is only invited.
  putTeamMember: ({ params: { team, user } }) => ({ may: [`mesh team ${team} member ${user}`] }),
  answerTeamInvitation: ({ params: { team }, body }) => ({
    may: body?.isAccepted ? [`mesh team ${team} member *`] : [],
  }),
  deleteTeamMember: ({ params: { team, user } }) => ({ sets: { [`mesh team ${team} member ${user}`]: undefined } }),
  putQuota: ({ params: { team }, body }) => ({ sets: { [`mesh team ${team} quota`]: body?.containers ?? undefined } }),
  setGrant: ({ params: { team }, body }) => ({
    may: [`mesh team ${team} grant *`],
    sets: Object.fromEntries(body?.privileges.map((each) => [`mesh team ${team} grant ${each}`, 'exists']) ?? []),
  }),
  stopGrantUses: () => ({
    may: ['* app * replicas', '* app * runs *', '* app * setting autoscale', '* app * route *'],
  }),
  transferStack: ({ params: { stack }, body }) => ({
    may: ['mesh domain *'],
    sets: { [`${stack} setting team`]: body?.team ?? undefined },
  }),
  setOwner: ({ params: { kind, name }, body }) =>
    kind === 'domain' ? { sets: { [`mesh domain ${name}`]: body?.team } } : ofOwner(name),
  deleteOwner: ({ params: { kind, name } }) =>
    kind === 'domain' ? { sets: { [`mesh domain ${name}`]: undefined } } : ofOwner(name),
};

const rows: Rows = { ...stackRows, ...appRows, ...dataRows, ...meshRows };

/** Returns what a request may change, with its values as facts. */
export function changesOf<N extends RouteName>(route: N, request: Sent<N>, extra: Changes = {}) {
  const { may = [], sets = {} } = rows[route]?.(request) ?? {};
  const values = Object.entries({ ...sets, ...extra.sets }).map(([key, value]) => [key, factOf(value)] as const);
  return { may: [...may, ...(extra.may ?? [])], sets: new Map(values) };
}
