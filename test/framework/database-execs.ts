import type { Exec, ExecRequest } from '../../agent/foundation/docker/engine.ts';
import { FakeExec } from '../../agent/foundation/docker/exec-fake.ts';

/** Imitates the commands that set a database's password and read its statistics. Returns undefined for any other. */
export function answerRoutine(
  { command }: Pick<ExecRequest, 'command'>,
  onPassword?: (password: string) => void,
): Exec | undefined {
  const run = (line: string) => new FakeExec({ command: [line], tty: false, cols: 0, rows: 0 });
  if (command.includes('read-stats')) return run('server 8388608 3 100');
  if (!command.includes('set-password')) return undefined;
  const write = async (bytes: Uint8Array) => onPassword?.(Buffer.from(bytes).toString().split('\0')[0] ?? '');
  return Object.assign(run('cat'), { write });
}
