import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { shoal } from '../../unit/cli/io-fake.ts';

/** A directory whose file names are all numbers, because completion also offers file names. */
const FEW_FILES = '/proc/self/task';

test.each([
  { typed: ['host', 'drain', 'h'], offered: 'h1 h2' },
  { typed: ['host', 'dr'], offered: 'drain' },
  { typed: ['host', 'drain', '--dead'], offered: '--deadline' },
])('bash completes "shoal $typed" to $offered', async ({ typed, offered }) => {
  const { stdout } = await shoal('http://unused', ['completion', 'bash']);
  const args = ['shoal', ...typed].map((word) => `'${word}'`).join(' ');
  const script = `${stdout}
shoal() { [[ "$*" != *'host ls' ]] || printf 'HOST  STATE\\nh1 *  alive\\nh2    alive\\n'; }
COMP_WORDS=(${args}); COMP_CWORD=${typed.length}; _shoal; echo "\${COMPREPLY[@]}"`;
  expect(execFileSync('bash', ['-c', script], { cwd: FEW_FILES, encoding: 'utf8' }).trim()).toBe(offered);
});
