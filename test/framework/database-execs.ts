import type { Exec, ExecRequest } from '../../agent/foundation/docker/engine.ts';
import { FakeExec } from '../../agent/foundation/docker/exec-fake.ts';

/** The version, data directory, user, database, password and root password that every app reports when it is adopted. */
const ADOPTED_SERVER = ['17.2', '/var/lib/postgresql/data', 'shop_user', 'orders', 'hunter2-of-shop', ''];

/** Imitates the commands that set a database's password, read its statistics, list its tables and adopt it. Returns undefined for any other. */
export function answerRoutine(
  { command }: Pick<ExecRequest, 'command'>,
  onPassword?: (password: string) => void,
): Exec | undefined {
  const run = (line: string) => new FakeExec({ command: [line], tty: false, cols: 0, rows: 0 });
  if (command.includes('read-stats')) return run('server 8388608 3 100');
  if (command.includes('list-table')) return run('[["public", "orders"]]');
  if (command.includes('probe-server')) return run(`${ADOPTED_SERVER.join('\0')}\0`);
  if (!command.includes('set-password')) return undefined;
  const write = async (bytes: Uint8Array) => onPassword?.(Buffer.from(bytes).toString().split('\0')[0] ?? '');
  return Object.assign(run('cat'), { write });
}
