import type { Command } from 'commander';
import { describe, expect, it } from 'vitest';
import { stepsByKind } from '../../agent/health/problems/next-steps.ts';
import { apiMessages } from '../../console/text/zh/api/index.ts';
import { commandOf } from '../../protocol/health/actions.ts';
import { english } from '../../protocol/messages/english.ts';
import { readCli } from './cli-texts.ts';

const { program, commands, texts } = await readCli();

/** The commands that can show the messages of a table. Any command may show the others: in an error, an operation or an event. */
const SHOWN_BY: Readonly<Record<string, RegExp>> = {
  loader: /^shoal (up|stack (deploy|config))$/,
  mapping: /^shoal (up|stack (deploy|config))$/,
  restores: /^shoal restore$/,
  daemon: /^shoal (agent \w+|restore from)$/,
};

/** Matches a command of Shoal, another program, or a flag. */
const ADVICE =
  /(?<![\w.-])(?:(?<!\/)shoal(?<words>(?: [a-z][a-z-]*(?![\w/-]))+| (?=\{))|(?:docker|firewall-cmd|htpasswd|install(?:\.sh)?(?= -| uninstall)|journalctl|mkdir|restic|RUN|ssh|sh|systemctl|tail)(?= )|(?<flag>--[a-z][a-z\d-]*(?![\w{-])|(?<=^|[ ('"])-[a-zA-Z]\b))/g;
const CLAUSE_END = /[.,;:] | \(|[\n，。；：]/;

const pathOf = (command: Command): string => `${command.parent ? `${pathOf(command.parent)} ` : ''}${command.name()}`;

/** `shoal agent` parses its own flags, so only its usage lists them. */
const hasFlag = (command: Command, flag: string): boolean =>
  ['-h', '--help', ...command.usage().split(/[ [\]]/)].includes(flag) ||
  [...command.options, ...program.options].some(({ long, short }) => long === flag || short === flag);

/** Finds the command that some words start with. The rest are its arguments, or prose. */
function findCommand([word, ...rest]: readonly string[], parent = program): Command | undefined {
  if (parent.commands.length === 0) return parent;
  // Commander has no getter for the default subcommand.
  if (word === undefined)
    return parent.commands.find((each) => each.name() === Reflect.get(parent, '_defaultCommandName')) ?? parent;
  const child = parent.commands.find((each) => [each.name(), ...each.aliases()].includes(word));
  return child ? findCommand(rest, child) : parent.registeredArguments.length > 0 ? parent : undefined;
}

/** Lists the advice that cannot be followed. A flag belongs to the command before it in its clause, or else to all of `shownBy`. */
function faultsOf(text: string, shownBy: readonly Command[]): string[] {
  return text.split(CLAUSE_END).flatMap((clause) => {
    let owners = shownBy;
    return [...clause.matchAll(ADVICE)].flatMap(({ 0: match, groups: { words, flag } = {} }) => {
      if (flag !== undefined) {
        const without = owners.filter((owner) => !hasFlag(owner, flag)).map(pathOf);
        return without.length === 0 ? [] : `no ${flag} in ${without.slice(0, 3).join(', ')}`;
      }
      const named = words?.trim() ? findCommand(words.trim().split(' ')) : undefined;
      owners = named ? [named] : [];
      return words?.trim() && !named ? `no command ${match}` : [];
    });
  });
}

describe('advice', () => {
  it.each([
    ['Run shoal stack deploy NAME --prune, or add --json.', []],
    ['Run docker ps --all', []],
    ['Run shoal stack undo', ['no command shoal stack undo']],
    ['Run shoal stack ls --prune', ['no --prune in shoal stack ls']],
    ['See shoal up. Then add --prune or -f', ['no --prune in shoal stack rm', 'no -f in shoal stack rm']],
  ])('"%s" from stack rm has the faults %j', (text, faults) => {
    expect(faultsOf(text, [findCommand(['stack', 'rm']) ?? program])).toEqual(faults);
  });

  // To fix a failure, write the flag after its command: "shoal stack deploy --prune".
  it.each([
    ['English', english],
    ['Chinese', apiMessages],
    [
      'next steps of problem',
      Object.fromEntries(
        Object.entries(stepsByKind).map(([kind, step]) => [
          kind,
          commandOf(step({ subject: 'NAME', stack: 'STACK', app: 'APP' })),
        ]),
      ),
    ],
  ])('in the %s messages can be followed, whichever command shows them', (_, templates) => {
    const faults = Object.entries(templates).flatMap(([code, text]) => {
      const shownBy = commands.filter((each) => SHOWN_BY[code.split('.')[0] ?? '']?.test(pathOf(each)) ?? true);
      return faultsOf(text, shownBy).map((fault) => `${code}: ${fault}`);
    });
    expect(faults).toEqual([]);
  });

  it("in the CLI's own text can be followed, whichever command shows it", () => {
    const sentences = texts.filter(
      ({ file, text }) => text.includes(' ') && !text.startsWith('Usage:') && file !== 'agent/cli/completion.ts',
    );
    expect(sentences.filter(({ text, shownBy }) => text.includes('--') && shownBy.length > 0).length).toBeGreaterThan(
      100,
    );
    const faults = sentences.flatMap(({ file, text, shownBy: reaching }) => {
      // A coding agent is refused before any prompt. The `set` of a resource asks only if it has the flags to answer.
      const canAsk = (command: Command) =>
        (command.name() !== 'mcp' && !/ set\b/.test(pathOf(command))) || hasFlag(command, '--yes');
      const shownBy = reaching.filter((command) => file !== 'agent/cli/flags/confirm.ts' || canAsk(command));
      // A complaint about a flag is shown only by the commands that accept it.
      const subject = text.includes('required') ? undefined : /^--?[a-z-]+/.exec(text)?.[0];
      const accepting = shownBy.filter((command) => subject !== undefined && hasFlag(command, subject));
      return faultsOf(text, accepting.length > 0 ? accepting : shownBy).map(
        (fault) => `${file}: ${fault}: ${text.slice(0, 120)}`,
      );
    });
    expect(faults).toEqual([]);
  });
});
