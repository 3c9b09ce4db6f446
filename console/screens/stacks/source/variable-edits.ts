/** What a user has typed into a list of variables. A variable that was not touched is never sent. */
export interface VariableEdits {
  /** New values of the listed variables. Null removes one. */
  readonly changed: ReadonlyMap<string, string | null>;
  readonly added: readonly { readonly name: string; readonly value: string }[];
}

type Listed = readonly { readonly name: string }[];

export const NO_EDITS: VariableEdits = { changed: new Map(), added: [] };

/** Checks that the name of an added variable is valid, and is in no other row. */
export const isNewName = (name: string, { added }: VariableEdits, listed: Listed): boolean =>
  /^[A-Za-z_][\w.-]*$/.test(name) && [...listed, ...added].filter((row) => row.name === name).length === 1;

/** Returns the changes by name, or undefined while a name is invalid. */
export function changesOf(edits: VariableEdits, listed: Listed): Record<string, string | null> | undefined {
  const added = edits.added.filter(({ name, value }) => name + value !== '');
  if (!added.every(({ name }) => isNewName(name, edits, listed))) return undefined;
  return Object.fromEntries([...edits.changed, ...added.map(({ name, value }) => [name, value])]);
}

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
