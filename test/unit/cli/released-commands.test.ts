import { expect, test } from 'vitest';
import { commandLines, lostCommands } from '../../framework/command-lines.ts';
import { releasedCommands } from '../../framework/release-records.ts';

const recordings = [['this build', commandLines()] as const, ...releasedCommands.readAll()];

test.each(recordings)('every command, argument and flag of %s still parses', (_version, text) => {
  expect(text.split('\n').length).toBeGreaterThan(300);
  expect(lostCommands(text)).toEqual([]);
});

test.each([
  ['shoal host paint', 'host paint'],
  ['shoal host ls --colour', 'host ls: --colour'],
  ['shoal host ls --members=', 'host ls: --members='],
  ['shoal host ls [argument]', 'host ls: arguments'],
  ['shoal host rm', 'host rm: arguments'],
])('notices that "%s" does not parse', (line, lost) => {
  expect(lostCommands(line)).toEqual([lost]);
});
