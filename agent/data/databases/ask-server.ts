import { Readable } from 'node:stream';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { formatDuration } from '../../../protocol/units.ts';
import type { Server } from './container-tasks.ts';
import type { DatabasesDeps } from './deps.ts';

const OUTPUT_BYTES = 16 * 1_024;

/** Runs a short command in a server's container, and returns the start of its output. @throws ShoalError timeout, container-exited */
export async function askServer(
  { tasks, clock }: Pick<DatabasesDeps, 'tasks' | 'clock'>,
  server: Server,
  command: readonly string[],
  { timeoutMs, input }: { readonly timeoutMs: number; readonly input?: Buffer },
): Promise<string> {
  const done = new AbortController();
  const late = Promise.withResolvers<never>();
  const message = msg('databases.no-response', { duration: formatDuration(timeoutMs) });
  const cancel = clock.after(timeoutMs, () => late.reject(new ShoalError('timeout', message)));
  const read = async () => {
    let output = Buffer.alloc(0);
    for await (const bytes of tasks.exec(server, command, input && Readable.from([input]), done.signal))
      output = Buffer.concat([output, bytes]).subarray(0, OUTPUT_BYTES);
    return output.toString();
  };
  // A process in a frozen container does not end when it is killed.
  return Promise.race([read(), late.promise]).finally(() => {
    cancel();
    done.abort();
  });
}
