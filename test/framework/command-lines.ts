import type { Command } from 'commander';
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
      if (command === undefined || !runnable.has(command)) return path.join(' ');
      const operands = command.registeredArguments;
      const isArityKept =
        operands.filter(({ required }) => required).length <= given(/^</).length &&
        operands.length >= given(/^[<[]/).length;
      const lostFlags = given(/^-/).filter((flag) => !flagsOf(command).includes(flag));
      return [...lostFlags, ...(isArityKept ? [] : ['arguments'])].map((what) => `${path.join(' ')}: ${what}`);
    });
}
