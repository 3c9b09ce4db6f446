import { changesOf, type VariableEdits } from '../../stacks/deploys/source/variable-edits.ts';

/** The variables that a form started from, and the user's edits of them. */
export interface EnvDraft extends VariableEdits {
  readonly stored: Readonly<Record<string, string>>;
}

export const listedOf = ({ stored }: EnvDraft) => Object.entries(stored).map(([name, value]) => ({ name, value }));

/** Returns the variables after the edits, or undefined while the edits are invalid. */
export function envOf(draft: EnvDraft): Record<string, string> | undefined {
  const changes = changesOf(draft, listedOf(draft));
  const entries = Object.entries({ ...draft.stored, ...changes });
  return changes && Object.fromEntries(entries.filter((entry): entry is [string, string] => entry[1] !== null));
}
