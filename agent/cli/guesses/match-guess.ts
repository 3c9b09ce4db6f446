import { isAppName, isName } from '../../../protocol/foundation/names.ts';
import { COMMON_FLAGS, type FlagMap, GUESSES, type Guess } from './guess-table.ts';

/** Says which words may fill the slots `{stack}` and `{app}`. */
export interface Names {
  isStack(word: string): boolean;
  isApp(word: string, stack: string | undefined): boolean;
}

export const ANY_NAMES: Names = { isStack: isName, isApp: isAppName };

/** A row of the table, and what the user has typed for its slots. */
export interface Match {
  readonly guess: Guess;
  stack?: string;
  /** Each may end with `=COUNT`. */
  readonly apps: string[];
  /** The words of `{number}`, `{name}`, `{args}`, `{apps}` and `{command}`. */
  readonly slots: Record<string, readonly string[]>;
  readonly globalFlags: string[];
  /** The typed flags, as Shoal spells them. */
  readonly flags: string[];
  readonly unknownFlags: string[];
}

/** They must stay, or the suggested command could go to another mesh. */
const GLOBAL_FLAGS: FlagMap = {
  '--context=': '--context',
  '--api=': '--api',
  '--token-file=': '--token-file',
  '--json': '--json',
  '-q': '-q',
};
const TOOLS = ['docker', 'compose', 'docker-compose', 'heroku', 'fly', 'flyctl', 'kamal', 'dokku'];

/** Returns the patterns with and without each optional slot, the longest first. */
function variantsOf([first, ...rest]: readonly string[]): string[][] {
  if (first === undefined) return [[]];
  const tails = variantsOf(rest);
  const withFirst = tails.map((tail) => [first.replace('?', ''), ...tail]);
  return first.includes('?') ? [...withFirst, ...tails] : withFirst;
}

/** Looks a flag up by whether a value follows it. */
function findFlag(map: FlagMap, flag: string, next: string | undefined) {
  const hasValue = next !== undefined && !next.startsWith('-');
  const keys = [...(/^(\d+|all)$/.test(next ?? '') ? [`${flag}#`] : []), ...(hasValue ? [`${flag}=`] : []), flag];
  const key = keys.find((each) => Object.hasOwn(map, each));
  return key === undefined ? undefined : { meant: map[key] ?? '', takesValue: key !== flag };
}

/** Adds a flag to a match, and returns whether it has used the next word. */
function takeFlag(match: Match, word: string, next: string | undefined): boolean {
  const [flag = '', inline] = word.split(/=(.*)/s);
  const value = inline ?? next;
  const global = findFlag(GLOBAL_FLAGS, flag, value);
  const found = global ?? findFlag({ ...COMMON_FLAGS, ...match.guess.flags }, flag, value);
  if (found === undefined) {
    match.unknownFlags.push(flag);
    return false;
  }
  const values = found.takesValue && value !== undefined ? [value] : [];
  if (found.meant === '{stack}') match.stack = value ?? '';
  else if (found.meant === '{app}') match.apps.push(...values);
  else if (found.meant === '{command}') match.slots.command = values;
  else if (found.meant !== '') (global ? match.globalFlags : match.flags).push(found.meant, ...values);
  return found.takesValue && inline === undefined;
}

/** Splits `config:set` into two words, and drops the name of another tool. Only a command's first word is changed. */
function leadingWords(word: string): string[] {
  return TOOLS.includes(word) ? [] : word.split(':');
}

/** Moves the flags of a command line into a match, and returns its other words. The flags of a `{command}` are words. */
function takeFlags(match: Match, pattern: readonly string[], argv: readonly string[]): string[] {
  const commandAt = pattern.includes('{command}') ? pattern.indexOf('{command}') : Infinity;
  const words: string[] = [];
  const left = [...argv];
  for (let word = left.shift(); word !== undefined; word = left.shift()) {
    const isInCommand = words.length > commandAt;
    if (word === '--') return [...words, ...(isInCommand ? [word] : []), ...left];
    // Heroku takes its own flag from the end of a command too.
    const isFlag = isInCommand ? match.guess.needsAppFlag && /^(-a|--app(=.*)?)$/.test(word) : /^-./.test(word);
    if (!isFlag) words.push(...(words.length === 0 ? leadingWords(word) : [word]));
    else if (takeFlag(match, word, left[0])) left.shift();
  }
  return words;
}

const withoutCount = (word: string): string => word.replace(/=\d+$/, '');

/** Fills one part of a pattern with its words, and returns whether they fit. */
function fill(match: Match, part: string, words: readonly string[], names: Names): boolean {
  const [word] = words;
  if (word === undefined) return false;
  switch (part) {
    case '{stack}':
      if (match.stack !== undefined) return false;
      match.stack = word;
      return true;
    case '{app}':
    case '{apps}':
      match.apps.push(...words);
      match.slots.args = words;
      return words.every((each) => names.isApp(part === '{apps}' ? withoutCount(each) : each, match.stack));
    case '{number}':
      match.slots.number = [word.replace(/^v/, '')];
      return /^v?\d+$/.test(word);
    case '{name}':
    case '{args}':
    case '{command}':
      match.slots[part.slice(1, -1)] = words;
      return true;
    default:
      // Heroku adds a plan to the name of an add-on, as in heroku-postgresql:essential-0.
      return part.split('|').includes(word.replace(/:.*/s, ''));
  }
}

function matchPattern(guess: Guess, pattern: readonly string[], argv: readonly string[], names: Names) {
  const match: Match = { guess, apps: [], slots: {}, globalFlags: [], flags: [], unknownFlags: [] };
  const words = takeFlags(match, pattern, argv);
  if (guess.needsAppFlag && match.stack === undefined) return undefined;
  const fits = pattern.every((part) =>
    fill(match, part, words.splice(0, /^\{(apps|args|command)\}$/.test(part) ? Infinity : 1), names),
  );
  return fits && words.length === 0 && (match.stack === undefined || names.isStack(match.stack)) ? match : undefined;
}

/** Returns the rows that a command line matches, in the order of the table. */
export const matchGuesses = (argv: readonly string[], names: Names): Match[] =>
  GUESSES.flatMap((guess) =>
    variantsOf(guess.typed.split(' ')).flatMap((pattern) => matchPattern(guess, pattern, argv, names) ?? []),
  );
