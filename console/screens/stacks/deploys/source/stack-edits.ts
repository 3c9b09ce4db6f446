import type { ComposeSource, StackExport } from '../../../../../protocol/schemas/stacks/stack-source.ts';
import type { Change } from '../../changes/change.ts';
import { textOf } from './file-content.ts';
import { changesOf, countEdits, NO_EDITS, type VariableEdits, variableSettings } from './variable-edits.ts';

/** What a user has changed on a stack's page. */
export interface StackEdits {
  /** The source that the first edit was made to. */
  readonly base: StackExport;
  readonly variables: VariableEdits;
  /** The new text by path. Null removes a stored file. */
  readonly files: ReadonlyMap<string, string | null>;
  /** The new files that are further Compose files, as with a second `-f`. */
  readonly merged: readonly string[];
}

export const noEditsOf = (base: StackExport): StackEdits => ({
  base,
  variables: NO_EDITS,
  files: new Map(),
  merged: [],
});

export const countOf = ({ variables, files }: StackEdits): number => countEdits(variables) + files.size;

/** Returns the stored texts by path. The text is undefined for a file that is binary, or holds values or a secret. */
export const textsOf = ({ files }: StackExport): ReadonlyMap<string, string | undefined> =>
  new Map(files.flatMap((file) => (file.kind === 'file' ? [[file.path, textOf(file)]] : [])));

export const normalizePath = (path: string): string => path.trim().replace(/^(\.\/)+/, '');

/** Returns the stored Compose files in the order in which they are merged. */
export function composeFilesOf({ composeFiles, files }: StackExport): readonly string[] {
  if (composeFiles.length > 0) return composeFiles.map(normalizePath);
  const find = (name: RegExp) => files.find(({ path }) => name.test(path))?.path ?? [];
  return [find(/^(docker-)?compose\.ya?ml$/), find(/^(docker-)?compose\.override\.ya?ml$/)].flat();
}

/** Sets the text of a file, or removes it with null. Undefined, and whatever is stored already, undo its edit. */
export function withFile(
  edits: StackEdits,
  source: StackExport,
  path: string,
  text: string | null | undefined,
): StackEdits {
  const stored = source.files.find((file) => file.path === path);
  const files = new Map(edits.files);
  if (text === undefined || text === (stored ? textOf(stored) : null)) files.delete(path);
  else files.set(path, text);
  return { ...edits, files, merged: edits.merged.filter((each) => typeof files.get(each) === 'string') };
}

/** Returns only what the user has changed, so that everything else stays as it is. Undefined while a variable is invalid. */
export function requestOf(edits: StackEdits, source: StackExport): ComposeSource | undefined {
  const variables = changesOf(edits.variables, source.variables);
  if (variables === undefined) return undefined;
  const settings = variableSettings(variables, '');
  if (edits.files.size === 0) return settings;
  const before = composeFilesOf(source);
  const composeFiles = [...new Set([...before, ...edits.merged])].filter((path) => edits.files.get(path) !== null);
  return {
    ...settings,
    files: Object.fromEntries([...edits.files].filter((entry): entry is [string, string] => entry[1] !== null)),
    keepFiles: true,
    removeFiles: [...edits.files].flatMap(([path, text]) => (text === null ? path : [])),
    ...(composeFiles.join() !== before.join() && { composeFiles }),
  };
}

/** Compares the edits with the current source, so that it also shows what they undo of a later deploy. It has no values of variables. */
export function changeListOf({ files, variables }: StackEdits, source: StackExport): Change[] {
  const texts = textsOf(source);
  const kindOf = (value: string | null, exists: boolean) => (value === null ? 'removed' : exists ? 'changed' : 'added');
  const ofFiles = [...files].map(([name, text]): Change => {
    const from = texts.get(name);
    const isHidden = texts.has(name) && from === undefined;
    return { name, kind: kindOf(text, texts.has(name)), ...(!isHidden && text !== null && { from, to: text }) };
  });
  const ofVariables = Object.entries(changesOf(variables, source.variables) ?? {}).map(([name, value]): Change => {
    const exists = source.variables.some((each) => each.name === name && each.origin !== 'unset');
    return { name, kind: kindOf(value, exists) };
  });
  return [...ofFiles, ...ofVariables];
}

/** Lists the edited files that a later deploy has changed too. */
export function overwrittenFiles({ base, files }: StackEdits, source: StackExport): string[] {
  const [before, now] = [textsOf(base), textsOf(source)];
  return [...files].flatMap(([path, text]) =>
    before.get(path) !== now.get(path) && now.get(path) !== text ? path : [],
  );
}
