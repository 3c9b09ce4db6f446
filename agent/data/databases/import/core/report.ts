import { type Message, msg } from '../../../../../protocol/messages/message.ts';
import { LINKED_NAME } from '../../../../../protocol/schemas/data/database.ts';

/** What an import may change or skip. Each has a message. */
const changes = {
  owner: 'databases.changed-owners',
  role: 'databases.added-roles',
  login: 'databases.kept-login',
  locale: 'databases.changed-locales',
  collation: 'databases.changed-collations',
  skipped: 'databases.skipped',
  reference: 'databases.old-name-used',
} as const;

/**
 * A load reports lines of a kind and a name. Besides the changes, `filled` and `empty` list the server's databases, and `pinned` those
 * that a new name would break.
 */
type Kind = keyof typeof changes | 'filled' | 'empty' | 'pinned';
export type Report = (kind: Kind, name: string) => void;

const NAMES_SHOWN = 50;

/** What the operation stores about a loaded dump. */
export interface Loaded {
  /** The database of the dump that links use, unless a user must choose one of `names`. */
  readonly source?: string;
  /** Its name from now on. */
  readonly target?: string;
  readonly names: readonly string[];
}

const namesIn = (lines: readonly string[], kind: string): string[] =>
  lines.flatMap((line) => (line.startsWith(`${kind} `) ? line.slice(kind.length + 1, 128) : []));

/** Says what a load has changed or skipped. */
export function notesOf(lines: readonly string[]): Message[] {
  const notes = Object.entries(changes).flatMap(([kind, code]) => {
    const names = namesIn(lines, kind).slice(0, NAMES_SHOWN);
    return names.length > 0 ? msg(code, { names }) : [];
  });
  if (lines.includes('skipped DATABASE mysql')) notes.push(msg('databases.skipped-accounts'));
  const isEmpty = namesIn(lines, 'filled').length === 0 && namesIn(lines, 'empty').length > 0;
  return isEmpty ? [msg('databases.no-tables'), ...notes] : notes;
}

/** Decides which database of a loaded dump the links use. A single one takes their `current` name, unless the user has `chosen` it. */
export function placeDatabases(lines: readonly string[], current: string, chosen: string | undefined): Loaded {
  const filled = namesIn(lines, 'filled');
  const names = filled.filter((name) => LINKED_NAME.test(name)).slice(0, NAMES_SHOWN);
  if (chosen !== undefined) return filled.includes(chosen) ? { source: chosen, target: chosen, names } : { names };
  if (filled.length > 1) return { names };
  const [source = current] = filled;
  if (!namesIn(lines, 'pinned').includes(source)) return { source, target: current, names };
  return names.includes(source) ? { source, target: source, names } : { names };
}
