import { exitCodes } from '../../../protocol/errors.ts';
import { formatMessage, msg } from '../../../protocol/messages/message.ts';
import type { StackExport } from '../../../protocol/schemas/stacks/stack-source.ts';
import { ApiError, CliError } from '../cli-error.ts';
import type { ValuesFlag } from '../flags/stack.ts';
import type { Session } from '../session.ts';

export const fetchSource = async (
  session: Session,
  stack: string,
  { withValues }: ValuesFlag = {},
): Promise<StackExport> =>
  (await session.api()).call(withValues ? 'getStackValues' : 'getStackSource', { params: { stack } });

/** Returns a stack's source, if it has one. */
export async function findSource(session: Session, stack: string): Promise<StackExport | undefined> {
  try {
    return await fetchSource(session, stack);
  } catch (error) {
    if (error instanceof ApiError && error.problem.status === 404) return undefined;
    throw error;
  }
}

export const noSourceError = (stack: string): CliError =>
  new CliError(exitCodes.failed, formatMessage(msg('sources.none', { stack })));
