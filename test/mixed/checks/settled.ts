import { parse } from 'yaml';
import { canonicalJson } from '../../../agent/foundation/lib/core/canonical-json.ts';
import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import { isStackOperation } from '../../../protocol/schemas/stacks/stack-operation.ts';
import { type Client, kindOf } from '../client.ts';
import type { Doubt, Run } from '../run.ts';
import { firstNameOf } from '../stack-names.ts';
import { appOf, DATABASE, isCrashing, isTemporary } from '../test-app.ts';
import type { DockerContainer } from '../world.ts';
import { oldProjectsRun } from './adoptions.ts';
import { historyIsTrue, rollbacksHold } from './history.ts';
import { databasesShortOfHosts, nothingIsListed } from './problems.ts';
import type { Visitors } from './visitors.ts';

type Check = (run: Run, visitors: Visitors) => Promise<Doubt | undefined>;

/** Lists that every member computes from the same records. */
const SHARED_LISTS = [
  'listStacks',
  'listApps',
  'listVolumes',
  'listBackups',
  'listSecrets',
  'listDatabases',
  'listRepositories',
  'listBuilds',
  'listTeams',
] as const;

/** Finds the messages which say that a host or a server did not respond. */
const OUTAGE = /"code":"[^"]*(-down|unreachable|unavailable|timed-out)"/;

/** Returns the running containers of each app, except for the apps that have a release which crashes. */
async function replicasByApp({ world, lost }: Run) {
  const all = (await world.containers()).filter(({ host }) => !lost.has(host));
  const unstable = new Set(all.filter(({ release }) => isCrashing(release)).map(appOf));
  const running = Map.groupBy(
    all.filter(({ isRunning }) => isRunning),
    appOf,
  );
  return (app: string): readonly DockerContainer[] | undefined =>
    unstable.has(app) ? undefined : (running.get(app) ?? []);
}

const hostsAgree: Check = async (run) => {
  for (const name of SHARED_LISTS) {
    const lists = await Promise.all(run.members.map((host) => run.client('admin', host).list(name)));
    const texts = lists.map((items) => items.map((item) => canonicalJson(item)));
    const at = texts.findIndex((each) => each.join() !== texts[0]?.join());
    if (at < 0) continue;
    const only = (a = texts[0], b = texts[at]) => a?.find((text) => !b?.includes(text));
    return { kind: name, detail: `h1 has ${only()}, and ${run.members[at]} has ${only(texts[at], texts[0])}` };
  }
  return undefined;
};

const replicasMatch: Check = async (run) => {
  const replicasOf = await replicasByApp(run);
  const admin = run.admin();
  const short = await databasesShortOfHosts(run);
  for (const { stack, name, mode = 'replicated', deployments } of await admin.list('listApps')) {
    const replicas = replicasOf(`${stack}/${name}`);
    if (replicas === undefined || mode !== 'replicated') continue;
    const maxReplicas = short.includes(`${stack}/${name}`) ? run.members.length : Number.POSITIVE_INFINITY;
    const wanted = deployments.flatMap(({ version, replicas }) =>
      Array<string>(Math.min(replicas, maxReplicas)).fill(`v${version}`),
    );
    const found = replicas.map(({ labels }) => `v${labels[labelKeys.version]}`);
    if (wanted.toSorted().join() === found.toSorted().join()) continue;
    const difference =
      found.length === wanted.length ? 'version' : found.length > wanted.length ? 'too many' : 'too few';
    const hasLost = (await admin.list('listOperations', { query: { stack } })).some(
      ({ kind, problem }) => kind.startsWith('database-') && problem?.code === 'superseded',
    );
    const kind = name === DATABASE && hasLost ? 'database stays stopped after a partition' : difference;
    const [event] = await admin.list('listEvents', { query: { stack, app: name } });
    const volumes = await admin.list('listVolumes', { query: { stack } });
    const reasons = [
      event?.message,
      ...(await admin.list('listContainers', { query: { stack, app: name } })).map(({ reason }) => reason?.detail),
      ...volumes.map(({ name, status, hostName }) => `${name} is ${status} on ${hostName}`),
    ];
    return {
      kind,
      detail: `${stack}/${name} wants [${wanted}] and has [${found}]. ${reasons.filter(Boolean).join('. ')}`,
    };
  }
  return undefined;
};

const routesServe: Check = async (run, visitors) => {
  await visitors.findTargets();
  const replicasOf = await replicasByApp(run);
  for (const target of visitors.targets) {
    const app = `${target.stack}/${target.app}`;
    const replicas = replicasOf(app);
    if (!replicas?.length) continue;
    for (const host of run.members) {
      const answer = await visitors.visit(host, target);
      const name = target.domain ?? app;
      if (answer === undefined) return { kind: 'no answer', detail: `${name} does not answer through ${host}` };
      if (`${answer.stack}/${answer.app}` !== app || replicas.every(({ release }) => release !== answer.release))
        return { kind: 'wrong replica', detail: `${name} leads ${host} to ${answer.app} ${answer.release}` };
    }
  }
  return undefined;
};

/** Returns the release of each service in the Compose file that a stack says it has deployed. */
export async function statedReleases(client: Client, stack: string): Promise<ReadonlyMap<string, string>> {
  const { files = [] } = (await client.get('getStackSource', { params: { stack } })) ?? {};
  const compose = atob(files.find(({ path }) => path.endsWith('compose.yaml'))?.contentBase64 ?? '');
  const services: Record<string, { environment: { RELEASE: string } }> = parse(compose)?.services ?? {};
  return new Map(Object.entries(services).map(([name, { environment }]) => [name, environment.RELEASE]));
}

async function hasPruned(client: Client, operation: string | undefined, app: string): Promise<boolean> {
  const found = operation === undefined ? undefined : await client.get('getOperation', { params: { operation } });
  return (
    found?.kind === 'stack-deploy' &&
    isStackOperation(found) &&
    found.input.apps.some(({ name, change }) => name === app && change === 'remove')
  );
}

/**
 * A stack that says it is deployed and healthy runs the release in its Compose file, unless it lists an override. An app that the file no longer has
 * keeps its old release until a deploy prunes it.
 */
async function untruthOf(run: Run, isJudged: (stack: string) => boolean): Promise<Doubt | undefined> {
  const admin = run.admin();
  const containers = (await run.world.containers()).filter(({ isRunning, host }) => isRunning && !run.lost.has(host));
  for (const { name: stack, status, health, lastDeploy } of await admin.list('listStacks')) {
    if (status !== 'deployed' || health !== 'healthy' || lastDeploy === 'waiting' || !isJudged(stack)) continue;
    const { apps = [], overrides = [], deploy } = (await admin.get('getStack', { params: { stack } })) ?? {};
    const releases = await statedReleases(admin, stack);
    for (const { name, isFromSource, mode, ready } of apps) {
      const replicas = containers.filter((container) => appOf(container) === `${stack}/${name}`);
      if (mode !== 'replicated' || replicas.some(({ release }) => isCrashing(release))) continue;
      if (ready !== replicas.length)
        return { kind: 'replicas', detail: `${stack}/${name} has ${replicas.length} replicas, and says ${ready}` };
      if (!isFromSource) continue;
      const said = releases.get(name);
      if (said === undefined && (await hasPruned(admin, deploy?.operationId, name)))
        return { kind: 'pruned app', detail: `${stack} says that it has removed ${name}, which is still there` };
      if (said === undefined) continue;
      const other = replicas.find(({ release }) => release !== said);
      if (other === undefined || overrides.some(({ app }) => app === name)) continue;
      const rollbacks = await admin.list('listOperations', { query: { stack, app: name, kind: 'rollback' } });
      let kind = run.mesh.wasSplitSince(0) ? 'other release, after a partition' : 'other release';
      if (rollbacks.length > 0) kind = 'other release after the rollback of an app';
      if (isCrashing(said)) kind = 'old release after a crash';
      return { kind, detail: `${stack} says that it runs ${said}, but ${name} runs ${other.release}` };
    }
  }
  return undefined;
}

/** Returns a check for the fault phase. It judges the stacks that no user is changing, and fails if it finds the same thing twice in a row. */
export function watchQuietStacks(run: Run): () => Promise<void> {
  const { mesh, permits, world, journal } = run;
  let last: Doubt | undefined;
  const isQuiet = (stack: string) =>
    !isTemporary(stack) && permits.find('stop', `${stack}/web`, world.nowMs()).length === 0;
  return async () => {
    const doubt = journal.phase === 'faults' && mesh.isHealthy ? await untruthOf(run, isQuiet) : undefined;
    // The number of ready replicas lags behind while one restarts.
    if (doubt?.detail === last?.detail && doubt?.kind.includes('release'))
      journal.fail('stacks say what runs', doubt.kind, doubt.detail);
    last = doubt;
  };
}

/** Every git stack has seen the latest commit, and has not given up on it after one outage. */
const commitsArrive: Check = async (run) => {
  const admin = run.admin();
  for (const { name: stack, git } of await admin.list('listStacks')) {
    if (git === undefined || git.problem !== undefined || isTemporary(stack)) continue;
    const { head } = (await admin.get('getGitStack', { params: { stack } })) ?? {};
    const { deploys = [] } = (await admin.get('getStack', { params: { stack } })) ?? {};
    const commit = run.heads.get(git.url);
    if (head?.commit !== commit)
      return { kind: 'commit not seen', detail: `${stack} is at ${head?.commit}, not ${commit}` };
    const [last, ...earlier] = deploys.filter((push) => push.trigger && push.commit === commit);
    if (git.hold || last?.state !== 'failed' || last.createdBy || last.operationId || earlier.length > 0) continue;
    if (OUTAGE.test(JSON.stringify(last.codedDetail)))
      return { kind: `commit dropped ${kindOf(last)}`, detail: `${stack} has tried ${commit} once: ${last.detail}` };
  }
  return undefined;
};

/** A stack with previews lists every open pull request, and no preview outlives its pull request or its stack. */
const previewsMatch: Check = async (run) => {
  const admin = run.admin();
  const stacks = await admin.list('listStacks');
  for (const { name: stack, git } of stacks) {
    const [, parent, number] = /^(.*)-pr-(\d+)$/.exec(stack) ?? [];
    const isWanted =
      run.pullRequests.has(Number(number)) && stacks.some(({ name }) => name === firstNameOf(parent ?? ''));
    if (parent !== undefined && !isWanted) return { kind: 'preview stays', detail: stack };
    if (git === undefined || git.problem !== undefined || isTemporary(stack)) continue;
    const { isEnabled, problem, items = [] } = (await admin.get('getPreviews', { params: { stack } })) ?? {};
    const missing = run.pullRequests.values().find((open) => items.every((item) => item.number !== open));
    if (isEnabled && problem === undefined && missing !== undefined)
      return { kind: 'pull request not listed', detail: `${stack} lacks ${missing}` };
  }
  return undefined;
};

/** A stack in the bin has no containers and no routes. */
const binIsIdle: Check = async (run) => {
  const admin = run.admin();
  const containers = (await run.world.containers()).filter(({ host }) => !run.lost.has(host));
  for (const { name: stack } of await admin.list('listStacks', { query: { bin: true } })) {
    const container = containers.find(({ labels }) => labels[labelKeys.stack] === stack);
    if (container !== undefined) return { kind: 'container', detail: `${appOf(container)} is on ${container.host}` };
    const route = (await admin.list('listRoutes')).find((each) => each.stack === stack);
    if (route !== undefined) return { kind: 'route', detail: `${stack} has the route ${route.id}` };
  }
  return undefined;
};

const nothingKeepsFailing: Check = async (run) => {
  const admin = run.admin();
  const [failure] = (await admin.get('checkMesh', { query: { only: 'controllers' } }))?.controllers ?? [];
  if (failure !== undefined) return { kind: failure.controller, detail: `${failure.hostName}: ${failure.detail}` };
  const dangling = (await admin.list('listProblems'))
    .flatMap((each) => [each, ...each.effects])
    .find(({ kind, id }) => kind === 'app.missing-reference' && !id.includes('/image/'));
  return dangling && { kind: 'missing reference', detail: dangling.detail };
};

/** What must come right in a mesh without faults, by the name of the invariant. */
export const doubtsOfSettledMesh: Readonly<Record<string, Check>> = {
  'replicas match the catalog': replicasMatch,
  'routes match the catalog': routesServe,
  'stacks say what runs': (run) => untruthOf(run, () => true),
  'a push deploys': commitsArrive,
  'a rollback holds': rollbacksHold,
  'adoptions are all or nothing': oldProjectsRun,
  'history is numbered once and true': historyIsTrue,
  'previews match the forge': previewsMatch,
  'the bin is idle': binIsIdle,
  'same on every host': hostsAgree,
  'nothing keeps failing': nothingKeepsFailing,
  'problems are true': nothingIsListed,
};
