import { shellQuote } from '../../../protocol/foundation/shell-quote.ts';
import type { Match } from './match-guess.ts';

interface Named {
  readonly stack: string;
  readonly name: string;
}

/** What fills the slots that the user has not typed. The lists are empty if the mesh could not be asked. */
export interface Surroundings {
  readonly stacks: readonly string[];
  readonly apps: readonly Named[];
  readonly databases: readonly Named[];
  readonly routes: readonly { readonly stack: string; readonly app: string; readonly targetPort: number }[];
  /** The stack that `shoal up` would deploy from this directory. */
  readonly project?: string | undefined;
}

const quoted = (word: string): string => (/^[\w@%+=:,./-]+$/.test(word) ? word : shellQuote(word));

function theOnly<T>(items: readonly T[]): T | undefined {
  return new Set(items).size === 1 ? items[0] : undefined;
}

/** Where several stacks could be meant, it chooses none: the command may stop or remove the stack. */
function stackOf({ stack, apps: [typed] }: Match, { stacks, apps, project }: Surroundings): string | undefined {
  if (stack !== undefined) return stack;
  const owners = apps.filter(({ name }) => name === typed?.split('=')[0]).map((app) => app.stack);
  if (owners.length === 0) return project ?? theOnly(stacks);
  return owners.find((owner) => owner === project) ?? theOnly(owners);
}

/** Kamal and Fly take a command as one word. */
function commandOf(words: readonly string[]): readonly string[] {
  return words.length === 1 && words[0]?.includes(' ') ? ['sh', '-c', ...words] : words;
}

/** Writes the command for one typed app, or for none. What cannot be known is written in capitals. */
function writeOne(match: Match, typedApp: string | undefined, around: Surroundings): { line: string; note: string } {
  const { guess, slots } = match;
  const stack = stackOf(match, around) ?? 'STACK';
  const namesOf = (items: readonly Named[]) => items.filter((each) => each.stack === stack).map(({ name }) => name);
  const apps = namesOf(around.apps);
  const databases = namesOf(around.databases);
  const routes = around.routes.filter((route) => route.stack === stack);
  const app =
    typedApp ??
    theOnly(apps.filter((name) => !databases.includes(name))) ??
    apps.find((name) => name === 'web') ??
    theOnly(routes.map((route) => route.app));
  const db = typedApp ?? theOnly(databases) ?? theOnly(apps.filter((name) => /^(db|database|pg|postgres)/.test(name)));
  const isService = db !== undefined && apps.includes(db) && !databases.includes(db);
  const values: Readonly<Record<string, readonly string[]>> = {
    ...slots,
    stack: [stack],
    app: [app ?? 'APP'],
    target: [typedApp === undefined ? stack : `${stack}/${typedApp}`],
    db: [db ?? 'DATABASE'],
    port: [String(theOnly(routes.filter((route) => route.app === app).map(({ targetPort }) => targetPort)) ?? 'PORT')],
    keys: (slots.args ?? []).map((word) => word.replace(/=.*/s, '')),
    command: commandOf(slots.command ?? []),
  };
  const filled = (template: string) =>
    template.replace(/\{([a-z]+)\}/g, (_, slot: string) => (values[slot] ?? []).map(quoted).join(' '));
  const [own = '', inner = ''] = ((isService && guess.runInService) || guess.run).split(' -- ').map(filled);
  const words = ['shoal', ...match.globalFlags.map(quoted), own, ...match.flags.map(quoted)];
  return { line: [...words, ...(inner ? ['--', inner] : [])].join(' '), note: filled(guess.note ?? '') };
}

/** Returns the command lines that do what a match asks for, and what else the user should know. */
export function writeCommand(match: Match, around: Surroundings): { lines: string[]; notes: string[] } {
  const written = (match.apps.length > 0 ? match.apps : [undefined]).map((app) => writeOne(match, app, around));
  const leftOut = match.unknownFlags.length > 0 ? `left out: ${match.unknownFlags.join(' ')}` : '';
  return {
    lines: [...new Set(written.map(({ line }) => line))],
    notes: [written[0]?.note ?? '', leftOut].filter(Boolean),
  };
}
