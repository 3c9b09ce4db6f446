import type { Command } from 'commander';
import type { ApiResult } from '../client/api.ts';
import type { Session } from '../session.ts';
import { type WatchOptions, watchOperation } from '../watch.ts';

export interface DetachFlag {
  readonly detach?: boolean;
}

/** Adds --detach to a command that starts an operation. */
export const withDetachFlag = (command: Command): Command =>
  command.option('-d, --detach', 'Print the operation ID and exit without waiting');

/**
 * Watches the operation that a request started, or prints its id with --detach.
 *
 * @param done the message to print if the request needed no operation
 */
export async function followOperation(
  session: Session,
  flags: DetachFlag,
  response: ApiResult,
  done: string,
  { untilHeld = 'now', isCancelExpected, extra }: WatchOptions = {},
): Promise<void> {
  const id = response.operationId;
  if (id === undefined) {
    session.done(done, { ...Object(response.body), ...extra });
    return;
  }
  if (flags.detach !== true) {
    await watchOperation(session, id, { untilHeld, isCancelExpected, extra });
    return;
  }
  if (session.options.json === true) {
    const operation = await (await session.api()).call('getOperation', { params: { operation: id } });
    session.json({ ...operation, ...extra });
    return;
  }
  session.print(id);
  session.suggest(`shoal op watch ${id}`);
}
