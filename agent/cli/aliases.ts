import { parseArgs } from 'node:util';
import type { Command } from 'commander';

/** The verbs that users know from other tools. They are accepted wherever they are not taken. */
export const VERB_ALIASES: Readonly<Record<string, readonly string[]>> = {
  ls: ['list'],
  rm: ['remove', 'delete'],
  show: ['inspect'],
  create: ['add'],
  add: ['create'],
};

/** The top-level commands that users also look for under `shoal app` and `shoal stack`. */
const TOP_LEVEL_VERBS = new Map([
  ['app', ['deploy', 'logs', 'ps', 'restart', 'rollback', 'scale', 'start', 'stop']],
  ['stack', ['restart', 'start', 'stop']],
]);

/** Returns the arguments that are not flags. Global flags may stand before or between them. */
function wordsOf(program: Command, argv: readonly string[]) {
  const withValues = program.options.filter(({ required }) => required);
  const options = Object.fromEntries(withValues.map((flag) => [flag.name(), { type: 'string' } as const]));
  const { tokens } = parseArgs({ args: [...argv], options, strict: false, tokens: true });
  return tokens.filter((token) => token.kind === 'positional');
}

/** Rewrites `app deploy` to `deploy`, `stack stop` to `stop`, and `--version` to `version`. */
export function expandAliases(program: Command, argv: readonly string[]): readonly string[] {
  if (argv.length === 0) return ['help'];
  const words = wordsOf(program, argv);
  if (words.length === 0) return argv.map((arg) => (arg === '--version' || arg === '-V' ? 'version' : arg));
  const [first, second] = words[0]?.value === 'help' ? words.slice(1) : words;
  return first && TOP_LEVEL_VERBS.get(first.value)?.includes(second?.value ?? '')
    ? argv.toSpliced(first.index, 1)
    : argv;
}

/** Returns the top-level command that a command line runs. The program needs only its global flags for that. */
export const commandNameOf = (program: Command, argv: readonly string[]): string | undefined =>
  wordsOf(program, expandAliases(program, argv))[0]?.value;
