import { withoutUnit } from '../../../protocol/resources/notation.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { Stack } from '../../../protocol/schemas/stacks/stack.ts';
import type { FieldChange } from '../../../protocol/schemas/stacks/stack-review.ts';
import { routeAddressKeyOf } from '../../../protocol/traffic/route-syntax.ts';
import { staleReason } from '../../../protocol/workloads/container-status.ts';
import { isStoppedByUser } from '../../../protocol/workloads/stopped-replicas.ts';
import { whyRouteIsTaken } from '../stack/taken-routes.ts';
import { keysOf, type Runner, type Values } from './kind.ts';
import { partOfOverride } from './kinds/app-routes.ts';
import { appKind } from './kinds/apps.ts';
import { checkPlan, missingApps, tryPlan } from './kinds/deploy-outcome.ts';
import { isAppOfSource, OVERRIDABLE_FIELDS } from './kinds/read-app.ts';
import { sourceKind } from './kinds/source.ts';
import { Mesh } from './mesh.ts';
import type { Planner } from './planner.ts';
import type { Entry } from './read-entry.ts';
import type { Step } from './step.ts';

/*
 * Finds the changes by hand that comparing entries cannot show, and undoes them.
 *
 * - If the files have the source of a stack, each of its overrides must be in the files too. All others are reset in one deploy.
 *   For example, `shoal scale shop/web 0` is undone unless the files have `apps.web.replicas`.
 * - A route that was added by hand is an entry of its own, so only `--prune` deletes it.
 * - The rollback of an app holds, and so does a missing route whose address is taken. Both are reported.
 * - A container that a user has stopped is started, if the files describe its app.
 */

type Described = Pick<Entry, 'kind' | 'names' | 'values'>;
/** Returns the values of the entry at these keys below `stacks`. */
type Lookup = (...keys: string[]) => Values | undefined;

function lookupIn(entries: readonly Described[]): Lookup {
  const all = new Map(entries.map(({ kind, names, values }) => [keysOf(kind, names).join(' '), values]));
  return (...keys) => all.get(['stacks', ...keys].join(' '));
}

async function isRouteInFiles(stack: string, { app = '', field }: FieldChange, find: Lookup, mesh: Mesh) {
  const path = field.slice('routes.'.length);
  // Names have dots too, so `shop.test.sticky` belongs to the longest address that it starts with.
  const [key] = (await mesh.list('listRoutes'))
    .flatMap((route) => (route.stack === stack && route.app === app ? routeAddressKeyOf(route) : []))
    .filter((each) => `${path}.`.startsWith(`${each}.`))
    .sort((a, b) => b.length - a.length);
  if (key === undefined || key === path) return key === path;
  const [part = ''] = path.slice(key.length + 1).split(/\W/);
  return Object.keys(find(stack, 'apps', app, 'routes', key) ?? {}).some((each) => partOfOverride(each) === part);
}

/** Checks whether an entry decides the field of an override. Its value may differ: the step of that entry changes it. */
async function isInFiles(stack: string, override: FieldChange, find: Lookup, mesh: Mesh): Promise<boolean> {
  const { app, field, to } = override;
  if (app === undefined) return find(stack, 'secrets', field.slice('secret.'.length)) !== undefined;
  const [name = ''] = field.split('.');
  if (name === 'routes') return isRouteInFiles(stack, override, find, mesh);
  const values = find(stack, 'apps', app);
  if (name === 'replicas' && to !== '0' && values?.autoscale) return true;
  return OVERRIDABLE_FIELDS.some((each) => withoutUnit(each) === name && values?.[each] !== undefined);
}

/** Says why an override stays although the files lack it. */
async function whyHeld(stack: string, override: FieldChange, mesh: Mesh): Promise<string | undefined> {
  const { app = '', field, from, to } = override;
  if (field !== 'version') return whyRouteIsTaken(override, await mesh.list('listRoutes'));
  const version = await mesh.find('getVersion', { params: { stack, app, number: Number(to) } });
  if ((version?.restartOf ?? Number(to)) >= Number(from)) return undefined;
  return `the rollback of app ${app} holds; to undo it: shoal stack reset ${stack} ${app} version`;
}

/** Lists the overrides that the files lack: those to reset, and a sentence for each that holds. */
async function strayOverrides({ name, overrides = [] }: Stack, find: Lookup, mesh: Mesh) {
  const stray: FieldChange[] = [];
  const held: string[] = [];
  for (const override of find(name, 'source') ? overrides : []) {
    if (await isInFiles(name, override, find, mesh)) continue;
    const reason = await whyHeld(name, override, mesh);
    if (reason === undefined) stray.push(override);
    else held.push(reason);
  }
  return { stray, held };
}

const isStoppedNow = (container: Container): boolean =>
  isStoppedByUser(container) && staleReason(container) === undefined;

/** Lists the stopped containers of the apps that the files describe. An operation of the stack stops containers by itself. */
async function stoppedContainers(stack: Stack, find: Lookup, mesh: Mesh): Promise<Container[]> {
  const { name, status, apps } = stack;
  if (status === 'deploying') return [];
  const runsToEnd = (app: string) => apps.some((each) => each.name === app && ['job', 'cron'].includes(each.mode));
  const isDescribed = (app: string) =>
    isAppOfSource(stack, app) ? find(name, 'source') : (find(name, 'apps', app) ?? find(name, 'databases', app));
  return (await mesh.list('listContainers', { query: { stack: name } })).filter(
    (each) => isStoppedNow(each) && !runsToEnd(each.app) && isDescribed(each.app),
  );
}

/** Says which changes by hand an export leaves out, because its files cannot have them. */
export function manualChangeOmissions(entries: readonly Described[], mesh: Mesh): Promise<string[]> {
  const find = lookupIn(entries);
  return mesh.fromStacks(async (stack) => {
    const { stray, held } = await strayOverrides(stack, find, mesh);
    const missing = stack.hasSource && find(stack.name, 'source') ? await missingApps(stack.name, mesh) : [];
    const texts = [
      ...missing.map(
        (app) =>
          `the deletion of app ${app}, which shoal apply deploys again; to keep it away, remove it from the source`,
      ),
      ...stray.map(
        ({ app, field }) =>
          `the override of ${field}${app ? ` in app ${app}` : ''}, which shoal apply resets; to keep it, make the same change in the source`,
      ),
      ...held,
      ...(await stoppedContainers(stack, find, mesh)).map(
        ({ name }) => `the stop of container ${name}, which shoal apply starts; to keep an app stopped, scale it to 0`,
      ),
    ];
    return texts.map((text) => `stack ${stack.name}: ${text}`);
  });
}

/** An entry with `replicas` removes an autoscaler that was added by hand, or its count would be ignored. */
export async function withOwnReplicas(entries: readonly Entry[], mesh: Mesh): Promise<Entry[]> {
  const stacks = entries.some(({ kind }) => kind === appKind) ? await mesh.allStacks() : [];
  return entries.map((entry) => {
    const { names, values } = entry;
    const { overrides = [] } = stacks.find(({ name }) => name === names[0]) ?? {};
    const isAdded = overrides.some(({ app, field, from }) => app === names[1] && field === 'autoscale' && !from);
    return isAdded && values.replicas ? { ...entry, values: { autoscale: null, ...values } } : entry;
  });
}

/** Adds the steps that undo the changes by hand in the stacks of the files. */
export async function planManualChanges(planner: Planner, entries: readonly Entry[], mesh: Mesh): Promise<void> {
  const find = lookupIn(entries);
  for (const stack of await mesh.allStacks()) {
    if (find(stack.name) === undefined) continue;
    const source = entries.find(({ kind, names }) => kind === sourceKind && names[0] === stack.name);
    const deploy = planner.steps.find(({ kind, names }) => kind === sourceKind && names[0] === stack.name);
    const { stray, held } = await strayOverrides(stack, find, mesh);
    for (const reason of held) planner.hold(`stack ${stack.name}: ${reason}`);
    const left = stray.filter((override) => outlasts(override, deploy));
    if (source && left.length > 0)
      await planner.addStepOf(source, () => resetStep(stack.name, left, deploy !== undefined, find, mesh));
    const stopped = await stoppedContainers(stack, find, mesh);
    for (const [app, containers] of Map.groupBy(stopped, (each) => each.app))
      planner.steps.push(startStep(stack.name, app, containers, mesh));
  }
}

/** Checks whether an override is still there after the deploy of the source, if the plan has one. */
function outlasts({ app, field }: FieldChange, deploy: Step | undefined): boolean {
  const { overrides } = deploy?.plan ?? {};
  return overrides?.some((each) => each.app === app && each.field === field && each.outcome === 'kept') ?? true;
}

const resetRequest = (stack: string, overrides: readonly FieldChange[]) => ({
  params: { stack },
  body: { reset: { only: overrides.map(({ app, field }) => ({ ...(app && { app }), field })) } },
  isSafeToRetry: true,
});

/** @param followsDeploy whether an earlier step deploys the source, which may be what makes the reset possible */
async function resetStep(
  stack: string,
  overrides: readonly FieldChange[],
  followsDeploy: boolean,
  find: Lookup,
  mesh: Mesh,
): Promise<Step> {
  const request = resetRequest(stack, overrides);
  const plan = followsDeploy
    ? await tryPlan(stack, request.body, mesh)
    : checkPlan(await mesh.api.call('planStack', request));
  return {
    action: 'update',
    kind: sourceKind,
    names: [stack],
    changed: overrides.map(({ app, field }) => ['overrides', app ?? [], field].flat().join('.')),
    before: {},
    after: {},
    notes: ['these were changed by hand, and return to what the source says'],
    plan,
    run: (runner) => reset(stack, find, mesh, runner),
  };
}

/** Reads the stack again, because the earlier steps have changed its overrides. */
async function reset(stack: string, find: Lookup, { api }: Mesh, runner: Runner): Promise<void> {
  const current = await api.call('getStack', { params: { stack } });
  const { stray } = await strayOverrides(current, find, await Mesh.read(api, {}));
  if (stray.length === 0) return;
  const request = resetRequest(stack, stray);
  const acceptedRisks = await runner.accept(stack, checkPlan(await api.call('planStack', request)));
  await runner.follow(await api.send('deployStack', { ...request, body: { ...request.body, acceptedRisks } }));
}

function startStep(stack: string, app: string, containers: readonly Container[], { api }: Mesh): Step {
  return {
    action: 'update',
    kind: appKind,
    names: [stack, app],
    changed: [],
    before: {},
    after: {},
    notes: containers.map(({ name }) => `this starts container ${name}, which was stopped by hand`),
    async run() {
      // An earlier step may have replaced them.
      const current = await api.list('listContainers', { query: { stack, app } });
      for (const { id, replica } of current.filter(isStoppedNow))
        if (containers.some((each) => each.replica === replica))
          await api.call('actOnContainer', { params: { container: id, verb: 'start' }, body: {} });
    },
  };
}
