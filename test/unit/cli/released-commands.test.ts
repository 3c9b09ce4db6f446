import { expect, test } from 'vitest';
import { commandLines, lostCommands } from '../../framework/command-lines.ts';
import { releasedCommands } from '../../framework/release-records.ts';
import { withoutUpgradeStep } from '../../framework/upgrade-steps.ts';

test.each(releasedCommands.readAll())(
  'every command, argument and flag of %s still parses, or the changelog gives the upgrade step',
  (version, text) => {
    expect(text.split('\n').length).toBeGreaterThan(300);
    expect(withoutUpgradeStep(lostCommands(text), version)).toEqual([]);
  },
);

test('the command lines that this build would record parse', () => {
  expect(lostCommands(commandLines())).toEqual([]);
});

test.each([
  ['shoal host paint', '`shoal host paint` is gone'],
  ['shoal host ls --colour', '`shoal host ls` has lost `--colour`'],
  ['shoal host ls --members=', '`shoal host ls` has lost `--members`'],
  ['shoal host ls [argument]', '`shoal host ls` takes other arguments'],
  ['shoal host rm', '`shoal host rm` takes other arguments'],
])('notices that "%s" does not parse', (line, lost) => {
  expect(lostCommands(line)).toEqual([lost]);
});
