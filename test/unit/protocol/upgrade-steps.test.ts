import { expect, test } from 'vitest';
import { lostFields } from '../../framework/json-fields.ts';
import { withoutUpgradeStep } from '../../framework/upgrade-steps.ts';

const DIFFERENCE = '`shoal host ls` has lost `--members`';
const STEP = '- `shoal host ls` no longer takes `--members`. Use `--role member`.';

const section = (version: string, items: string, heading = 'Before you upgrade'): string =>
  `## ${version}\n\n### ${heading}\n\n${items}\n\n`;
const changelogOf = (sections: string): string => `# Changelog\n\n${sections}`;

test.each([
  ['in the next version', section('0.5.0-dev', `- Back up first.\n${STEP}`)],
  ['in a release between the two', section('0.11.0', '- Nothing.') + section('0.10.0 (2027-03-01)', STEP)],
  ['on two lines', section('0.5.0', STEP.replace(' takes', '\n  takes'))],
])('a difference is accepted with its upgrade step %s', (_where, sections) => {
  expect(withoutUpgradeStep([DIFFERENCE], '0.4.0', changelogOf(sections))).toEqual([]);
});

test.each([
  ['no step', section('0.5.0', '')],
  ['only a list of changes', `${section('0.5.0', '- Back up first.')}### Changes\n\n${STEP}\n`],
  ['a step of the compared release', section('0.5.0', '- Back up first.') + section('0.4.0 (2027-01-09)', STEP)],
  ['a step for another command', section('0.5.0', STEP.replace('host ls', 'host ls-all'))],
  ['a step for another flag', section('0.5.0', STEP.replace('--members', '--members-only'))],
  ['the names in two steps', section('0.5.0', '- `shoal host ls` is faster.\n- `shoal top` has lost `--members`.')],
])('a difference is refused if the changelog has %s', (_what, sections) => {
  expect(withoutUpgradeStep([DIFFERENCE], '0.4.0', changelogOf(sections))).toEqual([DIFFERENCE]);
});

test('a step accepts only its own difference', () => {
  const others = ['`shoal host ls` has lost `--zone`', 'something without a name is gone'];
  expect(withoutUpgradeStep([DIFFERENCE, ...others], '0.4.0', changelogOf(section('0.5.0', STEP)))).toEqual(others);
});

test('a field of --json that is gone or has another type needs a step, and a new one does not', () => {
  const lost = lostFields('host ls', [{ name: 'h1', zone: 'a', cores: 2 }], [{ name: 'h2', cores: '2', arch: 'x' }]);
  const step = '- `shoal host ls --json` no longer has `[].zone`. Read `[].labels.zone`.';
  expect(lost).toHaveLength(2);
  expect(withoutUpgradeStep(lost, '0.4.0', changelogOf(section('0.5.0', step)))).toEqual([
    '`shoal host ls --json` has lost `[].cores` (number)',
  ]);
});
