import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { buildProgram } from '../../../agent/cli/program.ts';
import { fakeIo } from './io-fake.ts';

const programFor = (...argv: string[]) => buildProgram(fakeIo(), () => {}, argv);
const helpOf = (command: Command): string[] => [command.helpInformation(), ...command.commands.flatMap(helpOf)];
const whole = await programFor();

test.each(whole.commands.flatMap((command) => [command.name(), ...command.aliases()]))(
  'shoal %s is the same when it is loaded alone',
  async (name) => {
    const named = ({ commands }: Command) => commands.filter((each) => [each.name(), ...each.aliases()].includes(name));
    expect(named(await programFor('--context', 'host', name)).map(helpOf)).toEqual(named(whole).map(helpOf));
  },
);

test.each([['ps'], ['--api', 'http://a', 'app', 'ps']])('shoal %s loads no other module', async (...argv) => {
  expect((await programFor(...argv)).commands.map((command) => command.name())).toEqual(['ps', 'container', 'help']);
});
