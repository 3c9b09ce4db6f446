import { ShoalError } from '../../errors.ts';
import { limits } from '../../limits.ts';
import { msg } from '../../messages/message.ts';
import type { StackSettings } from '../../schemas/stacks/stack-source.ts';
import { parseRoute, type RouteAddress } from '../../traffic/route-syntax.ts';
import { LoadContext } from '../loader/load-context.ts';
import { LoadError } from '../loader/load-error.ts';
import { readEnvFiles, withoutEntries, withoutValues } from '../loader/read-env-files.ts';
import { textOf } from '../loader/tree.ts';
import { addressOf } from '../mapping/address-of.ts';
import { DEFAULT_ROOT, memoryFiles } from '../memory-files.ts';
import type { StackSource, StoredFile } from './stack-source.ts';

const VARIABLE_NAME = /^[\p{L}\p{N}_.[\]-]{1,256}$/u;

/** Settings after `checkSettings`. */
export interface CheckedSettings extends StackSettings {
  /** The variables in `set` that come from the stack's env file. It is absent if the settings do not replace that file. */
  readonly envFileNames?: readonly string[];
}

/** Parses text in the syntax of `.env`. A reference to an unknown variable is refused, because it is often a `$` in a password. */
export function parseVariables(text: string): Record<string, string> {
  const files = memoryFiles({ '.env': text });
  const context = new LoadContext({ files, workingDirectory: DEFAULT_ROOT, composeFiles: [], variables: {} });
  const invalid = (line = 0) => new ShoalError('invalid-request', msg('sources.invalid-line', { line }));
  try {
    const entries = readEnvFiles([{ path: `${DEFAULT_ROOT}/.env` }], {
      context,
      directory: DEFAULT_ROOT,
      variables: new Map(),
    });
    const unknown = context.usage.lookups.find(({ value }) => value === undefined);
    if (unknown) throw invalid(unknown.at?.line);
    return Object.fromEntries([...entries].map(([name, entry]) => [name, textOf(entry)]));
  } catch (error) {
    throw error instanceof LoadError ? invalid(error.at?.line) : error;
  }
}

function routeOf(text: string): RouteAddress | undefined {
  const parsed = parseRoute(text.slice(text.indexOf('=') + 1));
  return parsed.ok ? parsed.route : undefined;
}

/** A route without a name or a public port belongs to its app alone. */
function addressOfText(text: string): string {
  const route = routeOf(text);
  return route?.host || route?.protocol ? addressOf(route) : text;
}

/** Checks whether `APP=NAME:PORT` is the route that a user has named, with or without its app and its port. */
export function isNamedBy(text: string, name: string): boolean {
  const { host, path = '' } = routeOf(text) ?? {};
  const start = text.indexOf('=') + 1;
  const forms = [text.slice(start), ...(host ? [host + path] : [])];
  return forms.some((form) => name === form || name === text.slice(0, start) + form);
}

function changeRoutes(stored: readonly string[], { routes = [], removeRoutes = [] }: StackSettings): string[] {
  const replaced = new Set(routes.map(addressOfText));
  const isKept = (text: string) =>
    routes.includes(text) || !(replaced.has(addressOfText(text)) || removeRoutes.some((name) => isNamedBy(text, name)));
  return union(stored.filter(isKept), routes);
}

const union = (a: readonly string[] = [], b: readonly string[] = []): string[] => [...new Set([...a, ...b])];

const changeProfiles = (stored: readonly string[], { profiles, removeProfiles = [] }: StackSettings): string[] =>
  union(
    stored.filter((name) => !removeProfiles.includes(name)),
    profiles,
  );

/** Returns settings with `setFromText` parsed. @throws ShoalError invalid-request if they are invalid, or remove what is not stored */
export function checkSettings<T extends StackSettings>(
  stored: Pick<StackSource, 'routes' | 'profiles'>,
  given: T,
): T & CheckedSettings {
  const ofText = given.setFromText ? parseVariables(given.setFromText) : {};
  const set = { ...ofText, ...given.set };
  const route = given.removeRoutes?.find((name) => !stored.routes.some((text) => isNamedBy(text, name)));
  const profile = given.removeProfiles?.find((name) => !stored.profiles.includes(name));
  const problem =
    (Object.keys(set).some((name) => !VARIABLE_NAME.test(name)) && msg('sources.invalid-name')) ||
    (route !== undefined && msg('sources.unknown-route', { route })) ||
    (profile !== undefined && msg('sources.unknown-profile', { profile }));
  if (problem) throw new ShoalError('invalid-request', problem);
  const envFileNames = Object.keys(ofText).filter((name) => !Object.hasOwn(given.set ?? {}, name));
  return { ...given, set, setFromText: '', ...(given.isEnvFile && { isEnvFile: false, envFileNames }) };
}

/** Returns checked settings that do what two of them do in turn. @throws ShoalError invalid-request if a new route is malformed */
export function combineSettings(first: CheckedSettings, second: CheckedSettings): CheckedSettings {
  const text = second.routes?.find((each) => !each.includes('=') || routeOf(each) === undefined);
  if (text !== undefined) throw new ShoalError('invalid-request', msg('sources.invalid-route', { text }));
  const isReplaced = (name: string) => second.envFileNames !== undefined && first.envFileNames?.includes(name);
  const kept = Object.entries(first.set ?? {}).filter(([name]) => !second.unset?.includes(name) && !isReplaced(name));
  const envFileNames =
    second.envFileNames ?? first.envFileNames?.filter((name) => !Object.hasOwn(second.set ?? {}, name));
  return {
    ...first,
    ...second,
    ...(envFileNames && { envFileNames }),
    set: { ...Object.fromEntries(kept), ...second.set },
    unset: union(first.unset, second.unset).slice(-limits.stackVariables),
    profiles: changeProfiles(first.profiles ?? [], second),
    removeProfiles: union(first.removeProfiles, second.removeProfiles).slice(-limits.stackItems),
    routes: changeRoutes(first.routes ?? [], second),
    removeRoutes: union(first.removeRoutes, second.removeRoutes).slice(-limits.stackItems),
  };
}

/** Removes variables from a file, if it is an env file. */
export const withoutVariables = (file: StoredFile, names: ReadonlySet<string>): StoredFile =>
  editEntries(file, names, withoutEntries);

/** Leaves only the names of some variables in a file, if it is an env file. A deploy of that file then does not delete them. */
export const withoutValuesOf = (file: StoredFile, names: ReadonlySet<string>): StoredFile =>
  editEntries(file, names, withoutValues);

function editEntries(file: StoredFile, names: ReadonlySet<string>, edit: typeof withoutEntries): StoredFile {
  if (file.holds !== 'values' || names.size === 0) return file;
  const text = edit(Buffer.from(file.contentBase64 ?? '', 'base64').toString(), names);
  return { ...file, contentBase64: Buffer.from(text).toString('base64') };
}

/** Applies checked settings. Removing a value that hides an env file's uncovers that one. @throws ShoalError too-large */
export function applySettings(source: StackSource, settings: CheckedSettings): StackSource {
  const variables = new Map(source.variables.map((variable) => [variable.name, variable]));
  const inFiles = new Set(settings.unset?.filter((name) => variables.get(name)?.origin === 'file'));
  for (const name of settings.unset ?? []) {
    const { value: _, ...old } = variables.get(name) ?? { name, isUsed: false };
    variables.set(name, { ...old, origin: 'unset', isKeepable: false, isPending: true });
  }
  // The load finds these in no env file, and deletes them as it does any other entry, unless they are set again below.
  for (const old of settings.envFileNames ? variables.values() : [])
    if (old.isOfEnvFile && old.origin !== 'unset') variables.set(old.name, { ...old, origin: 'file' });
  const ofEnvFile = new Set(settings.envFileNames);
  for (const [name, value] of Object.entries(settings.set ?? {})) {
    const { isOfEnvFile: _, ...old } = variables.get(name) ?? { name, isUsed: false };
    variables.set(name, {
      ...old,
      value,
      origin: 'set',
      isPending: true,
      ...(ofEnvFile.has(name) && { isOfEnvFile: true }),
    });
  }
  const profiles = changeProfiles(source.profiles, settings);
  const routes = changeRoutes(source.routes, settings);
  const stored = [...variables.values()].filter(({ origin }) => origin === 'set');
  if (stored.length > limits.stackVariables || Math.max(profiles.length, routes.length) > limits.stackItems)
    throw new ShoalError(
      'too-large',
      msg('sources.too-many', { variables: limits.stackVariables, max: limits.stackItems }),
    );
  return {
    ...source,
    files: source.files.map((file) => withoutVariables(file, inFiles)),
    composeFiles: settings.composeFiles ?? source.composeFiles,
    variables: [...variables.values()],
    profiles,
    routes,
  };
}
