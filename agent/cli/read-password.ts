import { usageError } from './cli-error.ts';
import { readText } from './local-file.ts';
import type { Session } from './session.ts';

const PASSWORD_MAX_BYTES = 4_096;

/** Reads a password from a file. It is never an argument, because other users can see those. */
export async function readPassword(session: Session, file: string, flag = '--password-file'): Promise<string> {
  const text = await readText(session.io.in, file, PASSWORD_MAX_BYTES + 2);
  const password = text.replace(/\r?\n$/, '');
  if (password === '' || password.length > PASSWORD_MAX_BYTES || /[\r\n]/.test(password)) {
    throw usageError(
      `${flag}: ${file === '-' ? 'standard input' : file} must contain exactly one line with the password`,
    );
  }
  return password;
}
