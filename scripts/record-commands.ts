// Records the CLI's commands and flags, which later releases must keep accepting. Run it when you make a release.
import type { Command } from 'commander';
import { buildProgram } from '../agent/cli/program.ts';
import { releasedCommands } from '../test/framework/release-records.ts';

const silent = { write() {}, isTty: false, columns: () => 100, rows: () => 24 };
const runnable: Command[] = [];
buildProgram({ out: silent, err: silent }, (command) => void runnable.push(command));

const spellingsOf = (command: Command): string[] =>
  command.parent === null
    ? ['shoal']
    : spellingsOf(command.parent).flatMap((path) =>
        [command.name(), ...command.aliases()].map((name) => `${path} ${name}`),
      );

const lines = runnable.flatMap((command) => {
  const operands = command.registeredArguments.map(({ required }) => (required ? '<argument>' : '[argument]'));
  const flags = command.options.flatMap(({ short, long, required }) =>
    [short, long].flatMap((name) => (name ? name + (required ? '=' : '') : [])),
  );
  return spellingsOf(command).map((path, index) => [path, ...operands, ...(index === 0 ? flags : [])].join(' '));
});
releasedCommands.write(lines.sort().join('\n'));
