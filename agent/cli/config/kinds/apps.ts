import Type from 'typebox';
import { isEnvFileName } from '../../../../protocol/compose/source/file-recorder.ts';
import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { AppName } from '../../../../protocol/schemas/foundation/common.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { NetworkExceptions } from '../../../../protocol/schemas/traffic/egress.ts';
import { FloatingAddressRequest } from '../../../../protocol/schemas/traffic/floating.ts';
import { RouteRequest, routeOptionResets } from '../../../../protocol/schemas/traffic/route.ts';
import { type App, AppChange, DeployRequest } from '../../../../protocol/schemas/workloads/app.ts';
import { FileSpec } from '../../../../protocol/schemas/workloads/file.ts';
import { ExtraSpec, type Version, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { DEFAULT_CPU_PERCENT } from '../../../../protocol/stacks/autoscale-settings.ts';
import { routeAddressKeyOf } from '../../../../protocol/traffic/route-syntax.ts';
import { extrasOf } from '../../../../protocol/workloads/extra-containers.ts';
import { usageError } from '../../cli-error.ts';
import { defineKind, type Kind, type Live, refuseChange, STORED, type Update } from '../kind.ts';
import { isOverridden, isOwnPart, type Mesh } from '../mesh.ts';
import { isSameSetting, trimmed } from '../values.ts';

/** The fields of an app that a stack's source also sets. For an app of a source, they are exported only if they are overrides. */
export const OVERRIDABLE_FIELDS: readonly string[] =
  'replicas autoscale rollout alerts metrics sleepAfterMs schedule timeZone overlap suspended'.split(' ');

const { files } = VersionSpec.properties;
const FILE_MODE = '0444';
const file = Type.Object({
  ...Type.Omit(FileSpec, ['content', 'contentBase64', 'sha256', 'sizeBytes']).properties,
  content: Type.String(),
});
const withFiles = { files: Type.Optional(Type.Array(file, { maxItems: Object(files).maxItems })) };
const extras = Type.Optional(Type.Array(Type.Object({ ...ExtraSpec.properties, ...withFiles })));

/** A spec whose files have their content in one form. */
const Spec = Type.Object({ ...VersionSpec.properties, ...withFiles, initContainers: extras, sidecars: extras });
type Spec = Type.Static<typeof Spec>;

const AppValues = Type.Object({
  ...Type.Pick(DeployRequest, ['mode', 'cluster', 'replicas', 'autoscale']).properties,
  spec: Type.Optional(Spec),
  ...AppChange.properties,
});
type AppValues = Type.Static<typeof AppValues>;

/** Returns the first deployment of an app, with the version that its users have chosen. A rollout that has failed does not count. */
export async function runningVersionOf(stack: string, name: string, mesh: Mesh) {
  const app = (await mesh.list('listApps')).find((each) => each.stack === stack && each.name === name);
  const [deployment] = app?.state === 'active' ? app.deployments : [];
  if (deployment === undefined) return undefined;
  const number = deployment.rollout?.paused?.by === 'failure' ? deployment.rollout.from.version : deployment.version;
  const version = await mesh.find('getVersion', { params: { stack, app: name, number } });
  return version && { deployment, version };
}

/** Returns the spec of a version with the content of its files. */
async function specOfVersion({ stack, app, spec }: Version, mesh: Mesh): Promise<Spec> {
  const copy = structuredClone(spec);
  for (const container of [copy, ...extrasOf(copy)])
    for (const each of container.files ?? []) {
      const isPrivate = mesh.options.withValues === false && isEnvFileName(each.path);
      const isReadable = !isPrivate && /^[0-9a-f]+$/.test(each.sha256);
      const bytes = isReadable
        ? await mesh.api.bytes('getFile', { params: { stack, app, sha256: each.sha256 } })
        : undefined;
      Object.assign(each, {
        content: bytes?.toString('base64') ?? STORED,
        mode: each.mode === FILE_MODE ? undefined : each.mode,
      });
    }
  return trimmed(apps, { spec: copy }).spec as Spec;
}

function requestSpecOf(spec: Spec): VersionSpec {
  const convert = <C extends Pick<Spec, 'files'>>({ files: own, ...container }: C) => ({
    ...container,
    ...(own && { files: own.map(({ content, ...rest }) => ({ ...rest, contentBase64: content })) }),
  });
  const { sidecars, initContainers, ...main } = convert(spec);
  return {
    ...main,
    ...(sidecars && { sidecars: sidecars.map(convert) }),
    ...(initContainers && { initContainers: initContainers.map(convert) }),
  };
}

async function readApp(app: App, stack: Stack, mesh: Mesh): Promise<Live<AppValues>> {
  const { name, mode = 'replicated', cron, deployments } = app;
  const [{ cluster, replicas, autoscale } = {}, ...others] = deployments;
  const isOwn = isOwnPart(stack, 'app', name);
  const running = isOwn && mode !== 'job' ? await runningVersionOf(stack.name, name, mesh) : undefined;
  const settings = { ...app, ...cron, mode, cluster, autoscale };
  // The count is the autoscaler's to choose.
  const values = trimmed(apps, { ...settings, replicas: mode === 'replicated' && !autoscale ? replicas : undefined });
  const names = [stack.name, name];
  if (running) {
    const omissions = others.map((each) => `its deployment in the further cluster ${each.cluster}`);
    return { names, values: { ...values, spec: await specOfVersion(running.version, mesh) }, omissions };
  }
  if (isOwn) {
    const reason = mode === 'job' ? 'applying a job would run it' : 'it is not deployed';
    return { names, values, only: [], omissions: [`all of it, because ${reason}`] };
  }
  const isOfDatabase = isOwnPart(stack, 'database', name) && (await isExportedApp(stack, name, mesh));
  if (!isOfDatabase && !stack.apps.some((each) => each.name === name && each.isFromSource))
    return { names, values, only: [] };
  const isExported = (field: string) =>
    OVERRIDABLE_FIELDS.includes(field)
      ? isOfDatabase || isOverridden(stack, name, field)
      : field in AppChange.properties;
  const only = Object.keys(values).filter(isExported);
  // A count of 1 is the default only for an app with a spec.
  return { names, values, only: only.filter((field) => field !== 'replicas' || !isOfDatabase || replicas !== 1) };
}

/** Returns the spec to deploy, which is undefined if the running one stays, and the reason if that is not what the files say. */
async function chooseSpec({ names: [stack = '', app = ''], change, before }: Update<AppValues>, mesh: Mesh) {
  const running = before?.spec && (await runningVersionOf(stack, app, mesh));
  let { spec } = change;
  if (spec === undefined || !running) return { spec, notes: [] };
  const { version, deployment } = running;
  const repositoryOf = ({ image }: { readonly image: string }) => image.replace(/(:[^:/]+)?(@.*)?$/, '');
  const isBuilt = (await mesh.list('listBuildDefinitions')).some(
    ({ stack: owner, spec: { deploy } }) =>
      owner === stack && [deploy?.app, deploy?.additionalApps].flat().includes(app),
  );
  const keepsImage = isBuilt && spec.image !== version.spec.image && repositoryOf(spec) === repositoryOf(version.spec);
  const notes = keepsImage ? [`it keeps the image ${version.spec.image}, which a build has deployed`] : [];
  if (keepsImage) spec = { ...spec, image: version.spec.image };
  if (isSameSetting(spec, before?.spec)) return { notes };
  // A rollback has left these behind.
  const later = (await mesh.list('listVersions', { params: { stack, app } })).filter(
    ({ number, restartOf }) => restartOf === undefined && number > (version.restartOf ?? version.number),
  );
  for (const each of later)
    if (!isBuilt && isSameSetting(spec, await specOfVersion(each, mesh))) {
      const command = `shoal rollback ${stack}/${app} --to ${each.number}`;
      return { notes: [`its rollback to version ${deployment.version} holds; to undo it: ${command}`] };
    }
  return { spec, notes, keepImageOf: version.number };
}

/** Returns the request that deploys a spec, with the settings that a new app needs from the start. */
function deployOf(
  { names: [stack = '', app = ''], values, before }: Update<AppValues>,
  spec: Spec,
  keepImageOf?: number,
) {
  const { cluster, replicas, autoscale, schedule, timeZone, suspended, rollout, mode = schedule && 'cron' } = values;
  const cron = schedule && { schedule, timeZone, suspended };
  const body = { mode: mode || undefined, cluster, replicas: autoscale ? undefined : replicas, ...cron };
  // A job refuses even an empty policy.
  const policy = !isSameSetting(rollout, undefined) && { rollout };
  const scaling = before?.spec === undefined && autoscale && { autoscale };
  return {
    params: { stack, app },
    query: { keepImageOf: keepImageOf?.toString() },
    body: { ...body, ...policy, ...scaling, spec: requestSpecOf(spec) },
  };
}

/** The API gives a CPU target to an autoscaling policy that has neither a target nor a schedule. */
const isSamePolicy = (wanted: AppValues['autoscale'], stored: AppValues['autoscale']): boolean =>
  Object.keys(wanted ?? {}).every((field) => /^(min|max|scale)/.test(field)) &&
  isSameSetting({ ...wanted, cpuPercent: DEFAULT_CPU_PERCENT }, stored);

const apps: Kind = defineKind({
  noun: 'app',
  path: 'stacks/*/apps/*',
  name: AppName,
  schema: AppValues,
  resets: {
    description: '',
    cluster: 'default',
    autoscale: null,
    rollout: {},
    alerts: {},
    metrics: null,
    sleepAfterMs: 0,
    timeZone: 'UTC',
    overlap: 'skip',
    suspended: false,
  },
  texts: { 'env.*': { level: 'variable' }, 'files.content': { level: 'file', form: 'base64' } },
  needs: 'app.deploy',
  routes: ['deploy', 'putApp', 'scale', 'deleteApp', 'putAutoscaler', 'deleteAutoscaler'],
  read: (mesh) =>
    mesh.fromItems(mesh.list('listApps'), (app, stack) =>
      app.state === 'active' ? readApp(app, stack, mesh) : undefined,
    ),
  async review(update, mesh) {
    const { names, values, change, before } = update;
    const stack = (await mesh.allStacks()).find(({ name }) => name === names[0]);
    if (before === undefined && values.spec === undefined)
      throw usageError('it has no spec, and no source or database has created it');
    if (values.spec && before && stack && !isOwnPart(stack, 'app', names[1] ?? ''))
      throw usageError("its spec comes from the stack's source or from a database", 'remove spec');
    if (before?.cluster) refuseChange(update, ['mode', 'cluster'], 'give the app a new name');
    const { spec, notes, keepImageOf } = await chooseSpec(update, mesh);
    const plan = spec && (await mesh.api.call('planDeployment', deployOf(update, spec, keepImageOf)));
    const isSameSpec = plan === undefined || (!plan.isNewVersion && plan.version === keepImageOf);
    const isKept = (field: string) =>
      (field === 'spec' && isSameSpec) ||
      (field === 'autoscale' && isSamePolicy(values.autoscale, before?.autoscale)) ||
      (field === 'replicas' && (values.autoscale === undefined ? before : values)?.autoscale);
    const warnings = (plan?.warnings ?? []).map(({ detail }) => detail);
    if (plan?.fits === false) warnings.push('it does not fit on the current hosts');
    return { notes: [...notes, ...warnings], changed: Object.keys(change).filter((field) => !isKept(field)) };
  },
  async put(update, mesh, runner) {
    const { names, values, change, before } = update;
    const { mode: _mode, cluster: _cluster, spec: _spec, replicas, autoscale, ...settings } = change;
    const { api } = mesh;
    const [stack = '', app = ''] = names;
    const { spec, keepImageOf } = await chooseSpec(update, mesh);
    if (spec) await runner.follow(await api.send('deploy', deployOf(update, spec, keepImageOf)));
    if (Object.keys(settings).length > 0) await api.call('putApp', { params: { stack, app }, body: settings });
    if (replicas === undefined && autoscale === undefined) return;
    const [{ cluster = 'default', autoscale: policy } = {}] = (await api.call('getApp', { params: { stack, app } }))
      .deployments;
    const params = { stack, app, cluster };
    if (autoscale) await api.call('putAutoscaler', { params, body: autoscale });
    if (autoscale === null && policy) await api.call('deleteAutoscaler', { params });
    const isAutoscaled = values.autoscale === undefined ? before?.autoscale : values.autoscale;
    if (replicas !== undefined && !isAutoscaled && !(spec && !policy))
      await runner.follow(await api.send('scale', { params, body: { replicas } }));
  },
  remove: async ({ names: [stack = '', app = ''] }, { api }, runner) =>
    runner.follow(await api.send('deleteApp', { params: { stack, app } })),
});

/** Checks whether an export has an app, so that it can also have its routes and addresses. */
async function isExportedApp(stack: Stack, name: string, mesh: Mesh): Promise<boolean> {
  if (!isOwnPart(stack, 'app', name) && !isOwnPart(stack, 'database', name)) return true;
  const isJob = stack.apps.some((app) => app.name === name && app.mode === 'job');
  return !isJob && (await runningVersionOf(stack.name, name, mesh)) !== undefined;
}

const { options, targetPort, role, proxyProtocol } = RouteRequest.properties;
const RouteValues = Type.Object({
  targetPort,
  default: RouteRequest.properties.default,
  proxyProtocol,
  role,
  ...options.properties,
});
type RouteValues = Type.Static<typeof RouteValues>;

function routeRequestOf({ names: [, , key = ''], values, change, before }: Update<RouteValues>): RouteRequest {
  const { targetPort: target, default: isDefault, proxyProtocol: hasHeader, role: ofRole, ...rest } = change;
  const [first = '', ...others] = key.split('/');
  const port = Number(others[0]);
  const addresses: Record<string, Omit<RouteRequest, 'targetPort'>> = {
    http: {},
    internal: { internal: true, port },
    tcp: { protocol: 'tcp', port },
    udp: { protocol: 'udp', port },
    tls: { protocol: 'tls', host: others.join('/') },
  };
  const named = { host: first, ...(others.length > 0 && { path: `/${others.join('/')}` }) };
  if (first === 'http' && port !== values.targetPort) throw usageError(`targetPort must be ${port}, as in its name`);
  // The API turns the automatic redirect off if a request has `redirectHttps`, and prefers it if it has both.
  const redirect = values.redirectHttps && { redirectHttps: true, autoRedirectHttps: false };
  const policies = before?.policies && values.policies && { policies: values.policies };
  return withoutUndefined({
    ...(others.length > 0 && Object.hasOwn(addresses, first) ? addresses[first] : named),
    targetPort: values.targetPort,
    default: isDefault,
    proxyProtocol: hasHeader,
    role: ofRole,
    options: {
      ...rest,
      ...('redirectHttps' in rest && { autoRedirectHttps: values.autoRedirectHttps }),
      ...redirect,
      ...policies,
    },
  }) as RouteRequest;
}

const findRoute = async ([stack, app, key]: readonly string[], mesh: Mesh) =>
  (await mesh.list('listRoutes')).find(
    (each) => each.stack === stack && each.app === app && routeAddressKeyOf(each) === key,
  );

const routes = defineKind({
  noun: 'route',
  path: 'stacks/*/apps/*/routes/*',
  name: Type.String({
    pattern: '^((http|internal|tcp|udp)/[1-9][0-9]*|(tls/)?[a-z0-9*][a-z0-9.-]*(/[^/]+)*)$',
    description: 'NAME, NAME/PATH, tls/NAME, tcp/PORT, udp/PORT, internal/PORT or http/PORT, in lowercase.',
  }),
  schema: RouteValues,
  resets: { ...routeOptionResets, autoRedirectHttps: true, default: false, proxyProtocol: false, role: null },
  texts: {
    'basicAuth.password': { level: 'secret', form: 'line' },
    'basicAuth.passwordHash': { level: 'secret', form: 'line' },
    'requestHeaders.*': { level: 'variable', form: 'line' },
  },
  isPrunedFirst: true,
  needs: 'route.put',
  routes: ['addRoute', 'deleteRoute'],
  read: (mesh) =>
    mesh.fromItems(mesh.list('listRoutes'), async (route, stack) => {
      const { app, options: own } = route;
      const key = routeAddressKeyOf(route);
      const policies = own?.policies?.map(({ basicAuth, ...policy }) => ({
        ...policy,
        ...(basicAuth && { basicAuth: basicAuth.map(({ name }) => ({ name, password: STORED })) }),
      }));
      const redirect = own && { autoRedirectHttps: own.redirectHttps || (own.autoRedirectHttps ?? false) };
      const values = { ...route, ...own, ...redirect, ...(policies && { policies }) };
      const isOfSource = stack.apps.some(({ name, isFromSource }) => name === app && isFromSource);
      const isAdded = stack.overrides?.some((each) => each.app === app && each.field === `routes.${key}`);
      const ofSource = isOverridden(stack, app, `routes.${key}`) ? Object.keys(RouteValues.properties) : [];
      const only = !(await isExportedApp(stack, app, mesh)) ? [] : isOfSource && !isAdded ? ofSource : undefined;
      return { names: [stack.name, app, key], values, only };
    }),
  async review(update, { api }) {
    const [stack = '', app = ''] = update.names;
    const plan = await api.call('planRoutes', { params: { stack, app }, body: { routes: [routeRequestOf(update)] } });
    const changed = Object.keys(update.change);
    return { changed: plan.isUnchanged ? [] : changed.length > 0 ? changed : ['policies'] };
  },
  put(update, { api }) {
    const [stack = '', app = ''] = update.names;
    return api.call('addRoute', { params: { stack, app }, body: routeRequestOf(update) });
  },
  async remove({ names }, mesh) {
    const route = await findRoute(names, mesh);
    return route && mesh.api.call('deleteRoute', { params: { stack: route.stack, app: route.app, route: route.id } });
  },
});

const exceptions = defineKind({
  noun: 'network exceptions of app',
  path: 'stacks/*/apps/*/networkExceptions',
  schema: NetworkExceptions,
  resets: { canReachMetadata: false, canUseAnyAddress: false },
  isImplicit: true,
  isOfMeshAdmins: true,
  needs: 'network-exceptions.set',
  routes: ['setNetworkExceptions'],
  read: (mesh) =>
    mesh.fromItems(mesh.list('listAppAddresses'), async (values, stack) =>
      (await isExportedApp(stack, values.app, mesh)) ? { names: [stack.name, values.app], values } : undefined,
    ),
  put: ({ names: [stack = '', app = ''], change }, { api }) =>
    api.call('setNetworkExceptions', { params: { stack, app }, body: change }),
});

const floatingAddresses = defineKind({
  noun: 'floating address of app',
  path: 'stacks/*/apps/*/floatingAddress',
  schema: Type.Object(
    { ...FloatingAddressRequest.properties, ports: Type.Required(FloatingAddressRequest).properties.ports },
    { additionalProperties: false },
  ),
  isOfMeshAdmins: true,
  isPrunedFirst: true,
  needs: 'floating-app.put',
  routes: ['takeFloatingAddress', 'releaseFloatingAddress'],
  read: (mesh) =>
    mesh.fromItems(
      mesh.find('getFloatingAddresses').then((found) => found?.items ?? []),
      (values, stack) => ({ names: [stack.name, values.app ?? ''], values }),
    ),
  put: ({ names: [stack = '', app = ''], values }, { api }) =>
    api.call('takeFloatingAddress', { query: { stack, app }, body: values }),
  remove: ({ names: [stack = '', app = ''] }, { api }) => api.call('releaseFloatingAddress', { query: { stack, app } }),
});

/** Apps without a source, what was changed by hand in the others, and what belongs to either. */
export const appKinds: readonly Kind[] = [apps, routes, exceptions, floatingAddresses];
