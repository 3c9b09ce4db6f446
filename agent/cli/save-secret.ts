import { exitCodes } from '../../protocol/errors.ts';
import { CliError } from './cli-error.ts';
import { writePrivate } from './client/contexts.ts';
import { systemReason } from './local-file.ts';
import type { Session } from './session.ts';

/** Writes a new token to a private file. If that fails, it prints the token, because the API never returns it again. */
export function saveSecret(session: Session, file: string, secret: string): void {
  try {
    writePrivate(file, `${secret}\n`);
  } catch (cause) {
    if (session.options.json === true) session.jsonLine({ token: secret });
    else session.print(secret);
    const message = `could not write ${file}: ${systemReason(cause)}; the token is printed above`;
    throw new CliError(exitCodes.failed, message, { cause });
  }
}
