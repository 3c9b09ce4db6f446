import type { SecretRestart } from '../../protocol/schemas/workloads/secret.ts';
import { CliError } from './cli-error.ts';
import type { DetachFlag } from './flags/detach.ts';
import type { Session } from './session.ts';
import { watchOperation } from './watch.ts';

/** Waits for each restart, and returns a line for each one that was refused or has failed. With --json, it prints nothing. */
export async function followRestarts(
  session: Session,
  { detach }: DetachFlag,
  stack: string,
  restarts: readonly SecretRestart[],
): Promise<string[]> {
  const failures: string[] = [];
  for (const { app, cluster, operationId, problem } of restarts) {
    const fail = (reason: string) => failures.push(`${stack}/${app} in ${cluster}: ${reason}`);
    if (operationId === undefined) fail(problem?.detail ?? '');
    else if (detach !== true)
      await waitFor(session, operationId).catch((error: unknown) => fail(reasonOf(session, error)));
    else if (session.options.json !== true) session.print(operationId);
  }
  return failures;
}

const waitFor = (session: Session, id: string) => watchOperation(session, id, { isSilent: session.options.json });

/** Returns why a restart failed. Ctrl-C and --timeout end the whole command instead. */
function reasonOf(session: Session, error: unknown): string {
  if (error instanceof CliError && !session.signal.aborted) return error.message;
  throw error;
}
