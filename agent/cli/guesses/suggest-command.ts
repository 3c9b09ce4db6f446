import { setTimeout as sleep } from 'node:timers/promises';
import type { Session } from '../session.ts';
import { printableLine } from '../view/format.ts';
import { ANY_NAMES, type Match, matchGuesses, type Names } from './match-guess.ts';
import { type Surroundings, writeCommand } from './write-command.ts';

const LOOKUP_TIMEOUT_MS = 2_000;
const NOTHING: Surroundings = { stacks: [], apps: [], databases: [], routes: [] };

/** What the CLI has not understood: the command, one of its flags, or only its arguments. */
export type Unknown = 'command' | 'flag' | 'arguments';

async function askMesh(session: Session): Promise<Surroundings> {
  const api = await session.api();
  const [stacks, apps, databases, routes] = await Promise.all([
    api.list('listStacks'),
    api.list('listApps'),
    api.list('listDatabases'),
    api.list('listRoutes'),
  ]);
  return { stacks: stacks.map(({ name }) => name), apps, databases, routes };
}

async function projectName({ io }: Session): Promise<string | undefined> {
  const { findProject } = await import('../stack/read-stack.ts');
  return findProject(undefined, {}, io).name;
}

/** Reads the names in the mesh and in this directory. A failure only makes the suggestion less exact. */
async function lookAround(session: Session): Promise<Surroundings> {
  const timeout = sleep(LOOKUP_TIMEOUT_MS, NOTHING, { signal: session.signal });
  const mesh = await Promise.race([askMesh(session), timeout]).catch(() => NOTHING);
  return { ...mesh, project: await projectName(session).catch(() => undefined) };
}

const namesIn = ({ stacks, apps }: Surroundings): Names => ({
  isStack: (word) => stacks.includes(word),
  isApp: (word, stack) => apps.some((app) => app.name === word && app.stack === (stack ?? app.stack)),
});

/**
 * Returns the command that does what a failed command line would do in another tool. It only reads, and never runs that command.
 *
 * A mistake in a command of Shoal keeps its own error. So a known command must have only flags that its row knows, and unless
 * one of them is foreign, only names that exist.
 */
export async function suggestCommand(session: Session, argv: readonly string[], unknown: Unknown) {
  const best = (matches: readonly Match[]) =>
    matches.find(({ unknownFlags }) => unknownFlags.length === 0) ?? (unknown === 'command' ? matches[0] : undefined);
  const loose = best(matchGuesses(argv, ANY_NAMES));
  if (loose === undefined) return undefined;
  const around = loose.guess.run.includes('{') ? await lookAround(session) : NOTHING;
  const match = best(matchGuesses(argv, namesIn(around))) ?? (unknown === 'arguments' ? undefined : loose);
  if (match === undefined) return undefined;
  const { lines, notes } = writeCommand(match, around);
  const command = lines.join(' && ');
  if (command === `shoal ${argv.join(' ')}`) return undefined;
  return printableLine(notes.length === 0 ? command : `${command}   (${notes.join('; ')})`);
}
