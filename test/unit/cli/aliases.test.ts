import { expect, test } from 'vitest';
import { expandAliases, VERB_ALIASES } from '../../../agent/cli/aliases.ts';
import { TASKS, visibleCommands } from '../../../agent/cli/help.ts';
import { buildProgram } from '../../../agent/cli/program.ts';
import { commandPaths } from '../../framework/command-lines.ts';
import { fakeIo, shoal } from './io-fake.ts';

const program = await buildProgram(fakeIo(), () => {});

test('help lists every top-level command, in at most 51 lines', () => {
  const names = visibleCommands(program).map((command) => command.name());
  const lines = Object.values(TASKS).flatMap(Object.keys);
  expect(lines.flatMap((line) => line.split(', ')).sort()).toEqual(names.toSorted());
  expect(lines.length).toBeLessThanOrEqual(51);
});

test('every verb that has an alias is the name of a command', () => {
  const verbs = new Set(commandPaths().map((path) => path.split(' ').at(-1)));
  expect(Object.keys(VERB_ALIASES).filter((verb) => !verbs.has(verb))).toEqual([]);
});

test.each([
  ['--context app app --json logs shop/web', '--context app --json logs shop/web'],
  ['help app deploy', 'help deploy'],
  ['stack stop shop', 'stop shop'],
  ['stack rollback shop', 'stack rollback shop'],
  ['app rm shop/web', 'app rm shop/web'],
  ['--json --version', '--json version'],
  ['exec shop/web rm --version', 'exec shop/web rm --version'],
])('%s is read as %s', (typed, meant) => {
  expect(expandAliases(program, typed.split(' ')).join(' ')).toBe(meant);
});

test('a mistyped command leads to the closest one', async () => {
  const result = await shoal('http://127.0.0.1:1', ['delpoy']);
  expect(result).toMatchObject({ exitCode: 2, stderr: expect.stringContaining('Did you mean deploy?') });
});
