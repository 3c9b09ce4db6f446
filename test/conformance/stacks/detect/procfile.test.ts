// biome-ignore-all lint/suspicious/noTemplateCurlyInString: variables of the shell
import { spawnSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { processArguments } from '../../../../protocol/detect/procfile.ts';

describe('a process', () => {
  const run = ([program = '', ...args]: string[]) => spawnSync(program, args, { encoding: 'utf8' });

  it.each(['PID', 'A="b; c" B=$(echo d e) PID 2>&1', 'cd / && true; PID', 'exec PID', '(true) && PID', 'true\nPID'])(
    'replaces the shell in %j',
    (command) => {
      const { stdout, pid } = run(processArguments(command.replace('PID', 'readlink /proc/self')));
      expect(Number(stdout)).toBe(pid);
    },
  );

  it.each([
    'echo "a && b"',
    'false || echo a',
    'echo a | tr a b',
    'for a in 1 2; do echo $a; done',
    '(echo a; echo b)',
    'echo a & wait',
    'A=1 printenv A',
    'echo ${A:-a;b}',
  ])('does what a shell does with %j', (command) =>
    expect(run(processArguments(command)).stdout).toBe(run(['sh', '-c', command]).stdout),
  );
});
