import type { Command } from 'commander';
import { expect, test } from 'vitest';
import { runAgentCommand } from '../../../agent/cli/commands/foundation/agent.ts';
import { withExtras } from '../../../agent/cli/flags/extra-containers.ts';
import { buildProgram } from '../../../agent/cli/program.ts';
import { fakeIo, shoal } from './io-fake.ts';

const newProgram = () => buildProgram(fakeIo(), (command) => command.action(() => {}));
const allOf = (command: Command): Command[] => [command, ...command.commands.flatMap(allOf)];

test('every flag of every command keeps both values or refuses the second', async () => {
  for (const command of allOf(await newProgram())) {
    for (const flag of command.options.filter(({ required, optional }) => required || optional)) {
      const { long = '', short = long, description } = flag;
      const parse = () => command.parseOptions([`${long}=one`, short, 'two']);
      const label = `${command.name()} ${long}`;
      if (description.includes('repeatable')) {
        parse();
        expect(command.opts()[flag.attributeName()], label).toEqual(['one', 'two']);
      } else {
        flag.argParser(String);
        expect(parse, label).toThrow(`${long} is given twice`);
      }
    }
  }
});

test('no flag is undone by its --no- form', async () => {
  const pairs = allOf(await newProgram()).flatMap((command) =>
    command.options
      .filter((flag) => command.options.some(({ long }) => long === `--no-${flag.name()}`))
      .map((flag) => ({ command, flag: flag.argParser(String) })),
  );
  expect(pairs.length).toBeGreaterThan(20);
  for (const { command, flag } of pairs) {
    const args = [`${flag.long}${flag.required ? '=one' : ''}`, `--no-${flag.name()}`];
    expect(() => command.parseOptions(args)).toThrow(`would undo ${flag.long}`);
  }
});

test.for([
  ['--context a ps --context b', '--context is given twice'],
  ['deploy a/b -e KEY=hunter2 --env KEY', '--env KEY is given twice'],
  ['deploy a/b -l tier=a -l tier=b', '--label tier is given twice'],
  ['deploy a/b --ulimit nofile=1 --ulimit nofile=2', '--ulimit nofile is given twice'],
  ['build set a/b --build-arg A=1 --build-arg A=2', '--build-arg A is given twice'],
  ['up --route web=a.test:80 --route web=a.test:81', '--route web=a.test is given twice'],
  ['route add a/b 80 --request-header X-A:1 --request-header x-a:2', '--request-header x-a is given twice'],
  ['route add a/b 80 --no-compress --compress', '--compress would undo --no-compress'],
])('refuses %s', async ([line = '', error]) => {
  const { exitCode, stderr } = await shoal('http://127.0.0.1:1', line.split(' '));
  expect([exitCode, stderr]).toEqual([2, expect.stringContaining(`${error}`)]);
  expect(stderr).not.toContain('hunter2');
});

test.for([
  '--json ps --json',
  'deploy a/b -i nginx --image nginx -e A=1 -e A=1 -e B=2',
  'deploy a/b -i nginx -- grep -i a -i b',
  'up --route web=a.test:80 --route web=b.test:80',
  'route add a/b 80 --no-allow --allow 10.0.0.0/8',
])('accepts %s, which loses nothing', async (line) => {
  const program = await newProgram();
  expect(() => program.parse(line.split(' '), { from: 'user' })).not.toThrow();
});

test("refuses a repeated flag inside a sidecar's text", async () => {
  const program = await newProgram();
  const flags = () => program.commands.find((command) => command.name() === 'deploy')?.options ?? [];
  const sources = { env: {}, readFile: () => new Uint8Array() };
  expect(() => withExtras({}, { sidecar: ['logs -m 8m -m 16m busybox'] }, flags, sources)).toThrow('given twice');
});

test('the agent refuses a repeated flag', async () => {
  const io = fakeIo();
  expect(await runAgentCommand(['join', '--name', 'a', '--name=b'], io)).toBe(2);
  expect(io.stderr()).toContain('--name is given twice');
});
