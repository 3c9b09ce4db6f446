import { expect, test } from 'vitest';
import { GUESSES } from '../../../agent/cli/guesses/guess-table.ts';
import { ANY_NAMES, matchGuesses } from '../../../agent/cli/guesses/match-guess.ts';
import { type Surroundings, writeCommand } from '../../../agent/cli/guesses/write-command.ts';
import { complaintAbout, wordsOf } from '../../framework/command-lines.ts';
import { shoal } from './io-fake.ts';

const SAMPLES: Readonly<Record<string, string>> = {
  stack: 'shop',
  app: 'db',
  apps: 'db',
  number: '3',
  name: 'other',
  args: 'KEY=value',
  command: 'ls',
};
const apps = ['web', 'db'].map((name) => ({ stack: 'shop', name }));
const withService: Surroundings = { stacks: ['shop'], apps, databases: [], routes: [] };
const withDatabase = { ...withService, databases: apps.slice(1) };

test.each(GUESSES)('the CLI accepts what it suggests for "$typed", with each flag', async (guess) => {
  const words = guess.typed
    .split(' ')
    .map((part) => SAMPLES[/\{(\w+)/.exec(part)?.[1] ?? ''] ?? part.replace(/\|.*/, ''));
  const typed = guess.needsAppFlag ? ['-a', 'shop', ...words.filter((word) => word !== 'shop')] : words;
  const flags = Object.keys(guess.flags ?? {}).map((flag) => [flag.replace(/[=#]$/, '=5')]);
  const lines = [[], ...flags].flatMap((flag) => {
    // A flag without a value goes before another one, so that it does not take the next word.
    const matches = matchGuesses([...flag, '-q', ...typed], ANY_NAMES);
    const match = matches.find((each) => each.guess === guess) ?? expect.unreachable(`${flag} does not match`);
    return [withService, withDatabase].flatMap((around) => writeCommand(match, around).lines);
  });
  for (const line of new Set(lines)) expect(await complaintAbout(wordsOf(line).slice(1), true), line).toBeUndefined();
});

const nextOf = async (...argv: string[]) => /^next: (.*)$/m.exec((await shoal('', argv)).stderr)?.[1];

test.each([
  ['config:set A=1 B=2 --app=shop', 'shoal stack env set shop A=1 B=2'],
  ['--context live releases -a shop', 'shoal --context live stack history shop'],
  ['docker compose up -d --build', 'shoal up -d'],
  ['ps:scale web=2 worker=1 -a shop', 'shoal scale shop/web=2 && shoal scale shop/worker=1'],
  ['releases -a shop --wide', 'shoal stack history shop   (left out: --wide)'],
  ['domains:add a.test -a shop', 'shoal route add shop/APP a.test:PORT'],
  ['secrets set TOKEN=hunter2 -a shop', 'shoal stack env set shop TOKEN   (it asks for each value)'],
  ['config:set A=$(id);x -a shop', "shoal stack env set shop 'A=$(id);x'"],
  ['ps --jsno', undefined],
  ['constructor', undefined],
])('without a mesh, %s leads to %s', async (line, next) => {
  expect(await nextOf(...line.split(' '))).toBe(next);
});
