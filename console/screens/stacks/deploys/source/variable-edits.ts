/** What a user has typed into a list of variables. A variable that was not touched is never sent. */
export interface VariableEdits {
  /** New values of the listed variables. Null removes one. */
  readonly changed: ReadonlyMap<string, string | null>;
  readonly added: readonly { readonly name: string; readonly value: string }[];
  /** The text of a `.env` file that is not imported yet. It is undefined while the import box is closed. */
  readonly importText?: string | undefined;
}

/** A variable that exists, or that a Compose file asks for. */
export interface ListedVariable {
  readonly name: string;
  /** Undefined if the console has not loaded it. */
  readonly value?: string | undefined;
  readonly hint?: string | undefined;
  readonly isUnset?: boolean;
  /** It cannot be removed. */
  readonly isKept?: boolean;
}

type Listed = readonly ListedVariable[];

export const NO_EDITS: VariableEdits = { changed: new Map(), added: [] };

/** Checks that the name of an added variable is valid, and is in no other row. */
export const isNewName = (name: string, { added }: VariableEdits, listed: Listed): boolean =>
  /^(?!__proto__$)[\w.[\]-]{1,255}$/.test(name) &&
  [...listed, ...added].filter((row) => row.name === name).length === 1;

/** Returns the changes by name, or undefined while a name is invalid or an import is unfinished. */
export function changesOf(edits: VariableEdits, listed: Listed): Record<string, string | null> | undefined {
  const added = edits.added.filter(({ name, value }) => name + value !== '');
  if (edits.importText?.trim() || !added.every(({ name }) => isNewName(name, edits, listed))) return undefined;
  return Object.fromEntries([...edits.changed, ...added.map(({ name, value }) => [name, value])]);
}

/** Sets values by name. Null removes a listed variable, and undefined or its stored value undoes its edit. */
export function withValues(
  edits: VariableEdits,
  listed: Listed,
  values: ReadonlyMap<string, string | null | undefined>,
): VariableEdits {
  const changed = new Map(edits.changed);
  const added = edits.added.filter(({ name, value }) => name + value !== '');
  for (const [name, value] of values) {
    const row = listed.find((each) => each.name === name);
    const index = added.findIndex((each) => each.name === name);
    if (value === undefined || value === row?.value) changed.delete(name);
    else if (row !== undefined || value === null) changed.set(name, value);
    else added[index < 0 ? added.length : index] = { name, value };
  }
  return { ...edits, changed, added };
}

/** Counts the rows that the user has edited, valid or not. An unfinished import counts as one. */
export const countEdits = ({ changed, added, importText }: VariableEdits): number =>
  changed.size + added.filter(({ name, value }) => name + value !== '').length + (importText?.trim() ? 1 : 0);

/** Converts changes and the text of a `.env` file to the fields of a request. The agent parses the text. */
export function variableSettings(changes: Readonly<Record<string, string | null>>, text: string) {
  const entries = Object.entries(changes);
  const set = entries.filter((entry): entry is [string, string] => entry[1] !== null);
  const unset = entries.flatMap(([name, value]) => (value === null ? name : []));
  return {
    ...(set.length > 0 && { set: Object.fromEntries(set) }),
    ...(unset.length > 0 && { unset }),
    ...(text.trim() !== '' && { setFromText: text }),
  };
}

/** The answers for the variables that a plan has reported as missing. Null accepts the default, and an empty text is no answer. */
export type MissingValues = ReadonlyMap<string, string | null>;

export const answersOf = (values: MissingValues) => Object.fromEntries([...values].filter(([, value]) => value !== ''));
