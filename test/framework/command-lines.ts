import { type Command, CommanderError } from 'commander';
import { expandAliases } from '../../agent/cli/aliases.ts';
import { CliError, usageError } from '../../agent/cli/cli-error.ts';
import { separateExecCommand } from '../../agent/cli/parse/exec-args.ts';
import { buildProgram } from '../../agent/cli/program.ts';

const silent = { write() {}, isTty: false, columns: () => 100, rows: () => 24 };
const runnable = new Set<Command>();
const program = await buildProgram({ out: silent, err: silent }, (command) => void runnable.add(command));

const namesOf = (command: Command): string[] => [command.name(), ...command.aliases()];

const spellingsOf = (command: Command): string[] =>
  command.parent === null
    ? ['shoal']
    : spellingsOf(command.parent).flatMap((path) => namesOf(command).map((name) => `${path} ${name}`));

/** Lists a command's flags. Those that take a value end with `=`. */
const flagsOf = (command: Command): string[] =>
  command.options.flatMap(({ short, long, required }) =>
    [short, long].flatMap((name) => (name ? name + (required ? '=' : '') : [])),
  );

/** Returns one line for each spelling of each CLI command, with its arguments and flags. */
export function commandLines(): string {
  const lines = [...runnable].flatMap((command) => {
    const operands = command.registeredArguments.map(({ required }) => (required ? '<argument>' : '[argument]'));
    return spellingsOf(command).map((path, index) =>
      [path, ...operands, ...(index === 0 ? flagsOf(command) : [])].join(' '),
    );
  });
  return lines.sort().join('\n');
}

/** Lists the path of each command and of each of its long flags, such as `host pool set` and `deploy --gpus`. */
export function commandPaths(parent = program, prefix = ''): string[] {
  return parent.commands.flatMap((command) => {
    const path = `${prefix}${command.name()}`;
    return [path, ...command.options.map(({ long }) => `${path} ${long}`), ...commandPaths(command, `${path} `)];
  });
}

function commandAt([word, ...rest]: readonly string[], parent: Command): Command | undefined {
  // Commander has no getter for the default subcommand.
  const name = word ?? Reflect.get(parent, '_defaultCommandName');
  if (!name) return parent;
  const child = parent.commands.find((each) => namesOf(each).includes(name));
  return child && commandAt(rest, child);
}

/** Returns the commands, arguments and flags of recorded command lines that this build no longer accepts. */
export function lostCommands(recorded: string): string[] {
  return recorded
    .trim()
    .split('\n')
    .flatMap((line) => {
      const words = line.split(' ').slice(1);
      const given = (pattern: RegExp) => words.filter((word) => pattern.test(word));
      const path = given(/^[a-z]/);
      const command = commandAt(path, program);
      const name = `\`shoal ${path.join(' ')}\``;
      if (command === undefined || !runnable.has(command)) return `${name} is gone`;
      const operands = command.registeredArguments;
      const isArityKept =
        operands.filter(({ required }) => required).length <= given(/^</).length &&
        operands.length >= given(/^[<[]/).length;
      const lostFlags = given(/^-/).filter((flag) => !flagsOf(command).includes(flag));
      const lost = lostFlags.map((flag) => `${name} has lost \`${flag.replace('=', '')}\``);
      return isArityKept ? lost : [...lost, `${name} takes other arguments`];
    });
}

/** Makes a command and its subcommands accept any value, because documents have placeholders. */
function relax(command: Command, isComplete: boolean): void {
  for (const flag of command.options) flag.argParser((text) => text).makeOptionMandatory(flag.mandatory && isComplete);
  for (const operand of command.registeredArguments) {
    operand.argParser((text) => text);
    operand.required &&= isComplete;
  }
  for (const child of command.commands) relax(child, isComplete);
}

/** `shoal agent` parses its own flags, so only its usage lists them. */
function checkAgentFlags(command: Command): void {
  if (command.parent?.name() !== 'agent') return;
  const known = ['--help', ...command.usage().split(/[ [\]]/)];
  const unknown = command.args.find((word) => word.startsWith('--') && !known.includes(word));
  if (unknown !== undefined) throw usageError(`unknown option '${unknown}'`);
}

/**
 * Parses a command line as the CLI does, without running it, and returns the CLI's complaint.
 *
 * @param isComplete false for a command that a sentence only mentions, which may lack arguments, flags and its last value
 */
export async function complaintAbout(argv: readonly string[], isComplete: boolean): Promise<string | undefined> {
  // A program remembers the flags that it has seen, so each command line needs its own.
  const parser = await buildProgram(
    { out: silent, err: silent },
    (command) => void command.action(() => checkAgentFlags(command)),
    argv,
  );
  relax(parser, isComplete);
  try {
    await parser.parseAsync(separateExecCommand(parser, expandAliases(parser, argv)), { from: 'user' });
    return undefined;
  } catch (error) {
    if (error instanceof CliError) return error.message;
    if (!(error instanceof CommanderError)) throw error;
    if (!isComplete && error.code === 'commander.optionMissingArgument') return complaintAbout([...argv, 'X'], false);
    // A group of commands, such as `shoal job`, only prints its help.
    const isAccepted = error.exitCode === 0 || (!isComplete && error.code === 'commander.help');
    return isAccepted ? undefined : error.message;
  }
}

/** Splits a command line at its spaces, except inside a word in single quotes. */
export const wordsOf = (line: string): string[] =>
  [...line.matchAll(/'([^']*)'|\S+/g)].map(([word, inner]) => inner ?? word);
