import { posix } from 'node:path';
import Type from 'typebox';
import { formatNotice } from '../../../../protocol/compose/format-notice.ts';
import { hashedName } from '../../../../protocol/compose/mapping/names.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import { withoutUnit } from '../../../../protocol/resources/notation.ts';
import type { BuildWebhook } from '../../../../protocol/schemas/stacks/build-trigger.ts';
import { GitSettings } from '../../../../protocol/schemas/stacks/git-stack.ts';
import type { GitStackRequest } from '../../../../protocol/schemas/stacks/git-stack-requests.ts';
import type { Stack, StackPlan, StackRequest } from '../../../../protocol/schemas/stacks/stack.ts';
import type {
  ComposeSource,
  SourceEntry,
  SourceFile,
  StackExport,
  StackSettings,
  StackVariable,
} from '../../../../protocol/schemas/stacks/stack-source.ts';
import { deployKeyOf } from '../../../../protocol/stacks/build-summary.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { defineKind, type Live, type Review, type Runner, STORED, type Update } from '../kind.ts';
import { isOwnPart, type Mesh } from '../mesh.ts';
import { isSameSetting, partAt } from '../values.ts';

const list = (description: string) => Type.Optional(Type.Array(Type.String({ maxLength: 1_024 }), { description }));
const map = (description: string) => Type.Optional(Type.Record(Type.String(), Type.String(), { description }));

const SourceValues = Type.Object({
  git: Type.Optional(GitSettings),
  template: Type.Optional(
    Type.String({ pattern: '^[^/]+/[^/]+$', description: 'LIBRARY/NAME. It is installed once.' }),
  ),
  directory: Type.Optional(
    Type.String({ description: "The directory with the stack's files, relative to this file." }),
  ),
  files: map('More files, by their path in the stack.'),
  executables: list('The files that can be executed, besides those that are so in the directory.'),
  composeFiles: list('Default: compose.yaml and its usual alternatives.'),
  envFiles: list('Default: .env.'),
  profiles: list('The Compose profiles to include.'),
  routes: list('Routes as APP=NAME:PORT.'),
  variables: map("The stack's variables."),
  images: map('By service, the image that was built for it, as REPOSITORY@DIGEST.'),
});
type SourceValues = Type.Static<typeof SourceValues>;

/** Each mesh generates a deploy key of its own. */
export const withoutGeneratedKey = <T extends Pick<GitSettings, 'auth'>>(remote: T): T =>
  remote.auth && 'publicKey' in remote.auth ? { ...remote, auth: { type: 'deploy-key' } } : remote;

/** Lists what a git server knows of a stack or a build definition, and what Shoal has generated. */
export const loginOmissions = ({ auth }: Pick<GitSettings, 'auth'>, webhook: BuildWebhook | undefined): string[] => [
  ...(auth && 'publicKey' in auth ? ['its generated deploy key'] : []),
  ...(webhook?.isEnabled ? ['its webhook, whose secret is generated'] : []),
];

/** Lists the directories that the CLI has copied to volumes, and of which the source has a part. */
export async function copiedDirectories(stack: string, mesh: Mesh): Promise<string[]> {
  const { files = [], composeFiles = [] } = (await mesh.find('getStackSource', { params: { stack } })) ?? {};
  const volumes = (await mesh.list('listVolumes')).flatMap((each) => (each.stack === stack ? each.name : []));
  return files.flatMap(({ path, isPartial }) => {
    const relative = posix.relative(posix.dirname(`/project/${composeFiles[0] ?? '-'}`), `/project/${path}`);
    return isPartial && volumes.includes(hashedName(relative.startsWith('..') ? relative : `./${relative}`))
      ? path
      : [];
  });
}

const isExecutable = ({ mode }: SourceEntry): boolean => (mode & 0o100) !== 0;

async function readSource(found: Stack, mesh: Mesh): Promise<Live<SourceValues>[]> {
  const { name: stack, git, hasSource } = found;
  const params = { stack };
  const stored = await mesh.find(mesh.options.withValues ? 'getStackValues' : 'getStackSource', { params });
  const settings = git && (await mesh.find('getGitStack', { params }))?.settings;
  const { variables = [], routes = [], profiles = [], files = [], images = [], template } = stored ?? {};
  // The env file has the others, or the repository.
  const isInFile = ({ origin, isSecret }: StackVariable) => origin === 'file' && (git || (hasSource && !isSecret));
  const own = variables.filter((each) => each.origin !== 'unset' && !isInFile(each));
  const values: SourceValues = {
    variables: Object.fromEntries(own.map(({ name, value = STORED }) => [name, value])),
    routes: routes.toSorted(),
    profiles: profiles.toSorted(),
  };
  if (settings) {
    const omissions = loginOmissions(settings, (await mesh.find('getGitStack', { params }))?.webhook);
    return [{ names: [stack], values: { ...values, git: withoutGeneratedKey(settings) }, omissions }];
  }
  if (!hasSource) return own.length + routes.length + profiles.length > 0 ? [{ names: [stack], values }] : [];
  const plain = files.filter(({ kind }) => kind === 'file');
  const ofFiles = {
    composeFiles: stored?.composeFiles ?? [],
    envFiles: stored?.envFiles ?? [],
    files: Object.fromEntries(plain.map(({ path, contentBase64 = STORED }) => [path, contentBase64])),
    executables: plain.filter(isExecutable).map(({ path }) => path),
    images: Object.fromEntries(images.map(({ service, image }) => [service, image])),
  };
  // The volume of a mounted directory has a hash in its name.
  const ofPaths = (await mesh.list('listVolumes')).filter(
    (each) =>
      each.stack === stack && /-[0-9a-f]{8}$/.test(each.name) && !each.image && !isOwnPart(found, 'volume', each.name),
  );
  const omissions = [
    ...ofPaths.map(({ name }) => `any directory that was copied to its volume ${name}`),
    ...(images.length > 0 ? ['the code from which its images were built'] : []),
    ...(template ? [`its link to the template ${template.id}; the export has the template's files`] : []),
  ];
  return [{ names: [stack], values: { ...values, ...ofFiles }, omissions }];
}

const without = (all: readonly string[] = [], others: readonly string[] = []) =>
  all.filter((each) => !others.includes(each));

/** Returns the change of the variables and options, and names the stored ones that the files lack. */
function settingsChange({ values, written, before }: Update<SourceValues>, stored: StackExport | undefined) {
  const generated = stored?.template?.variables.filter(({ kind }) => kind === 'generated' || kind === 'url');
  const named = [...Object.keys(written.variables ?? {}), ...(generated ?? []).map(({ name }) => name)];
  return {
    additions: {
      set: values.variables ?? {},
      routes: without(values.routes, before?.routes),
      profiles: without(values.profiles, before?.profiles),
    },
    removals: {
      unset: without(Object.keys(before?.variables ?? {}), named),
      removeRoutes: values.template ? [] : without(before?.routes, values.routes),
      removeProfiles: without(before?.profiles, values.profiles),
    },
  };
}

/** Returns the change of the stored files. Those that the files name without content stay, as do modes and owners, which git loses. */
async function filesChange(
  update: Update<SourceValues>,
  stored: readonly SourceFile[],
  mesh: Mesh,
): Promise<ComposeSource> {
  const { names, values, written, change, before } = update;
  const { files = {}, executables = [], images = {} } = values;
  const entries = Object.entries(files).flatMap(([path, contentBase64]): SourceEntry | [] => {
    const old = stored.find((each) => each.path === path && isExecutable(each) === executables.includes(path));
    if (old?.contentBase64 === contentBase64) return [];
    const { mode = executables.includes(path) ? 0o755 : 0o644, uid = 0, gid = 0 } = old ?? {};
    return { path, kind: 'file', contentBase64, mode, uid, gid };
  });
  const copied = await copiedDirectories(names[0] ?? '', mesh);
  const isBelow = (path: string, parent: string) => parent === '.' || `${path}/`.startsWith(`${parent}/`);
  const isStale = ({ path, kind, holds, isPartial }: SourceFile) => {
    if (kind === 'file') return written.files?.[path] === undefined && (!holds || mesh.options.isPruning);
    // The files have all of this directory, which they may now mount.
    return isPartial && entries.some((each) => isBelow(each.path, path)) && !copied.some((each) => isBelow(path, each));
  };
  const built = Object.entries(images).filter(([service, image]) => before?.images?.[service] !== image);
  return {
    ...(entries.length > 0 && { entries }),
    ...(stored.length > 0 && { keepFiles: true, removeFiles: stored.filter(isStale).map(({ path }) => path) }),
    ...(change.composeFiles && { composeFiles: change.composeFiles }),
    ...(change.envFiles && { envFiles: change.envFiles }),
    images: built.map(([service, image]) => ({ service, image })),
  };
}

/** What the files mean for a stack's source. Without `run`, they change nothing. */
interface Outcome extends Review {
  run?(runner: Runner): Promise<unknown>;
}

const hasItems = (request: object): boolean =>
  Object.values(request).some((value) => typeof value === 'object' && Object.keys(value).length > 0);

function checkPlan(plan: StackPlan): StackPlan {
  const [first, ...others] = plan.notices.filter(({ level }) => level === 'error').map(formatNotice);
  if (first === undefined) return plan;
  throw new CliError(exitCodes.usage, [first, ...others].join('\n'));
}

/** Deploys a commit. A deploy key must be added to the repository first. */
async function pushOutcome(
  stack: string,
  body: GitStackRequest,
  changed: readonly string[],
  mesh: Mesh,
): Promise<Outcome> {
  const { api } = mesh;
  const request = { params: { stack }, body, isSafeToRetry: true, isTransfer: true };
  const current = await mesh.find('getGitStack', { params: { stack } });
  if (
    body.auth?.type === 'deploy-key' &&
    body.auth.secret === undefined &&
    current?.settings.auth?.type !== 'deploy-key'
  )
    return {
      changed,
      async run() {
        const { settings } = await api.call('connectStack', { ...request, body: { ...body, deploy: false } });
        throw new CliError(exitCodes.denied, 'add this read-only deploy key to the git repository:', {
          lines: [deployKeyOf(settings) ?? ''],
        });
      },
    };
  const planned = await api.call('planGitStack', request);
  return {
    changed,
    plan: checkPlan(planned.plan),
    notes: [`it ${body.head ? 'deploys' : 'keeps'} commit ${planned.commit.slice(0, 7)}`],
    async run(runner) {
      const acceptedRisks = await runner.accept(stack, planned.plan);
      const { push } = await api.call('connectStack', { ...request, body: { ...body, acceptedRisks } });
      if (push) await runner.followPush(stack, push, planned);
    },
  };
}

/** Deploys a change of the stored source, unless the planner finds that it is none, or that it would undo a rollback. */
async function deployOutcome(
  { name: stack, status }: Pick<Stack, 'name' | 'status'>,
  body: StackRequest,
  mesh: Mesh,
): Promise<Outcome> {
  const request = { params: { stack }, body, isSafeToRetry: true };
  const plan = await mesh.api.call('planStack', request);
  const { sourceChanges, rolledBackDeploy } = plan;
  if (rolledBackDeploy !== undefined)
    return {
      changed: [],
      notes: [`its rollback holds; to undo it: shoal stack rollback ${stack} --to ${rolledBackDeploy}`],
    };
  const changed = [
    ...(sourceChanges ?? ['files']),
    ...(status === 'failed' ? ['its last deploy has failed'] : []),
    ...plan.apps.flatMap(({ name, change }) => (change === 'remove' ? `apps.${name}` : [])),
  ];
  if (changed.length === 0) return { changed };
  return {
    changed,
    plan: plan.builds?.length && !body.compose?.images ? plan : checkPlan(plan),
    async run(runner) {
      const acceptedRisks = await runner.accept(stack, plan);
      await runner.follow(await mesh.api.send('deployStack', { ...request, body: { ...body, acceptedRisks } }));
    },
  };
}

/** Checks whether a push that this caller has asked for still has to be deployed. */
function hasOpenPush({ git, hasSource, deploy }: Stack, { me }: Mesh): boolean {
  const { state, createdBy, number = 0 } = git?.push ?? {};
  const isLatest = number > (deploy?.number ?? 0);
  return !hasSource || ((state === 'failed' || state === 'waiting') && createdBy === me.id && isLatest);
}

async function gitOutcome(update: Update<SourceValues>, settings: StackSettings, stack: Stack | undefined, mesh: Mesh) {
  const [name = ''] = update.names;
  const git = update.values.git;
  const old = update.before?.git;
  const fields = Object.keys(GitSettings.properties).filter(
    (field) => !isSameSetting(partAt(git, field), partAt(old, field)),
  );
  // The API drops the login if the server changes.
  const sent = fields.includes('url') ? [...fields, 'auth'] : fields;
  const body: GitStackRequest = {
    ...settings,
    ...Object.fromEntries(sent.map((field) => [field, partAt(git, field) ?? null])),
  };
  const changed = fields.map((field) => `git.${withoutUnit(field)}`);
  if (stack === undefined || ['url', 'branch', 'tag'].some((field) => fields.includes(field)))
    return pushOutcome(name, { ...body, head: true }, changed, mesh);
  if (hasOpenPush(stack, mesh)) {
    const head = stack.git?.push?.trigger !== 'settings' && stack.git?.hold === undefined;
    return pushOutcome(name, { ...body, head }, [...changed, 'its last push was not deployed'], mesh);
  }
  const own = hasItems(settings)
    ? await deployOutcome({ name, status: 'deployed' }, { compose: settings }, mesh)
    : { changed: [] };
  if (fields.length === 0 && !own.plan?.builds?.length) return own;
  const kept = own.run
    ? body
    : { ...body, set: {}, unset: [], routes: [], removeRoutes: [], profiles: [], removeProfiles: [] };
  return pushOutcome(name, kept, [...changed, ...(own.changed ?? [])], mesh);
}

/** Saves the variables and options of a stack that has no files yet. */
async function savedOutcome(stack: string, settings: StackSettings, mesh: Mesh): Promise<Outcome> {
  const { set = {}, ...others } = settings;
  const stored = Object.keys(set).length > 0 ? await mesh.find('getStackValues', { params: { stack } }) : undefined;
  const isStored = (name: string) =>
    stored?.variables.some((each) => each.name === name && (each.isSecret || each.value === set[name]));
  const changed = [
    ...Object.keys(set).flatMap((name) => (isStored(name) ? [] : `variables.${name}`)),
    ...Object.values(others).flat(),
  ];
  return { changed, run: () => mesh.api.call('saveStackSettings', { params: { stack }, body: settings }) };
}

async function outcomeOf(update: Update<SourceValues>, mesh: Mesh): Promise<Outcome> {
  const {
    names: [name = ''],
    values,
    written,
    before,
  } = update;
  const stack = (await mesh.allStacks()).find((each) => each.name === name);
  const stored = stack && (await mesh.find('getStackSource', { params: { stack: name } }));
  const { additions, removals } = settingsChange(update, stored);
  const { isPruning } = mesh.options;
  const settings = { ...additions, ...(isPruning && removals) };
  const extra = isPruning ? [] : Object.values(removals).flat();
  const withNotes = (outcome: Outcome): Outcome => ({
    ...outcome,
    notes: [
      ...(outcome.notes ?? []),
      ...(extra.length > 0 ? [`it keeps ${extra.join(', ')}; to remove that: shoal apply --prune`] : []),
    ],
  });
  const chosen = (['git', 'template', 'files'] as const).filter((field) => written[field]);
  if (chosen.length > 1) throw usageError('give only one of git, template, and a directory or files');
  if (values.git) return withNotes(await gitOutcome(update, settings, stack, mesh));
  if (before?.git)
    throw usageError(
      'the stack follows a repository, and git is missing',
      `add it, or run: shoal stack disconnect ${name}`,
    );
  const state = stack ?? { name, status: 'empty' as const };
  const { template: id } = values;
  if (id !== undefined && !(stack?.hasSource && stored?.template?.id === id)) {
    const [library = '', template = ''] = id.split('/');
    const { text } = await mesh.api.call('getTemplate', { params: { library, template } });
    return withNotes(await deployOutcome(state, { template: { id, text }, compose: settings }, mesh));
  }
  if (!written.files && !stack?.hasSource) return withNotes(await savedOutcome(name, settings, mesh));
  const files = written.files ? await filesChange(update, stack?.hasSource ? (stored?.files ?? []) : [], mesh) : {};
  const compose = { ...settings, images: [], ...files };
  const isIdle =
    !hasItems(compose) && !isPruning && state.status !== 'failed' && !('composeFiles' in files || 'envFiles' in files);
  return withNotes(
    isIdle ? { changed: [] } : await deployOutcome(state, { compose, ...(isPruning && { prune: true }) }, mesh),
  );
}

/** A stack's Compose files, repository or template, with its variables and options. Every change goes through the stack planner. */
export const sourceKind = defineKind({
  noun: 'source of stack',
  path: 'stacks/*/source',
  schema: SourceValues,
  resets: { executables: [], composeFiles: [], envFiles: [], profiles: [], routes: [] },
  texts: { 'variables.*': { level: 'variable' }, 'files.*': { level: 'file', form: 'base64' } },
  isAlwaysReviewed: true,
  needs: 'stack.deploy',
  routes: ['deployStack', 'saveStackSettings', 'connectStack'],
  read: (mesh) => mesh.fromStacks((stack) => readSource(stack, mesh)),
  review: outcomeOf,
  // Earlier changes of the same apply can alter the plan.
  put: async (update, mesh, runner) => (await outcomeOf(update, mesh)).run?.(runner),
});
