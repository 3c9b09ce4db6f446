import { execSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { shoal } from '../../unit/cli/io-fake.ts';

/** A directory whose file names are all numbers, because completion also offers file names. */
const FEW_FILES = '/proc/self/task';

const HOST_LS = String.raw`printf 'HOST  STATE\nh1 *  alive\nh2    alive\n'`;
const FAKE_SHOAL = `shoal() { [[ "$*" != *'host ls' ]] || ${HOST_LS}; }`;

/** Returns, for each shell, a script that completes the last of the words after `shoal`, and prints the offers. */
const sessionsOf = (completion: string, typed: readonly string[]) => ({
  bash: `${FAKE_SHOAL}
${completion}
COMP_WORDS=(shoal ${typed.join(' ')}); COMP_CWORD=${typed.length}; _shoal; echo "\${COMPREPLY[@]}"`,
  // zsh runs the whole script for each completion. Its real _describe needs a terminal.
  zsh: `${FAKE_SHOAL}
_describe() { echo \${(M)\${offers%%:*}:#$words[-1]*} }
words=(shoal ${typed.join(' ')}); CURRENT=$#words
${completion}`,
  fish: `function shoal; string match -q '*host ls' -- "$argv"; and ${HOST_LS}; end
${completion}
echo (complete --do-complete 'shoal ${typed.join(' ')}' | cut -f 1)`,
});

describe.each(['bash', 'zsh', 'fish'] as const)('%s', (shell) => {
  test.each([
    { typed: ['host', 'drain', 'h'], offered: 'h1 h2' },
    { typed: ['host', 'dr'], offered: 'drain' },
    { typed: ['host', 'drain', '--dead'], offered: '--deadline' },
  ])('completes "shoal $typed" to $offered', async ({ typed, offered }) => {
    const { stdout } = await shoal('http://unused', ['completion', shell]);
    const input = sessionsOf(stdout, typed)[shell];
    // fish cannot read a script from the socket that Node.js makes its input.
    const command = { bash: 'bash', zsh: 'zsh --no-rcs', fish: 'cat | fish --no-config' }[shell];
    expect(execSync(command, { cwd: FEW_FILES, input, encoding: 'utf8' }).trim()).toBe(offered);
  });
});
