import { existsSync } from 'node:fs';
import { basename, dirname, relative, resolve } from 'node:path';
import { hasDefaultName } from '../../../protocol/compose/loader/discover-project.ts';
import type { ProjectFiles, Usage } from '../../../protocol/compose/project.ts';
import { type LoadedSource, loadSource } from '../../../protocol/compose/source/load-source.ts';
import { EMPTY_SOURCE, type StackSource } from '../../../protocol/compose/source/stack-source.ts';
import { fileValuesOf } from '../../../protocol/compose/source/variables.ts';
import type { ComposeSource, StackExport, StackSettings } from '../../../protocol/schemas/stacks/stack-source.ts';
import { SUMMARY_PATH } from '../../../protocol/stacks/exported-files.ts';
import { usageError } from '../cli-error.ts';
import { diskFiles, filesOf } from '../disk-files.ts';
import type { ComposeFlags } from '../flags/stack.ts';
import type { Session } from '../session.ts';
import { printableLine } from '../view/format.ts';
import { environmentOf } from './read-stack.ts';

// Other members of a team can change a stack's stored source. It must not make this machine send files or variables of its own.

export interface LocalStack {
  readonly name: string;
  /** What the files use if nothing is stored. */
  readonly usage: Usage;
  readonly stored: StackExport | undefined;
  readonly settings: StackSettings;
  readonly linkedVariables?: readonly string[];
}

/** Stands in for a value that only the agent knows. */
export const PLACEHOLDER = 'hidden';

const isOutside = (root: string, path: string): boolean => /^\.\.(\/|$)/.test(relative(root, resolve(root, path)));

/** Returns the absolute paths of the Compose files. Files that were once chosen with `-f` stay chosen. */
export function composePathsOf(
  session: Session,
  flags: ComposeFlags,
  { name, usage, stored }: LocalStack,
): readonly string[] {
  const found = usage.composePaths;
  const names = stored?.composeFiles ?? [];
  const isChosen = flags.file !== undefined || !found.every((path) => hasDefaultName(basename(path)));
  if (isChosen || names.every(hasDefaultName)) return found;
  const roots = [process.cwd(), ...found.map((path) => dirname(path))];
  const isIn = (root: string) => (path: string) => !isOutside(root, path) && existsSync(resolve(root, path));
  const root = roots.find((each) => names.every(isIn(each)));
  const list = printableLine(names.join(', '));
  if (root === undefined && found.length === 0) return [];
  if (root === undefined)
    throw usageError(
      `stack ${name} was deployed from ${list}, and this directory has other Compose files`,
      'choose the files with: shoal stack deploy NAME -f FILE',
    );
  session.info(`using ${list}, as in the last deploy`);
  return names.map((path) => resolve(root, path));
}

function locate(flags: ComposeFlags, { usage, stored }: LocalStack, paths: readonly string[]) {
  const [first = ''] = paths;
  const suffix = `/${stored?.composeFiles[0]}`;
  // Only below the working directory, because files in the root are sent without a further check.
  const isNested = first.endsWith(suffix) && !isOutside(process.cwd(), first.slice(0, -suffix.length) || '/');
  const root = isNested ? first.slice(0, -suffix.length) || '/' : dirname(first);
  const envPaths = [...new Set(usage.envPaths)].filter((path) => flags.envFile || usage.envFiles.has(path));
  const isDefault =
    !flags.envFile && (paths !== usage.composePaths || envPaths.every((path) => path === resolve(first, '../.env')));
  const fromRoot = (path: string) => (path === '/dev/null' ? path : relative(root, path));
  return { root, composeFiles: paths.map(fromRoot), ...(!isDefault && { envFiles: envPaths.map(fromRoot) }) };
}

function sourceOf({ files, variables, ...options }: StackExport, isLocal: (path: string) => boolean): StackSource {
  // Only the agent can read such an env file, so its variables must not count as deleted here.
  const isWithheld = files.some(
    ({ path, holds, contentBase64 }) => holds === 'values' && contentBase64 === undefined && !isLocal(path),
  );
  return {
    ...options,
    files,
    variables: variables.map((each) => {
      const origin = isWithheld && each.origin === 'file' ? 'kept' : each.origin;
      return origin === 'unset' ? each : { value: PLACEHOLDER, ...each, origin, isKeepable: true };
    }),
  };
}

/** Reading values is audited, so the CLI asks only if the stack has some that this machine lacks. A coding agent may not ask. */
function needsValues(session: Session, { usage, stored, settings }: LocalStack): boolean {
  if (session.io.confinement) return false;
  const inFiles = fileValuesOf(usage);
  const isOwnEnvFile = stored?.envFiles.every((path) => usage.envPaths.some((each) => each.endsWith(`/${path}`)));
  return (stored?.variables ?? []).some(
    ({ name, origin, isSecret }) =>
      !(
        isSecret ||
        origin === 'unset' ||
        session.io.env[name] ||
        settings.set?.[name] ||
        (origin === 'file' && isOwnEnvFile && inFiles.has(name))
      ),
  );
}

/** Refuses a path outside the directory of the Compose file, unless a local file, a flag or a local variable names it or a directory above it. */
function checkPaths(
  { source, project, document, builds, usage }: LoadedSource,
  compose: ComposeSource,
  home = '',
): void {
  const { root } = source;
  const directory = project?.directory ?? root;
  const { entries = [], variables = {}, set = {}, composeFiles = [], envFiles = [] } = compose;
  const used = [
    ...entries.flatMap(({ path, kind }) => (kind === 'file' ? resolve(root, path) : [])),
    ...(document?.volumes ?? []).flatMap(({ source: from }) => (from ? resolve(directory, from.path) : [])),
    ...builds.flatMap(({ context, dockerfile = '' }) =>
      context.startsWith('/') ? [context, resolve(context, dockerfile)] : [],
    ),
  ].filter((path) => isOutside(root, path) && existsSync(path));
  const chosen = [...composeFiles, ...envFiles].map((path) => resolve(root, path));
  const named = [...chosen];
  const add = (text: string, base: string) => {
    // Most absolute paths are those of containers, so they stand only for themselves.
    for (const word of text.replace(/\$\{HOME\}|\$HOME|~(?=\/)/g, home).split(/:-|[\s:='",[\]{}$]/))
      if (word.startsWith('/') ? used.includes(resolve(word)) : word.includes('..')) named.push(resolve(base, word));
  };
  if (used.length === 0) return;
  add([...Object.values(variables), ...Object.values(set)].join(' '), directory);
  for (const { path, contentBase64 = '' } of entries) {
    const full = resolve(root, path);
    const isProjectFile = chosen.includes(full) || usage.envFiles.has(full);
    if (isProjectFile || (/\.ya?ml$/.test(path) && !isOutside(root, path)))
      add(atob(contentBase64), isProjectFile ? directory : dirname(full));
  }
  // An included project reads the files beside it.
  const allowed = named.map((path) => (/\.ya?ml$/.test(path) ? dirname(path) : path));
  const path = used.find((each) => allowed.every((parent) => isOutside(parent, each)));
  if (path !== undefined)
    throw usageError(
      printableLine(`the stack's stored variables or files lead to ${path}, which is outside its directory`),
      'to send it, write its path in a Compose file, or give it with: shoal stack deploy NAME --env VARIABLE=PATH',
    );
}

/** Loads this machine's files as the agent will. Returns the result, and a request with only the files and variables that it used. */
export async function loadLocalProject(
  session: Session,
  flags: ComposeFlags,
  stack: LocalStack,
  paths: readonly string[],
) {
  const { name, settings } = stack;
  const place = locate(flags, stack, paths);
  const { root } = place;
  const stored = needsValues(session, stack)
    ? await (await session.api()).call('getStackValues', { params: { stack: name } })
    : stack.stored;
  const { id: stackId } = await (await session.api()).call('getStackId', { params: { stack: name } });
  const envFiles = place.envFiles ? [] : (stored?.envFiles ?? []);
  if (envFiles.length > 0)
    session.info(printableLine(`using the variables of ${envFiles.join(', ')}, as in the last deploy`));
  const hidden = envFiles.flatMap((path) => (isOutside(root, path) ? resolve(root, path) : []));
  // Copying what an export has of a directory would delete the other files from its volume.
  const exported = existsSync(resolve(root, SUMMARY_PATH)) ? (stored?.files ?? []) : [];
  const partial = new Set(exported.flatMap(({ path, isPartial }) => (isPartial ? resolve(root, path) : [])));
  const tree: ProjectFiles = {
    ...filesOf(session.io),
    stat(path) {
      const stat = hidden.includes(path) ? undefined : diskFiles.stat(path);
      return stat && { ...stat, isPartial: partial.has(path) };
    },
  };
  const isLocal = (path: string) => tree.stat(resolve(root, path)) !== undefined;
  const load = (variables: Record<string, string>) =>
    loadSource(
      stored ? sourceOf(stored, isLocal) : EMPTY_SOURCE,
      { ...settings, ...place, variables, tree },
      { stack: name, stackId, hasSecret: () => true, linkedVariables: stack.linkedVariables },
    );

  const environment = environmentOf(session.io.env);
  for (const key of [...Object.keys(settings.set ?? {}), ...(settings.unset ?? [])]) delete environment[key];
  const first = load(environment);
  const lookups = first.usage.lookups.filter((lookup) => Object.hasOwn(environment, lookup.name));
  const names = new Set(lookups.flatMap((lookup) => (!lookup.at || isLocal(lookup.at.file) ? lookup.name : [])));
  const variables = Object.fromEntries(Object.entries(environment).filter(([key]) => names.has(key)));
  const loaded = lookups.every((lookup) => names.has(lookup.name)) ? first : load(variables);
  const entries = loaded.source.files
    .filter(({ path }) => isLocal(path))
    .map(({ holds: _holds, isSealed: _sealed, isOfService: _ofService, ...entry }) => entry);
  const compose = { ...settings, ...place, variables, entries };
  if (stored !== stack.stored || entries.length < loaded.source.files.length)
    checkPaths(loaded, compose, environment.HOME);
  return { loaded, compose, partial };
}
