import { isPreviewVariable } from '../../foundation/names.ts';
import { msg } from '../../messages/message.ts';
import type { StackNotice } from '../../schemas/stacks/stack-document.ts';
import { noticeOf } from '../notices.ts';
import type { LoadOptions, Usage } from '../project.ts';
import type { StoredVariable } from './stack-source.ts';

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
): Required<Pick<LoadOptions, 'variables' | 'stackVariables' | 'keptVariables'>> {
  const set = stored.filter(({ origin, isSealed, isPending }) => origin === 'set' && (!isSealed || isPending));
  return {
    variables: Object.fromEntries([...valuesOf(stored.filter(isExplicit)), ...environment]),
    stackVariables: new Map(set.map(({ name, value = '' }) => [name, environment.get(name) ?? value])),
    keptVariables: valuesOf(stored.filter(({ isKeepable }) => isKeepable)),
  };
}

/** Returns the entries of all env files. Those of the project win over those of services. */
export const fileValuesOf = ({ envFiles, envPaths }: Usage): Map<string, string> =>
  new Map([...envFiles.keys(), ...envPaths].flatMap((path) => [...(envFiles.get(path) ?? [])]));

/** Lists the values from an earlier deploy's environment that the user has since changed in an env file. The later change wins. */
export function outdatedOf(stored: Variables, environment: ReadonlyMap<string, string>, usage: Usage): Variables {
  const inFiles = fileValuesOf(usage);
  return stored.filter(
    ({ name, origin, fileValue }) =>
      origin === 'deploy' &&
      !environment.has(name) &&
      usage.envPaths.some((path) => usage.envFiles.get(path)?.get(name)) &&
      inFiles.get(name) !== fileValue,
  );
}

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
    const isShown = usage.passed.has(name) || uses.some(({ purpose }) => !purpose);
    return {
      name,
      ...found,
      ...(fileValue !== undefined && { fileValue }),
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
  return old?.isKeepable ? { origin: 'kept', value } : { origin: 'unset' };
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
