import { parse } from 'yaml';
import type { ApiItem, ApiResponse } from '../../../protocol/api-client.ts';
import type { Client } from '../client.ts';
import type { Feature } from '../layout.ts';
import type { Run } from '../run.ts';
import { firstNameOf } from '../stack-names.ts';
import { DOMAIN, FILE_VARIABLE, isTemporary, registryOf, SHARED_NAMESPACE } from '../test-app.ts';
import { teams } from '../users.ts';
import type { DockerContainer } from '../world.ts';
import { type Kinds, kindsByStack } from './carry-over.ts';

/**
 * What a user can see, as texts by key. A key is a path of words that begins with a stack or with `mesh`. For example, `shop app web`
 * says that this app exists, and `shop app web replicas` has its count. What is absent or not set has no entry.
 */
export type Facts = ReadonlyMap<string, string>;

/** Everything that exists in a settled mesh. */
export interface Inventory {
  readonly atMs: number;
  readonly facts: Facts;
  /** With their deploys, by their first name. */
  readonly stacks: ReadonlyMap<string, ApiResponse<'getStack'>>;
  readonly apps: readonly ApiItem<'listApps'>[];
  readonly backups: readonly ApiItem<'listBackups'>[];
  readonly failedBackups: readonly ApiItem<'listOperations'>[];
  readonly routes: readonly ApiItem<'listRoutes'>[];
  /** What the Docker engines have. */
  readonly containers: readonly DockerContainer[];
  readonly kinds: ReadonlyMap<string, Kinds>;
}

type Add = (key: string, value: unknown) => void;

/** Returns a value as it appears in `Facts`. */
export const factOf = (value: unknown): string | undefined =>
  value === undefined || typeof value === 'string' ? value : JSON.stringify(value);

/** Checks a key against a pattern of the same length, in which a word can be `*` or a choice such as `web|db`. */
export function matches(pattern: string, key: string): boolean {
  const [wanted, words] = [pattern.split(' '), key.split(' ')];
  const fits = (word: string, at: number) => word === '*' || word.split('|').includes(words[at] ?? '');
  return wanted.length === words.length && wanted.every(fits);
}

export const keysOf = (facts: Facts, pattern: string): string[] =>
  [...facts.keys()].filter((key) => matches(pattern, key));

/** Returns the word of a key that names a route. */
export function addressOf({
  host,
  port,
}: {
  readonly host?: string | undefined;
  readonly port?: number | undefined;
}): string {
  if (port !== undefined) return `tcp/${port}`;
  if (host !== undefined && !host.endsWith(`.${DOMAIN}`)) return host;
  // The routes of a fork have names such as `web-copy` and `web-2-copy`.
  return `automatic${/-\d+(?=-)/.exec(host ?? '') ?? ''}`;
}

/** The only policy that users set is a list of denied addresses. */
export const policyOf = (policies: readonly { readonly deny?: readonly string[] | undefined }[] = []): string =>
  `denies [${policies.flatMap(({ deny = [] }) => deny)}]`;

interface Service {
  readonly environment: { readonly RELEASE: string };
  readonly deploy?: { readonly replicas: number };
  readonly 'x-shoal'?: { readonly routes?: readonly (string | { readonly policies: { deny: string[] }[] })[] };
}

/** Returns the facts about the source of a stack that has this Compose file. */
export function factsOfCompose(stack: string, text: string): Facts {
  const facts = new Map<string, string>();
  for (const [name, service] of Object.entries<Service>(parse(text)?.services ?? {})) {
    facts.set(`${stack} source service ${name}`, service.environment.RELEASE);
    if (service.deploy) facts.set(`${stack} source replicas ${name}`, String(service.deploy.replicas));
    const [route] = service['x-shoal']?.routes ?? [];
    if (route) facts.set(`${stack} source policy ${name}`, policyOf(typeof route === 'string' ? [] : route.policies));
  }
  return facts;
}

/** Reads the inventory as the mesh admin. It asks only for what the features of the run can create. */
export async function readInventory(run: Run, admin: Client): Promise<Inventory> {
  const facts = new Map<string, string>();
  const add: Add = (key, value) => {
    const [subject = ''] = key.split(' ');
    const fact = factOf(value);
    if (fact !== undefined && (subject === 'mesh' || !isTemporary(subject))) facts.set(key, fact);
  };
  const has = (feature: Feature) => run.layout.features.includes(feature);
  const atMs = run.world.nowMs();
  const stacks = await readStacks(admin, add);
  const apps = await readApps(admin, add);
  const routes = await readRoutes(admin, add);
  await readData(admin, add, has('databases'));
  const backups = await admin.list('listBackups');
  for (const { id, cause } of backups) add(`mesh backup ${id}`, cause);
  const failedBackups = has('backups')
    ? await admin.list('listOperations', { query: { kind: 'backup', state: 'failed' } })
    : [];
  if (has('backups')) await readSchedules(admin, add);
  if (has('images') || has('builds')) await readImages(admin, add, run.world.digestOf !== undefined);
  if (has('teams')) await readTeams(admin, add);
  if (has('teams')) await readAccess(run, admin, add);
  for (const { name, cordoned } of await admin.list('listHosts')) add(`mesh cordoned ${name}`, cordoned);
  const containers = await run.world.containers();
  return {
    atMs,
    facts,
    stacks,
    apps,
    backups,
    failedBackups,
    routes,
    containers,
    kinds: kindsByStack(run, admin.host, facts),
  };
}

async function readStacks(admin: Client, add: Add): Promise<Inventory['stacks']> {
  const stacks = new Map<string, ApiResponse<'getStack'>>();
  const listed = [...(await admin.list('listStacks')), ...(await admin.list('listStacks', { query: { bin: true } }))];
  for (const { name } of listed) {
    if (isTemporary(name)) add(`mesh temporary-stack ${name}`, 'exists');
    const params = { stack: name };
    const stack = await admin.get('getStack', { params });
    if (stack === undefined) continue;
    stacks.set(name, stack);
    if (isTemporary(name)) continue;
    add(name, stack.createdAt);
    add(`${name} bin`, stack.bin && 'in the bin');
    add(`${name} setting description`, stack.description);
    add(`${name} setting memory`, stack.defaultMemoryBytes);
    add(`${name} setting limits`, stack.fork?.limits);
    const source = await admin.get('getStackValues', { params });
    const compose = source?.files.find(({ path }) => path.endsWith('compose.yaml'))?.contentBase64;
    for (const [key, value] of factsOfCompose(name, atob(compose ?? ''))) add(key, value);
    add(`${name} source commit`, source?.commit);
    const variables = source?.variables ?? [];
    add(`${name} variable`, variables.find((each) => each.name === 'MODE')?.value);
    add(`${name} password`, variables.find((each) => each.name === 'TOKEN')?.value);
    add(`${name} file-variable`, variables.find((each) => each.name === FILE_VARIABLE)?.value);
    add(`${name} pending-variable`, variables.some(({ isPending }) => isPending) || undefined);
    if (stack.git === undefined) continue;
    const git = await admin.get('getGitStack', { params });
    add(`${name} git`, git?.settings.url);
    add(`${name} git tag`, git?.settings.tag);
    add(`${name} git webhook`, git?.webhook.isEnabled);
    add(`${name} git previews`, (await admin.get('getPreviews', { params }))?.isEnabled);
  }
  return stacks;
}

async function readApps(admin: Client, add: Add): Promise<Inventory['apps']> {
  const apps = await admin.list('listApps');
  for (const app of apps) {
    const { stack, name, deployments } = app;
    if (isTemporary(stack)) continue;
    const key = `${stack} app ${name}`;
    add(key, app.uid);
    add(`${key} setting host-loss`, app.onHostLoss?.replace);
    add(`${key} setting keep-versions`, app.keepVersions);
    add(`${key} setting autoscale`, deployments[0]?.autoscale?.max);
    add(`${key} replicas`, deployments[0]?.replicas);
    for (const { number, spec, resolvedImage } of await admin.list('listVersions', { params: { stack, app: name } })) {
      add(`${key} version ${number}`, spec.env?.RELEASE ?? spec.image);
      if (number !== deployments[0]?.version) continue;
      add(`${key} runs version`, number);
      add(`${key} runs release`, spec.env?.RELEASE);
      add(`${key} runs variable`, spec.env?.MODE);
      add(`${key} runs password`, spec.env?.TOKEN);
      add(`${key} runs image`, spec.image);
      add(`${key} runs digest`, resolvedImage?.split('@')[1]);
    }
  }
  return apps;
}

async function readRoutes(admin: Client, add: Add): Promise<Inventory['routes']> {
  const routes = await admin.list('listRoutes');
  for (const route of routes) {
    const key = `${route.stack} app ${route.app} route ${addressOf(route)}`;
    add(key, policyOf(route.options?.policies));
    add(`${key} urls`, route.urls.join(' '));
  }
  return routes;
}

async function readData(admin: Client, add: Add, hasDatabases: boolean): Promise<void> {
  for (const volume of await admin.list('listVolumes')) {
    const key = `${volume.stack} volume ${volume.name}`;
    add(key, 'exists');
    add(`${key} copy`, volume.dockerName && `${volume.dockerName} on ${volume.hostName}`);
    add(`${key} setting standby`, volume.standbyIntervalMs || undefined);
    add(`${key} setting automatic-failover`, volume.autoFailover || undefined);
    for (const { id, hostName } of volume.oldCopies) add(`${key} old-copy ${id}`, hostName);
  }
  for (const { stack, name, version } of await admin.list('listSecrets')) add(`${stack} secret ${name}`, version);
  if (!hasDatabases) return;
  for (const { stack, name, version, ha } of await admin.list('listDatabases')) {
    add(`${stack} database ${name}`, 'exists');
    add(`${stack} database ${name} version`, version);
    add(`${stack} database ${name} ha`, ha !== undefined);
  }
  for (const { stack, database } of await admin.list('listDatabaseLinks'))
    add(`${stack} link ${database.stack}`, 'exists');
}

async function readSchedules(admin: Client, add: Add): Promise<void> {
  for (const { stack = 'mesh', chosen, schedule, keep, isEnabled, drill } of await admin.list('listBackupSchedules')) {
    add(`${stack} backup-schedule cron`, chosen.includes('schedule') ? schedule.expression : undefined);
    add(`${stack} backup-schedule keep`, chosen.includes('keep') ? keep.last : undefined);
    add(`${stack} backup-schedule enabled`, chosen.includes('isEnabled') ? isEnabled : undefined);
    add(`${stack} backup-schedule drill`, drill?.schedule.expression);
  }
  for (const { stack, chosen } of await admin.list('listUpdates')) {
    add(`${stack} updates enabled`, chosen.isEnabled);
    add(`${stack} updates min-age`, chosen.minAgeMs);
  }
}

async function readImages(admin: Client, add: Add, hasVariants: boolean): Promise<void> {
  for (const { name: repository, retention, immutableTags } of await admin.list('listRepositories')) {
    add(`mesh image-retention ${repository}`, retention?.keepLast);
    add(`mesh immutable-tags ${repository}`, immutableTags?.[0]);
    for (const { tags, digest } of await admin.list('listImages', { params: { repository } }))
      for (const tag of tags) {
        add(`mesh image ${repository} ${tag}`, 'exists');
        // Builds move the other tags.
        if (hasVariants && /^v?\d$/.test(tag)) add(`mesh image ${repository} ${tag} digest`, digest);
      }
  }
  for (const { stack, name, uid } of await admin.list('listBuildDefinitions'))
    add(`${stack} build-definition ${name}`, uid);
}

async function readTeams(admin: Client, add: Add): Promise<void> {
  const { body } = await admin.send('listTeams', {}, { hasSecondNames: true });
  for (const { name, members, grants, owned } of body?.items ?? []) {
    add(`mesh team ${name}`, 'exists');
    for (const { user, role } of members) add(`mesh team ${name} member ${user}`, role);
    for (const privilege of grants.flatMap(({ privileges }) => privileges))
      add(`mesh team ${name} grant ${privilege}`, 'exists');
    for (const each of owned) if (each.kind === 'domain') add(`mesh domain ${each.name}`, name);
    if (owned.some((each) => each.name === SHARED_NAMESPACE)) add('mesh shared-namespace', name);
    // A renamed stack and its first name can have different owners.
    for (const each of owned)
      if (each.kind === 'stack' && each.name === (await admin.currentNameOf(firstNameOf(each.name))))
        add(`${firstNameOf(each.name)} setting team`, name);
  }
  for (const { team, containers } of await admin.list('listQuotas')) add(`mesh team ${team} quota`, containers);
}

/** Reads what must end with a user, or with a team's ownership. */
async function readAccess({ world }: Run, admin: Client, add: Add): Promise<void> {
  for (const { owner } of await admin.list('listSshKeys')) add(`mesh ssh-key ${owner}`, 'exists');
  for (const team of teams) add(`mesh pushes-to ${team}`, world.pushesTo?.(registryOf(team)));
}
