import type { Command } from 'commander';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { expandAliases, OLD_NAMES } from '../../../agent/cli/aliases.ts';
import { TASKS, visibleCommands } from '../../../agent/cli/help.ts';
import { buildProgram } from '../../../agent/cli/program.ts';
import { releasedCommands } from '../../framework/release-records.ts';
import { FakeApi } from './api-fake.ts';
import { fakeIo, shoal } from './io-fake.ts';

const runnable = new Set<Command>();
const program = buildProgram(fakeIo(), (command) => void runnable.add(command));
const names = visibleCommands(program).map((command) => command.name());
const run = (line: string) => shoal(api.url, line.split(' '));

let api: FakeApi;
beforeEach(async () => {
  api = await FakeApi.start();
});
afterEach(() => api.stop());

function commandOf([word = '', ...rest]: readonly string[], parent = program): Command {
  const child = parent.commands.find((each) => [each.name(), ...each.aliases()].includes(word));
  return child === undefined ? parent : commandOf(rest, child);
}

test('help lists every top-level command, and there are at most 45', () => {
  expect(Object.values(TASKS).flatMap(Object.keys).sort()).toEqual(names.toSorted());
  expect(names.length).toBeLessThanOrEqual(45);
});

test.each(releasedCommands.readAll())('every command, argument and flag of %s still parses', (_version, text) => {
  const lines = text.trim().split('\n');
  expect(lines.length).toBeGreaterThan(300);
  const faults = lines.flatMap((line) => {
    const words = line.split(' ').slice(1);
    const path = words.filter((word) => /^[a-z]/.test(word));
    const expanded = expandAliases(program, path);
    const named = commandOf(expanded);
    // Commander has no getter for the default subcommand.
    const command = commandOf([Reflect.get(named, '_defaultCommandName')], named);
    const verb = expanded.join(' ').replace(/ --.*/, '').split(' ').at(-1) ?? '';
    if (!runnable.has(command) || ![named.name(), ...named.aliases()].includes(verb)) return path.join(' ');
    const { registeredArguments, options } = command;
    const accepted = options.flatMap(({ short, long, required }) =>
      [short, long].map((name) => `${name}${required ? '=' : ''}`),
    );
    const given = (pattern: RegExp) => words.filter((word) => pattern.test(word));
    const isArityKept =
      registeredArguments.filter(({ required }) => required).length <= given(/^</).length &&
      registeredArguments.length >= given(/^[<[]/).length;
    const lost = [...given(/^-/).filter((flag) => !accepted.includes(flag)), ...(isArityKept ? [] : ['arguments'])];
    return lost.map((what) => `${path.join(' ')}: ${what}`);
  });
  expect(faults).toEqual([]);
});

describe('an old name', () => {
  test.each([
    ['--context cron --json cron ls', '--context cron --json job cron ls'],
    ['member --json list', 'host ls --members --json'],
    ['credential create ci --role admin', 'token create --type mesh ci --role admin'],
    ['help credential create', 'help token create'],
    ['delete shop/web', 'app rm shop/web'],
    ['version --json', 'version --json'],
    ['--json --version', '--json version'],
    ['version ls shop/web', 'app version ls shop/web'],
    ['exec shop/web rm --version', 'exec shop/web rm --version'],
    ['constructor', 'constructor'],
  ])('%s is read as %s', (typed, meant) => {
    expect(expandAliases(program, typed.split(' ')).join(' ')).toBe(meant);
  });

  test('prints what it printed, with the same exit code', async () => {
    const member = { name: 'h1', hostId: 'id1', status: 'evicted', addresses: [], joinedAt: '2026-01-01T00:00:00Z' };
    api.list('GET /v1/members', [member]).problem('GET /v1/credentials', 403, 'forbidden', 'No');
    expect(await run('member ls')).toMatchObject({
      stderr: '',
      stdout: expect.stringMatching(/^HOST.*ID\nh1 +evicted/),
    });
    expect(JSON.parse((await run('member ls --json')).stdout)).toEqual([member]);
    api.list('GET /v1/volumes', []).json('DELETE /v1/members/id1', {});
    expect(await run('member evict id1 -y')).toMatchObject({ stderr: expect.stringMatching(/^member h1 evicted/) });
    expect((await run('credential ls')).exitCode).toBe(6);
  });

  test.each(['access-token create', 'credential create'])('%s creates nothing without a name', async (line) => {
    expect((await run(line)).exitCode).toBe(2);
    expect(api.seen).toEqual([]);
  });

  test('is not in help or completion', async () => {
    const { stdout } = await run('completion bash');
    const offered = [...names, ...(/^ +""\) words="(.*?)"/m.exec(stdout)?.[1]?.split(' ') ?? expect.fail(stdout))];
    expect(offered.filter((name) => Object.hasOwn(OLD_NAMES, name))).toEqual([]);
  });

  test.each([
    ['crn', 'job cron'],
    ['credentials', 'token'],
    ['delpoy', 'deploy'],
  ])('mistyped as %s leads to %s', async (typed, meant) => {
    expect(await run(typed)).toMatchObject({ exitCode: 2, stderr: expect.stringContaining(`Did you mean ${meant}?`) });
  });
});
