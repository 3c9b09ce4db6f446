import assert from 'node:assert/strict';
import type { Exec } from '../../agent/foundation/docker/engine.ts';

export const isTableTask = (command: readonly string[]): boolean => /^\w+-table$/.test(command.at(-5) ?? '');

/** Imitates the scripts of a table restore. The table is the file `table`, with one row for each character. `dropped` means that there is none. */
export function tableTask(command: readonly string[], files: Map<string, string>): Exec {
  const [task, , , , kept] = command.slice(-5);
  assert(/^(list|probe|dump|load)-table$/.test(task ?? ''), `the simulated PostgreSQL does not know ${task}`);
  const ended = Promise.withResolvers<void>();
  let [input, exitCode] = ['', 0];
  function answer(): string {
    const rows = files.get('table') ?? '';
    if (task === 'list-table')
      return JSON.stringify([['sales', 'Users'], ...(rows === 'dropped' ? [] : [['public', 'orders']])]);
    if (task === 'probe-table') return rows === 'dropped' ? '"missing"' : '"table"';
    if (task === 'dump-table') return `${rows};`;
    if (!input.endsWith(';') || (rows !== 'dropped' && !kept)) exitCode = 3;
    else if (input !== `${rows};`) files.set('table', input.slice(0, -1));
    return JSON.stringify({ count: input.length - 1, lost: [], added: [] });
  }
  async function* output() {
    await ended.promise;
    yield { stream: 'stdout' as const, bytes: Buffer.from(answer()) };
  }
  return {
    id: 'table',
    output: output(),
    async write(bytes) {
      input += Buffer.from(bytes).toString();
    },
    endInput: () => ended.resolve(),
    resize: async () => {},
    exitCode: async () => exitCode,
    kill: async () => ended.resolve(),
  };
}
