import { noticeOf } from '../../../../protocol/compose/notices.ts';
import type { CheckedSettings } from '../../../../protocol/compose/source/settings.ts';
import {
  EMPTY_SOURCE,
  hasFiles,
  type StackSource,
  type StoredVariable,
} from '../../../../protocol/compose/source/stack-source.ts';
import { asKept } from '../../../../protocol/compose/source/variables.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { StackNotice } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { type StackId, stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import { deployStateOf } from '../../../workloads/apps/core/stacks.ts';
import type { ChangeSet, StoredSource } from '../core/change-set.ts';
import type { StacksDeps } from '../deps.ts';
import { settingsRecords } from '../records.ts';
import { keyedHash } from '../resolve-document.ts';
import { latestChanges, readChanges } from '../stored-changes.ts';

type Reader = Pick<StacksDeps, 'cipher' | 'records'>;

/** Returns the change set that a stack's next deploy starts from. @throws ShoalError not-ready */
export function currentChanges(deps: Reader, stack: string): ChangeSet | undefined {
  const attemptId = deployStateOf(deps.records, stack)?.attemptId;
  return attemptId === undefined ? latestChanges(deps, stack) : readChanges(deps, stack, attemptId);
}

/** Returns the source of a change set. If no files are stored, the routes of `--route` are recognized by having no place in a file. */
export function sourceOf(changes: ChangeSet | undefined): StoredSource {
  const source = changes?.source ?? EMPTY_SOURCE;
  if (changes === undefined || hasFiles(source)) return source;
  const routes = changes.document.apps.flatMap(({ name, routes: own = [] }) =>
    own.flatMap((route) => (route.at || route.internal ? [] : `${name}=${formatRoute(route)}`)),
  );
  return { ...source, routes };
}

/** Returns the source that a stack's next deploy starts from, without its saved settings. @throws ShoalError not-ready */
export const currentSource = (deps: Reader, stack: string): StoredSource => sourceOf(currentChanges(deps, stack));

/** Like {@link currentChanges}, for a rollback or a document. Those must work even if the current deploy is damaged. */
export function readableChanges(deps: Reader, stack: string): ChangeSet | undefined {
  try {
    return currentChanges(deps, stack);
  } catch (error) {
    if (error instanceof ShoalError) return undefined;
    throw error;
  }
}

export const readableSource = (deps: Reader, stack: string): StoredSource => sourceOf(readableChanges(deps, stack));

/** Describes a source to the steward. The digest leaves out what differs between checkouts, so that those count as no change. */
export function summaryOf(deps: StacksDeps, source: StoredSource, settingsId: string | undefined) {
  if (!hasFiles(source)) return undefined;
  const files = source.files.flatMap(({ kind, path, contentBase64 }) => (kind === 'file' ? [path, contentBase64] : []));
  const { commit } = source;
  return {
    sourceDigest: keyedHash(deps, { ...source, root: '', files }),
    ...(commit && { commit }),
    ...(settingsId !== undefined && { settingsId }),
  };
}

/** Returns what outlasts a deploy that has no files, so that the next one with files still finds its values. */
export const withoutFiles = ({ variables, profiles, envFiles, files }: StackSource): StackSource => ({
  ...EMPTY_SOURCE,
  variables,
  profiles,
  envFiles,
  files: files.filter(({ holds }) => holds),
});

/** Returns the source after a rollback: the old one, with the newer variables that its files do not use. */
export function sourceAfterRollback(old: StoredSource | undefined, current: StackSource): StoredSource {
  if (old === undefined) return withoutFiles(current);
  const now = new Map(current.variables.map((variable) => [variable.name, variable]));
  const restored = old.variables
    .filter(({ name, isUsed, origin }) => isUsed || (origin === 'file' && now.get(name)?.origin !== 'set'))
    .map((variable) => (now.get(variable.name)?.isSecret ? { ...variable, isSecret: true } : variable));
  const names = new Set(restored.map(({ name }) => name));
  const newer = current.variables.flatMap((variable) => {
    if (names.has(variable.name) || variable.value === undefined) return [];
    // With `env_file: .env`, the next deploy would undo the rollback.
    const origin = old.passesAll && variable.origin === 'set' ? ('kept' as const) : variable.origin;
    return asKept({ ...variable, origin, isUsed: false });
  });
  return { ...old, variables: [...restored, ...newer].sort((a, b) => (a.name < b.name ? -1 : 1)) };
}

/** Says which values a rollback changes, because later deploys go on with them. */
export function reportRestored({ variables }: StackSource, current: StackSource): StackNotice[] {
  const now = new Map(current.variables.map(({ name, value }) => [name, value]));
  const changed = variables.flatMap(({ name, value }) => (now.has(name) && now.get(name) !== value ? name : []));
  return noticeOf('warning', changed, (names) => msg('sources.values-restored', { names }));
}

/** Saved settings. Those of a deleted stack have the variables that the data in its volumes may need. */
type Saved = CheckedSettings & { readonly keptVariables?: readonly StoredVariable[] };

/** Kept variables must fit in one record. Passwords are short, so the longest values are left out. */
const KEPT_LENGTH_MAX = limits.recordBytes / 8;

/** Returns the write that replaces the saved settings of a deleted stack with its variables, or that deletes them. */
export function keptVariableWrites(deps: StacksDeps, stack: string, hasData: boolean): Write[] {
  const key = settingsRecords.key(stack);
  const source: StoredSource = hasData
    ? withKeptVariables(readableSource(deps, stack), savedSettings(deps, stack).settings)
    : EMPTY_SOURCE;
  let length = 0;
  const keptVariables = source.variables
    // The addresses of a template follow the routes of its next deploy.
    .filter(({ name, value, isUsed }) => isUsed && value && value !== source.template?.derived[name])
    .filter(({ origin, isKeepable }) => origin !== 'file' || isKeepable)
    .map(({ fileValue: _, ...variable }) => asKept(variable))
    .sort((a, b) => (a.value?.length ?? 0) - (b.value?.length ?? 0))
    .filter((variable) => {
      length += JSON.stringify(variable).length;
      return length <= KEPT_LENGTH_MAX;
    });
  if (keptVariables.length === 0) return deps.records.get(key) ? [{ key, value: undefined }] : [];
  const saved = { keptVariables };
  return [{ key, value: { id: keyedHash(deps, saved), encrypted: encryptSettings(deps, stack, saved) } }];
}

/** Gives a source without variables those that a deleted stack of its name has kept. */
export const withKeptVariables = (source: StoredSource, { keptVariables = [] }: Saved): StoredSource =>
  source.variables.length > 0 ? source : { ...source, variables: keptVariables };

const contextOf = (stackId: StackId): string => `stack settings ${stackId}`;

const encryptSettings = ({ cipher, records }: Reader, stack: string, settings: Saved): string =>
  cipher.encrypt(JSON.stringify(settings), contextOf(stackIdOf(records, stack)));

/** Returns the settings that wait for a stack's next deploy. */
export function savedSettings({ cipher, records }: Reader, stack: string): { id?: string; settings: Saved } {
  const record = records.get(settingsRecords.key(stack));
  return record
    ? { id: record.id, settings: JSON.parse(cipher.decrypt(record.encrypted, contextOf(stackIdOf(records, stack)))) }
    : { settings: {} };
}

/** Returns the command that replaces a stack's saved settings. */
export function saveCommandOf(deps: StacksDeps, stack: string, settings: Saved): CommandOf<'stack.save'> {
  const basedOn = deps.records.get(settingsRecords.key(stack))?.id;
  const id = keyedHash(deps, [stackIdOf(deps.records, stack), settings]);
  return {
    kind: 'stack.save',
    stack,
    id,
    encrypted: encryptSettings(deps, stack, settings),
    ...(basedOn && { basedOn }),
  };
}
