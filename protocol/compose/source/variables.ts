import { isPreviewVariable } from '../../foundation/names.ts';
import { msg } from '../../messages/message.ts';
import type { StackNotice } from '../../schemas/stacks/stack-document.ts';
import { noticeOf } from '../notices.ts';
import type { LoadOptions, Lookup, Usage } from '../project.ts';
import type { StoredVariable } from './stack-source.ts';

// A variable that is deleted from its env file is deleted. A value is *kept* only if the stack has lost the whole file, as it does in a
// rollback or a removal, and only until a request brings an env file again.

type Variables = readonly StoredVariable[];

const byName = (variables: Variables) => new Map(variables.map((variable) => [variable.name, variable]));
const isExplicit = ({ origin }: StoredVariable): boolean => origin === 'set' || origin === 'deploy';
const valuesOf = (variables: Variables) => new Map(variables.map(({ name, value = '' }) => [name, value]));

/** A CI system passes a variable that it does not know as an empty one. That never replaces a value. */
export function withoutBlanks(stored: Variables, environment: Readonly<Record<string, string>>): Map<string, string> {
  const values = valuesOf(stored);
  return new Map(Object.entries(environment).filter(([name, value]) => value !== '' || !values.get(name)));
}

/** Returns the variables of a load. The request's environment wins over stored values, those over env files, and those over kept values. */
export function loadOptionsOf(
  stored: Variables,
  environment: ReadonlyMap<string, string>,
): Required<Pick<LoadOptions, 'variables' | 'stackVariables' | 'keptVariables' | 'keptEntries'>> {
  const set = stored.filter(({ origin, isSealed, isPending }) => origin === 'set' && (!isSealed || isPending));
  return {
    variables: Object.fromEntries([...valuesOf(stored.filter(isExplicit)), ...environment]),
    stackVariables: new Map(set.map(({ name, value = '' }) => [name, environment.get(name) ?? value])),
    keptVariables: valuesOf(stored.filter(({ origin, isKeepable }) => origin === 'kept' && isKeepable)),
    // An export lists a secret in its env file by name only.
    keptEntries: valuesOf(stored.filter(({ origin, isSecret }) => origin === 'file' && isSecret)),
  };
}

/** Returns the entries of all env files. Those of the project win over those of services. */
export const fileValuesOf = ({ envFiles, envPaths }: Usage): Map<string, string> =>
  new Map([...envFiles.keys(), ...envPaths].flatMap((path) => [...(envFiles.get(path) ?? [])]));

/** Checks whether the user has changed a variable in an env file since a deploy took its value from the environment. The later change wins. */
function isOutdated({ name, value, fileValue }: StoredVariable, inFile: string | undefined, usage: Usage): boolean {
  // A shell often has the entries of `.env`, so such a value goes with its entry.
  if (inFile === undefined) return value === fileValue;
  return inFile !== fileValue && usage.envPaths.some((path) => usage.envFiles.get(path)?.get(name));
}

/**
 * Returns the stored variables with the origins that they have in a load. Those that do not change are the same objects.
 *
 * @param envFile `sent` if the request has an env file of the project, and `lost` if the load reads none although one is stored
 */
export function withCurrentOrigins(
  stored: Variables,
  environment: ReadonlyMap<string, string>,
  usage: Usage,
  envFile: 'sent' | 'lost' | undefined,
): Variables {
  const inFiles = fileValuesOf(usage);
  return stored.map((variable): StoredVariable => {
    const { name, origin, isOfEnvFile } = variable;
    if (origin === 'file' && envFile === 'lost' && !isOfEnvFile && !inFiles.has(name)) return asKept(variable);
    const followsFile =
      (origin === 'kept' && isOfEnvFile && envFile === 'sent') ||
      (origin === 'deploy' && !environment.has(name) && isOutdated(variable, inFiles.get(name), usage));
    return followsFile ? { ...variable, origin: 'file', isOfEnvFile: false } : variable;
  });
}

/** Returns a variable as it is stored without its env file. */
export const asKept = (variable: StoredVariable): StoredVariable =>
  variable.origin === 'file' ? { ...variable, origin: 'kept', isOfEnvFile: true } : variable;

/** Returns the variables after a load. Of the request's environment, they include only what the files use. */
export function variablesAfter(stored: Variables, environment: ReadonlyMap<string, string>, usage: Usage): Variables {
  const before = byName(stored);
  const inFiles = fileValuesOf(usage);
  const lookups = Map.groupBy(
    usage.lookups.filter(({ name, value, at }) => name !== 'COMPOSE_PROJECT_NAME' && (at || value !== undefined)),
    ({ name }) => name,
  );
  const names = [...new Set([...before.keys(), ...inFiles.keys(), ...lookups.keys()])].sort();
  return names.flatMap((name): StoredVariable | [] => {
    const old = before.get(name);
    const fileValue = inFiles.get(name);
    const uses = lookups.get(name) ?? [];
    const found = currentValue(
      old,
      uses.length > 0 || old?.origin === 'set' ? environment.get(name) : undefined,
      fileValue,
      uses,
    );
    if (found.origin === 'unset' && uses.every(({ value }) => value !== undefined)) return [];
    const isSecret = usage.secretVariables.has(name) || old?.isSecret === true;
    const isShown = usage.passed.has(name) || uses.some((use) => !use.purpose && !isListedName(use));
    return {
      name,
      ...found,
      ...(fileValue !== undefined && { fileValue }),
      ...(old?.isOfEnvFile && ['set', 'kept'].includes(found.origin) && { isOfEnvFile: true }),
      ...(isSecret && { isSecret, isSealed: !isShown }),
      isUsed: uses.length > 0 || usage.passed.has(name),
      // A value that only an included project sees must not appear in the others on the next load.
      isKeepable: uses.length > 0 ? uses.every(({ value }) => value !== undefined) : old?.isKeepable === true,
      isImageOnly:
        uses.length > 0 &&
        !usage.passed.has(name) &&
        uses.every(({ at }) => /^services\.[^.]+\.image$/.test(at?.key ?? '')),
    };
  });
}

/** Checks whether a use is a line of an env file that has only the name. Whatever takes the value from there is a use of its own. */
const isListedName = ({ name, at, fallback }: Lookup): boolean => at?.key === name && fallback === undefined;

function currentValue(
  old: StoredVariable | undefined,
  given: string | undefined,
  inFile: string | undefined,
  uses: Usage['lookups'],
): Pick<StoredVariable, 'origin' | 'value'> {
  const value = old?.value ?? '';
  if (given !== undefined) return { origin: old?.origin === 'set' ? 'set' : 'deploy', value: given };
  if (old && isExplicit(old)) return { origin: old.origin, value };
  if (inFile !== undefined && !uses.some(({ isKept }) => isKept)) return { origin: 'file', value: inFile };
  return old?.origin === 'kept' && old.isKeepable ? { origin: 'kept', value } : { origin: 'unset' };
}

/** Lists the stored secrets that a load has used for something else, although the request does not give their values. */
export function exposedSecrets(stored: Variables, after: Variables, given: ReadonlyMap<string, string>): string[] {
  const now = byName(after);
  return stored.flatMap(({ name, isSealed }) => {
    const { isSealed: isStillSealed, value } = now.get(name) ?? {};
    return isSealed && !isStillSealed && value !== undefined && value !== given.get(name) ? name : [];
  });
}

/** Says what has happened to variables, where a user might expect something else. It names no value. */
export function reportVariables(
  stack: string,
  stored: Variables,
  after: Variables,
  environment: Readonly<Record<string, string>>,
): StackNotice[] {
  const before = byName(stored);
  const where = (test: (now: StoredVariable, old: Partial<StoredVariable>) => unknown) =>
    after.filter((now) => test(now, before.get(now.name) ?? {})).map(({ name }) => name);
  const used = (test: Parameters<typeof where>[0]) => where((now, old) => now.isUsed && test(now, old));
  const isRemoved = (old: Partial<StoredVariable>) => old.isPending && old.origin === 'unset';
  const warnings = {
    'sources.blank-ignored': used(({ name, value }) => environment[name] === '' && value),
    'sources.hides-file': used((now) => isExplicit(now) && (now.fileValue ?? now.value) !== now.value),
    'sources.replaces-set': used((now, old) => old.origin === 'set' && now.value !== old.value),
    'sources.file-applies': used(
      (now, old) => now.origin === 'file' && now.value !== old.value && (old.origin === 'deploy' || isRemoved(old)),
    ),
    'sources.value-kept': used((now, old) => now.origin === 'kept' && old.origin !== 'kept'),
    'sources.default-applies': used((now, old) => !now.value && (old.value || old.isPending)),
    'sources.unused': where(
      (now, old) => old.isPending && now.origin === 'set' && !now.isUsed && !isPreviewVariable(now.name),
    ),
  };
  return (Object.keys(warnings) as (keyof typeof warnings)[]).flatMap((code) =>
    noticeOf('warning', warnings[code], (names) => msg(code, { names, stack })),
  );
}
