import { stringify } from 'yaml';
import { labelKeys } from '../../agent/workloads/runtime/labels.ts';
import type { ApiBody } from '../../protocol/api-client.ts';
import type { Dice } from './dice.ts';
import type { Feature, Layout } from './layout.ts';
import { firstNameOf } from './stack-names.ts';
import type { DockerContainer } from './world.ts';

export const MiB = 1024 ** 2;
/** Every team may pull this repository. Its tags are 1 and 2. */
export const REPOSITORY = 'base/app';
/** Only the mesh admins may pull from it. Its repository has the tag 1. */
export const PRIVATE_NAMESPACE = 'vault';
export const PRIVATE_REPOSITORY = `${PRIVATE_NAMESPACE}/core`;
/** The tag of the test app that runs only on this CPU, and the name of the sidecar that has it. */
export const AMD64 = 'amd64';
/** The app that must not run on a host of the app `api`. */
export const APART = 'apart';
/** The user who is removed and created again. */
export const PASSING_USER = 'dan';
/** The start of the name of each API token that users create. */
export const TOKEN_PREFIX = 'token-';
export const DOMAIN = 'apps.test';
/** With the feature `grants`, the team `red` owns it at first. */
export const TEAM_DOMAIN = 'red.test';
export const DATABASE = 'pg';
/** The volume of the app `pg` while it is an ordinary app, which `shoal db adopt` can turn into a database. */
export const ADOPTABLE_VOLUME = `${DATABASE}-old`;
export const SECRET = 'key';
export const TARGET = 'main';
export const NETWORK = 'lan';
/** A private cluster. No app asks for it, so a host that joins it leaves all apps. */
export const CLUSTER = 'edge';
/** Every secret starts with this. It must appear in no response, event or log. */
export const SECRET_MARK = 'marked-secret';
/** Every variable starts with this. Only the stack's team may see it. */
export const VALUE_MARK = 'marked-value';
/** The variable that only `.env` sets. */
export const FILE_VARIABLE = 'FLAG';
/** An app with a health check refuses requests until its first check has passed. */
const START_MS = 3_000;
/** Short, so that a deploy that cannot succeed ends within a run. */
export const HEALTHY_DEADLINE_MS = 30_000;

export const APPS_WITH_VOLUMES = ['db', 'db2', 'queue', DATABASE];

/** The choices with which a deploy works. */
export const WORKS = {
  crashes: false,
  migration: false,
  canary: false,
  'too big': false,
  secret: false,
  network: false,
};

/** The few names that all users share. */
export const stacks = ['shop', 'blog', 'copy'] as const;

/** What one deploy or commit brings. */
export interface Release {
  /** Unique, such as `r7`. It ends with `-crash` if the app exits. Containers get it as the variable `RELEASE`. */
  readonly name: string;
  /** Replaces the server of the image. */
  readonly command?: readonly string[];
}

/** Starts the name of the release that a stack gets after the faults have ended. */
export const LAST_RELEASE_PREFIX = 'last-';

export const isCrashing = (release: string): boolean => release.endsWith('-crash');

/** Returns the app of a container as `STACK/APP`. */
export const appOf = ({ labels }: DockerContainer): string =>
  `${firstNameOf(labels[labelKeys.stack] ?? '')}/${labels[labelKeys.app]}`;

/** Previews and drills come and go by themselves. */
export const isTemporary = (stack: string): boolean => !stacks.some((name) => name === firstNameOf(stack));

/** Chooses a release, which may crash at once or after the deploy has succeeded. */
export function releaseOf(name: string, dice: Dice, { features }: Layout): Release {
  if (!features.includes('crashes') || !dice.chance('crashes', 0.3)) return { name };
  const seconds = dice.pick('seconds until the crash', [0, 3, 12, 25]);
  return { name: `${name}-crash`, command: ['sh', '-c', `sleep ${seconds}; exit 1`, VALUE_MARK] };
}

/** Returns the volume to which a replica writes its rows. A database changes its volume, so its own name stands for it. */
export function volumeOf(app: string, replica: number): string | undefined {
  if (app === 'queue') return replica === 0 ? 'spool' : `spool@${replica}`;
  return { db: 'data', [DATABASE]: DATABASE }[app];
}

/** Returns the name that `volumeOf` has for a volume. */
export const storeOf = (volume: string): string => (volume.startsWith(`${DATABASE}-`) ? DATABASE : volume);

/** Returns a policy that admits the visitors. Removing it, or replacing it with another, loosens the route. */
export const policiesOf = (dice: Dice) => [{ deny: [`192.0.2.${dice.int('denied address', 1, 3)}/32`] }];

type Spec = NonNullable<ApiBody<'deploy'>['spec']>;

/** A setting for which a team needs a grant or an approval: as a part of a spec, of a Compose service, and of its `x-shoal`. */
interface Wish {
  readonly name: string;
  readonly spec?: Partial<Spec>;
  readonly service?: object;
  readonly own?: object;
  /** A further route of the service `web`. */
  readonly route?: string;
}

const WISHES: readonly Wish[] = [
  { name: 'pid', spec: { pid: 'host' }, service: { pid: 'host' } },
  { name: 'privileged', spec: { privileged: true }, service: { privileged: true } },
  { name: 'capability', spec: { capAdd: ['NET_ADMIN'] }, service: { cap_add: ['NET_ADMIN'] } },
  { name: 'bind', spec: { binds: ['/srv/a:/a:ro'] } },
  { name: 'CPU shares', spec: { cpuShares: 4_096 }, service: { cpu_shares: 4_096 } },
  { name: 'priority', spec: { priority: 'critical' }, own: { priority: 'critical' } },
  { name: 'domain', route: `www.${TEAM_DOMAIN}:80` },
  { name: 'port', route: 'tcp/25:80' },
  { name: 'image', spec: { image: `${PRIVATE_REPOSITORY}:1` }, service: { image: `${PRIVATE_REPOSITORY}:1` } },
];

/** Chooses the wish of a deploy, if it has one. */
export function wishOf(dice: Dice, { features }: Layout, source: 'spec' | 'compose'): Wish | undefined {
  if (!features.includes('grants') || !dice.chance('has a need', 0.6)) return undefined;
  const fitting = WISHES.filter(({ spec, service, own, route }) =>
    source === 'spec' ? spec : (service ?? own ?? route),
  );
  return dice.among('need', fitting, ({ name }) => name);
}

/** Returns a sidecar that does nothing. */
export const sidecarOf = (name: string, image: string) => ({
  name,
  image,
  memoryBytes: 16 * MiB,
  stopGraceMs: 1_000,
  command: ['sh', '-c', 'sleep 1000000'],
});

/** Returns the address of a team's own registry. */
export const registryOf = (team: string): string => `https://${team}.registry.test`;

/** Returns the spec of an app that is deployed without a Compose file. `queue` has a volume for each replica. */
export function specOf(app: string, release: Release, dice: Dice, layout: Layout): Spec {
  const { features, workers } = layout;
  return {
    image: `${REPOSITORY}:1`,
    memoryBytes: 16 * MiB,
    stopGraceMs: 1_000,
    env: { RELEASE: release.name, TOKEN: VALUE_MARK },
    labels: { token: VALUE_MARK },
    health: dice.chance('starts slowly') ? { command: ['true'], intervalMs: START_MS } : undefined,
    command: release.command,
    allowWorkers: (workers > 0 && dice.chance('on workers', 0.7)) || undefined,
    networks:
      features.includes('routes') && dice.chance('network', 0.15)
        ? [{ name: 'default' }, { name: NETWORK }]
        : undefined,
    volumes: app === 'queue' ? [{ name: 'spool', target: '/data', sharing: 'per-replica' }] : undefined,
    secrets: features.includes('secrets') && dice.chance('secret', 0.3) ? [{ name: SECRET, env: 'KEY' }] : undefined,
    sidecars:
      app === 'api' && features.includes('placement') && dice.chance('has a sidecar', 0.6)
        ? [sidecarOf(AMD64, `${REPOSITORY}:${AMD64}`)]
        : undefined,
    ...wishOf(dice, layout, 'spec')?.spec,
  };
}

/** Returns the files of a stack: `web`, and by chance `db` with a volume, `worker` and `cron`. With `isBuilt`, `web` has a Dockerfile. */
export function filesOf(release: Release, dice: Dice, layout: Layout, isBuilt = false) {
  const has = (feature: Feature, label: string, probability: number) =>
    layout.features.includes(feature) && dice.chance(label, probability);
  const image = `${REPOSITORY}:1`;
  // The last release must deploy, and one that does not ask for workers is refused while a volume is on one.
  const isLast = release.name.startsWith(LAST_RELEASE_PREFIX);
  const allowWorkers = (layout.workers > 0 && (isLast || dice.chance('on workers', 0.7))) || undefined;
  const wish = isLast ? undefined : wishOf(dice, layout, 'compose');
  const wishing = dice.pick('service with the need', ['all', 'all', 'web', 'db', 'worker', 'cron']);
  const wishFor = (name: string) => (wishing === 'all' || wishing === name ? wish : undefined);
  const service = (name: string, settings: object, own: object = {}) => ({
    image,
    mem_limit: '16m',
    restart: 'always',
    stop_grace_period: '1s',
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Compose interpolates it
    environment: { RELEASE: release.name, TOKEN: '${TOKEN:-none}', MODE: '${MODE:-none}' },
    // biome-ignore lint/suspicious/noTemplateCurlyInString: Compose interpolates it
    labels: { token: '${TOKEN:-none}' },
    ...wishFor(name)?.service,
    ...settings,
    'x-shoal': { allowWorkers, ...wishFor(name)?.own, ...own },
  });
  const hasReleaseCommand = has('jobs', 'release command', 0.5);
  const hasSecret = has('secrets', 'secret', 0.3);
  const hasVolume = has('volumes', 'db', 0.92);
  const hasPeer = hasVolume && dice.chance('peer', 0.2);
  const hasStandby = has('standbys', 'standby', 0.8);
  const hasBuildSecret = isBuilt && dice.chance('build secret', 0.4);
  const build = hasBuildSecret
    ? { context: '.', args: { SITE: VALUE_MARK }, secrets: ['npm_token', ...(hasSecret ? [SECRET] : [])] }
    : '.';
  const secrets = {
    ...(hasSecret && { [SECRET]: { external: true } }),
    ...(hasBuildSecret && { npm_token: { file: 'npm-token' } }),
  };
  const policies = has('routes', 'policy', 0.6) ? policiesOf(dice) : undefined;
  const services = {
    web: service(
      'web',
      {
        ...(isBuilt && { image: undefined, build }),
        command: release.command,
        deploy: { replicas: dice.pick('replicas', [1, 2, 2, 3]) },
        secrets: hasSecret ? [SECRET] : undefined,
        healthcheck: dice.chance('starts slowly') ? { test: ['CMD', 'true'], interval: `${START_MS}ms` } : undefined,
      },
      {
        routes: [policies ? { route: '80', policies } : '80', ...(wish?.route ? [wish.route] : [])],
        releaseCommand: hasReleaseCommand ? `sleep 3; exit ${has('crashes', 'migration', 0.2) ? 1 : 0}` : undefined,
      },
    ),
    db: hasVolume ? service('db', { volumes: ['data:/data'] }, { routes: ['80'] }) : undefined,
    // It is a peer of `db`, so the two prefer different hosts, and are replaced one at a time.
    db2: hasPeer ? service('db2', { volumes: ['/peer'] }) : undefined,
    worker: dice.chance('worker') ? service('worker', {}) : undefined,
    cron: has('jobs', 'cron', 0.5)
      ? service('cron', { restart: 'no', command: ['sh', '-c', 'sleep 3'] }, { schedule: '* * * * *' })
      : undefined,
  };
  // Automatic failover needs three members, and one may be lost before the last release.
  const autoFailover = !isLast && layout.hosts - layout.workers >= 3 && dice.chance('automatic');
  const standby = { standby: '10s', autoFailover, failoverDelay: '30s' };
  const compose = stringify(
    {
      services,
      volumes: hasVolume ? { data: hasStandby ? { 'x-shoal': standby } : {} } : undefined,
      secrets: hasSecret || hasBuildSecret ? secrets : undefined,
    },
    { aliasDuplicateObjects: false },
  );
  const traits = {
    ...services,
    'release command': hasReleaseCommand,
    secret: hasSecret,
    [`denies ${policies?.[0]?.deny}`]: policies,
    'build secret': hasBuildSecret,
    standby: hasVolume && hasStandby,
    'automatic failover': hasVolume && hasStandby && standby.autoFailover,
    [`${wish?.name} for ${wish?.route ? 'web' : wishing}`]: wish,
  };
  return {
    files: {
      'compose.yaml': compose,
      ...(isBuilt && buildFilesOf(release)),
      ...(hasBuildSecret && { 'npm-token': `${SECRET_MARK}-${release.name}` }),
    },
    /** Describes the file, for the story of a failure. */
    summary: [release.name, ...Object.entries(traits).flatMap(([name, isThere]) => (isThere ? name : []))].join(', '),
  };
}

export const buildFilesOf = ({ name }: Release) => ({
  Dockerfile: `FROM ${REPOSITORY}:1\nARG SITE\nCOPY release /release\n`,
  release: name,
});

/** A namespace that is not named after a stack. If a team took the name of a future stack, that stack could not build. */
export const SHARED_NAMESPACE = 'shared';

/** Checks whether a repository is in the mesh's or a team's cache of upstream images. */
export const isUpstreamCache = (repository: string): boolean => /(^|\/)docker\.io\//.test(repository);
