import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import type {
  ComposeSource,
  SourceEntry,
  SourceFile,
  StackExport,
  StackSettings,
} from '../../../../protocol/schemas/stacks/stack-source.ts';
import { usageError } from '../../cli-error.ts';
import { defineKind, type Update } from '../kind.ts';
import type { Mesh } from '../mesh.ts';
import { deployOutcome, hasItems, missingApps, type Outcome, REPEAT } from './deploy-outcome.ts';
import { gitOutcome } from './git-outcome.ts';
import { copiedDirectories, isExecutable, readSource, SourceValues } from './read-source.ts';

/*
 * Makes the source of a stack match its entry in the files.
 *
 * - A source is one of a git repository, a template, or files. A template is installed once, and then counts as files.
 * - The agent's plan of the deploy says whether anything changes, and the same files never undo a rollback.
 * - An app of the source that was deleted by hand is deployed again.
 * - Variables, routes and profiles that the files lack are removed only with `--prune`.
 * - The variables and options of a stack that has no files yet are saved without a deploy.
 */

/** A stack's Compose files, repository or template, with its variables and options. */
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

/** A stack as the mesh has it. Both fields are undefined for a new stack. */
interface Current {
  readonly stack: Stack | undefined;
  readonly stored: StackExport | undefined;
}

async function outcomeOf(update: Update<SourceValues>, mesh: Mesh): Promise<Outcome> {
  const [name = ''] = update.names;
  const stack = (await mesh.allStacks()).find((each) => each.name === name);
  const stored = stack && (await mesh.find('getStackSource', { params: { stack: name } }));
  checkUpdate(update);

  const { isPruning } = mesh.options;
  const { additions, removals } = settingsChange(update, stored);
  const settings = isPruning ? { ...additions, ...removals } : additions;
  const ofSource = await outcomeBySourceType(update, settings, { stack, stored }, mesh);
  const lacksApps = stack?.hasSource && !ofSource.run && (await missingApps(name, mesh)).length > 0;
  const outcome = lacksApps ? await deployOutcome({ name, status: 'deployed' }, REPEAT, mesh) : ofSource;

  const kept = isPruning ? [] : Object.values(removals).flat();
  const notes = kept.length > 0 ? [`it keeps ${kept.join(', ')}; to remove that: shoal apply --prune`] : [];
  return { ...outcome, notes: [...(outcome.notes ?? []), ...notes] };
}

/** Refuses what the files cannot do to a source. @throws CliError */
function checkUpdate({ names: [name = ''], values, written, before }: Update<SourceValues>): void {
  const given = [written.git, written.template, written.files].filter(Boolean);
  if (given.length > 1) throw usageError('give only one of git, template, and a directory or files');
  if (before?.git && !values.git)
    throw usageError(
      'the stack follows a repository, and git is missing',
      `add it, or run: shoal stack disconnect ${name}`,
    );
}

async function outcomeBySourceType(
  update: Update<SourceValues>,
  settings: StackSettings,
  current: Current,
  mesh: Mesh,
): Promise<Outcome> {
  const { names, values, written } = update;
  const { stack, stored } = current;
  if (values.git) return gitOutcome(update, settings, stack, mesh);

  const [name = ''] = names;
  const target = { name, status: stack?.status ?? 'empty' };
  const installedTemplate = stack?.hasSource ? stored?.template?.id : undefined;
  if (values.template !== undefined && values.template !== installedTemplate)
    return deployOutcome(target, { template: await fetchTemplate(values.template, mesh), compose: settings }, mesh);
  if (!written.files && !stack?.hasSource) return savedOutcome(name, settings, mesh);

  const storedFiles = stack?.hasSource ? (stored?.files ?? []) : [];
  const files = written.files ? await filesChange(update, storedFiles, mesh) : {};
  return filesOutcome(target, { ...settings, images: [], ...files }, mesh);
}

/** @param id `LIBRARY/NAME` */
async function fetchTemplate(id: string, { api }: Mesh): Promise<{ id: string; text: string }> {
  const [library = '', template = ''] = id.split('/');
  const { text } = await api.call('getTemplate', { params: { library, template } });
  return { id, text };
}

/** Deploys a change of the files. An empty change is still planned if there may be apps to prune, or a failed deploy to repeat. */
async function filesOutcome(
  stack: Pick<Stack, 'name' | 'status'>,
  compose: ComposeSource,
  mesh: Mesh,
): Promise<Outcome> {
  const { isPruning } = mesh.options;
  // An empty list of Compose files or env files is a change too: it resets them to the default.
  const hasChange = hasItems(compose) || 'composeFiles' in compose || 'envFiles' in compose;
  if (!hasChange && !isPruning && stack.status !== 'failed') return { changed: [] };
  return deployOutcome(stack, { compose, ...(isPruning && { prune: true }) }, mesh);
}

/** Saves the variables and options of a stack that has no files yet. */
async function savedOutcome(stack: string, settings: StackSettings, mesh: Mesh): Promise<Outcome> {
  const { set = {}, isEnvFile: _, ...others } = settings;
  const stored = Object.keys(set).length > 0 ? await mesh.find('getStackValues', { params: { stack } }) : undefined;
  const isStored = (name: string) =>
    stored?.variables.some((each) => each.name === name && (each.isSecret || each.value === set[name]));
  const changed = [
    ...Object.keys(set).flatMap((name) => (isStored(name) ? [] : `variables.${name}`)),
    ...Object.values(others).flat(),
  ];
  return { changed, run: () => mesh.api.call('saveStackSettings', { params: { stack }, body: settings }) };
}

const without = (all: readonly string[] = [], others: readonly string[] = []) =>
  all.filter((each) => !others.includes(each));

/** Returns the change of the variables and options, and names the stored ones that the files lack. */
function settingsChange({ values, written, before }: Update<SourceValues>, stored: StackExport | undefined) {
  // The values that a template has generated, such as passwords, are never removed.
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

/** Returns the change of the stored files. A file that the entry names without content stays as it is. */
async function filesChange(
  update: Update<SourceValues>,
  stored: readonly SourceFile[],
  mesh: Mesh,
): Promise<ComposeSource> {
  const { values, change, before } = update;
  const entries = changedFiles(values, stored);
  const removeFiles = await stalePaths(update, stored, entries, mesh);
  const images = Object.entries(values.images ?? {})
    .filter(([service, image]) => before?.images?.[service] !== image)
    .map(([service, image]) => ({ service, image }));
  return {
    ...(entries.length > 0 && { entries }),
    ...(stored.length > 0 && { keepFiles: true, removeFiles }),
    ...(change.composeFiles && { composeFiles: change.composeFiles }),
    ...(change.envFiles && { envFiles: change.envFiles }),
    images,
  };
}

/** Returns the files to upload. Git keeps only whether a file is executable, so the stored mode and owner stay unless that changes. */
function changedFiles({ files = {}, executables = [] }: SourceValues, stored: readonly SourceFile[]): SourceEntry[] {
  return Object.entries(files).flatMap(([path, contentBase64]): SourceEntry | [] => {
    const isExecutableNow = executables.includes(path);
    const old = stored.find((each) => each.path === path && isExecutable(each) === isExecutableNow);
    if (old?.contentBase64 === contentBase64) return [];
    const { mode = isExecutableNow ? 0o755 : 0o644, uid = 0, gid = 0 } = old ?? {};
    return { path, kind: 'file', contentBase64, mode, uid, gid };
  });
}

const isWithin = (path: string, directory: string): boolean =>
  directory === '.' || `${path}/`.startsWith(`${directory}/`);

/** Lists what to remove from the stored source. */
async function stalePaths(
  { names: [stack = ''], written }: Update<SourceValues>,
  stored: readonly SourceFile[],
  uploaded: readonly SourceEntry[],
  mesh: Mesh,
): Promise<string[]> {
  const copied = await copiedDirectories(stack, mesh);
  // An env file or the file of a secret is often kept out of git, so it is removed only with `--prune`.
  const isStaleFile = ({ path, holds }: SourceFile) =>
    written.files?.[path] === undefined && (!holds || mesh.options.isPruning);
  // A directory that was stored in part is complete once files are uploaded to it, and can then be mounted.
  // That does not apply to one whose content was copied to a volume.
  const isNoLongerPartial = ({ path, isPartial }: SourceFile) =>
    isPartial &&
    uploaded.some((file) => isWithin(file.path, path)) &&
    !copied.some((directory) => isWithin(path, directory));
  return stored
    .filter((each) => (each.kind === 'file' ? isStaleFile(each) : isNoLongerPartial(each)))
    .map(({ path }) => path);
}
