import Type from 'typebox';
import { isEnvFileName } from '../../../../protocol/compose/source/file-recorder.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { type App, AppChange, DEFAULT_HOST_LOSS, DeployRequest } from '../../../../protocol/schemas/workloads/app.ts';
import { FileSpec } from '../../../../protocol/schemas/workloads/file.ts';
import { ExtraSpec, type Version, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { extrasOf } from '../../../../protocol/workloads/extra-containers.ts';
import { type Live, STORED } from '../kind.ts';
import { isOverridden, isOwnPart, type Mesh } from '../mesh.ts';
import { trimmed } from '../values.ts';

/*
 * Reads an app for an export or a plan. What the files have of it depends on what has created it:
 *
 * - An app that was deployed on its own has all its settings, and the spec of its running version.
 * - An app of a source has only what was changed outside the Compose file, and the settings that a Compose file cannot set.
 * - The app of a database has its settings, but no spec.
 * - A job, an app that is not deployed, and any other app are left out, and are never pruned.
 */

/** The fields of an app that a stack's source also sets. For an app of a source, they are exported only if they are overrides. */
export const OVERRIDABLE_FIELDS: readonly string[] = [
  'replicas',
  'autoscale',
  'rollout',
  'alerts',
  'metrics',
  'sleepAfterMs',
  'schedule',
  'timeZone',
  'overlap',
  'suspended',
];

const { files } = VersionSpec.properties;
const DEFAULT_FILE_MODE = '0444';
const FileWithContent = Type.Object({
  ...Type.Omit(FileSpec, ['content', 'contentBase64', 'sha256', 'sizeBytes']).properties,
  content: Type.String(),
});
const withFiles = { files: Type.Optional(Type.Array(FileWithContent, { maxItems: Object(files).maxItems })) };
const extras = Type.Optional(Type.Array(Type.Object({ ...ExtraSpec.properties, ...withFiles })));

/** A spec whose files have their content in one form. */
const Spec = Type.Object({ ...VersionSpec.properties, ...withFiles, initContainers: extras, sidecars: extras });
export type Spec = Type.Static<typeof Spec>;

export const AppValues = Type.Object({
  ...Type.Pick(DeployRequest, ['mode', 'cluster', 'replicas', 'autoscale']).properties,
  spec: Type.Optional(Spec),
  ...AppChange.properties,
});
export type AppValues = Type.Static<typeof AppValues>;

export async function readApp(app: App, stack: Stack, mesh: Mesh): Promise<Live<AppValues>> {
  if (isOwnPart(stack, 'app', app.name)) return readOwnApp(app, mesh);
  const values = settingsOf(app);
  const live = { names: [stack.name, app.name], values, only: await exportedFieldsOf(app, stack, mesh) };
  if (isAppOfSource(stack, app.name)) {
    const overridden = OVERRIDABLE_FIELDS.filter((field) => isOverridden(stack, app.name, field));
    return { ...live, overridden, defaults: defaultsOf(values) };
  }
  if (live.only.length === 0) return live;
  // A database chooses its own number of servers, and what happens when it loses one.
  const { onHostLoss: _, ...defaults } = defaultsOf(values);
  return {
    ...live,
    defaults: { ...defaults, alerts: {}, sleepAfterMs: 0, ...(values.replicas === 0 && { replicas: 1 }) },
  };
}

/** Returns the defaults of the settings that no Compose file has. The API can replace some of them, but not remove them. */
const defaultsOf = ({ onHostLoss, history, keepVersions }: AppValues): AppValues => ({
  description: '',
  ...(onHostLoss && { onHostLoss: DEFAULT_HOST_LOSS }),
  ...(history && { history: limits.runHistory }),
  ...(keepVersions && { keepVersions: limits.keptVersions }),
});

function settingsOf(app: App): AppValues {
  const { mode = 'replicated', cron, deployments } = app;
  const [{ cluster, replicas, autoscale } = {}] = deployments;
  // With an autoscaler, the number of replicas is a setting only if it is 0.
  const fixedReplicas = mode === 'replicated' && (!autoscale || replicas === 0) ? replicas : undefined;
  return trimmed({ schema: AppValues }, { ...app, ...cron, mode, cluster, autoscale, replicas: fixedReplicas });
}

/** Reads an app that neither a source nor a database has created. */
async function readOwnApp(app: App, mesh: Mesh): Promise<Live<AppValues>> {
  const names = [app.stack, app.name];
  const values = settingsOf(app);
  const leftOut = (reason: string) => ({ names, values, only: [], omissions: [`all of it, because ${reason}`] });
  if (app.mode === 'job') return leftOut('applying a job would run it');
  const running = await runningVersionOf(app.stack, app.name, mesh);
  if (running === undefined) return leftOut('it is not deployed');
  const omissions = app.deployments.slice(1).map(({ cluster }) => `its deployment in the further cluster ${cluster}`);
  const defaults = {
    ...defaultsOf(values),
    ...(values.replicas !== undefined && { replicas: values.autoscale?.min ?? 1 }),
  };
  return { names, values: { ...values, spec: await specOfVersion(running.version, mesh) }, defaults, omissions };
}

/** Lists the fields that the files have of an app which something else has created. */
async function exportedFieldsOf(app: App, stack: Stack, mesh: Mesh): Promise<string[]> {
  const { name, deployments } = app;
  const isOfDatabase = isOwnPart(stack, 'database', name) && (await isExportedApp(stack, name, mesh));
  if (!isOfDatabase && !isAppOfSource(stack, name)) return [];
  return Object.keys(settingsOf(app)).filter((field) => {
    if (!OVERRIDABLE_FIELDS.includes(field)) return field in AppChange.properties;
    if (!isOfDatabase) return isOverridden(stack, name, field);
    const isDefaultCount = field === 'replicas' && deployments[0]?.replicas === 1;
    return !isDefaultCount;
  });
}

export const isAppOfSource = ({ apps }: Stack, name: string): boolean =>
  apps.some((app) => app.name === name && app.isFromSource);

/** Checks whether an export has an app, so that it can also have its routes and addresses. */
export async function isExportedApp(stack: Stack, name: string, mesh: Mesh): Promise<boolean> {
  if (!isOwnPart(stack, 'app', name) && !isOwnPart(stack, 'database', name)) return true;
  const isJob = stack.apps.some((app) => app.name === name && app.mode === 'job');
  return !isJob && (await runningVersionOf(stack.name, name, mesh)) !== undefined;
}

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
export async function specOfVersion(version: Version, mesh: Mesh): Promise<Spec> {
  const spec = structuredClone(version.spec);
  for (const container of [spec, ...extrasOf(spec)]) {
    for (const file of container.files ?? []) {
      const content = await contentOf(file, version, mesh);
      Object.assign(file, { content, mode: file.mode === DEFAULT_FILE_MODE ? undefined : file.mode });
    }
  }
  return trimmed({ schema: AppValues }, { spec }).spec as Spec;
}

/** Returns the content of a file in base64. It is `STORED` for an env file in an export without values, and if the API gives no hash. */
async function contentOf(
  { path, sha256 }: { readonly path: string; readonly sha256: string },
  { stack, app }: Version,
  mesh: Mesh,
): Promise<string> {
  const isPrivate = mesh.options.withValues === false && isEnvFileName(path);
  if (isPrivate || !/^[0-9a-f]+$/.test(sha256)) return STORED;
  const bytes = await mesh.api.bytes('getFile', { params: { stack, app, sha256 } });
  return bytes.toString('base64');
}
