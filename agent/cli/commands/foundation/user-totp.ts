import { type Command, Option } from 'commander';
import { ask, canAsk } from '../../ask.ts';
import { hasCode, usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { readInput } from '../../io.ts';
import { readText } from '../../local-file.ts';
import type { Session } from '../../session.ts';
import { printable } from '../../view/format.ts';

interface CodeFlags {
  readonly code?: string;
}

interface EnableFlags extends CodeFlags {
  readonly secretFile?: string;
  readonly passwordStdin?: boolean;
}

const INPUT_MAX_BYTES = 4_096;
const CODE_ATTEMPTS = 3;

/** Returns the flag for a code. Unlike a password, a code may be an argument, because it works only once. */
export const codeOption = () => new Option('--code <code>', 'Code from your authenticator app, or a recovery code');

/** Prompts for a code. */
export function askCode(session: Session): Promise<string> {
  if (!canAsk(session)) throw usageError('--code is required without a terminal');
  return ask(session, 'Code from your authenticator app, or a recovery code: ');
}

/** Adds `shoal user totp`. */
export function addTotp(user: Command, handle: Handle): void {
  const totp = user.command('totp').description('Manage second factors (two-factor authentication)');
  const add = (usage: string, description: string) => totp.command(usage).description(description);
  handle(
    add('enable', 'Set up your second factor, and print your recovery codes')
      .option('--secret-file <file>', 'Without prompts: a file with the output of shoal user totp secret')
      .option('--code <code>', 'Without prompts: the current code of that secret')
      .option('--password-stdin', 'Without prompts: read your password from stdin'),
    enable,
  );
  handle(add('secret', 'Print a new secret, to set up a second factor without prompts'), printSecret);
  handle(add('status', 'Show whether you have a second factor'), showStatus);
  handle(add('recovery-codes', 'Replace your recovery codes').addOption(codeOption()), renewCodes);
  handle(add('disable', 'Turn off your second factor').addOption(codeOption()), disable);
  handle(withConfirmFlags(add('reset <name>', "Delete a user's lost second factor, and end their sessions")), reset);
}

async function enable(session: Session, { secretFile, code, passwordStdin }: EnableFlags): Promise<void> {
  if (canAsk(session) && (secretFile ?? code ?? passwordStdin) === undefined) return enableWithPrompts(session);
  if (secretFile === undefined || code === undefined || passwordStdin !== true)
    throw usageError(
      'without prompts, --secret-file, --code and --password-stdin are all required',
      'shoal user totp secret   (prints the secret for that file)',
    );
  const secret = (await readText(session.io.in, secretFile, INPUT_MAX_BYTES)).trim();
  const password = (await readInput(session.io.in, INPUT_MAX_BYTES)).replace(/\r?\n$/, '');
  const api = await session.api();
  printCodes(session, await api.call('enableSecondFactor', { body: { password, secret, code } }));
}

async function enableWithPrompts(session: Session): Promise<void> {
  const api = await session.api();
  const { secret } = await api.call('createTotpSecret', { body: {} });
  const password = await ask(session, 'Password: ', { isHidden: true });
  session.io.err.write(`Add this key to your authenticator app, as a time-based key: ${printable(secret)}\n`);
  for (let attempt = 1; ; attempt += 1) {
    const code = await ask(session, attempt === 1 ? 'Code from the app: ' : 'The code is incorrect. Try again: ');
    try {
      return printCodes(session, await api.call('enableSecondFactor', { body: { password, secret, code } }));
    } catch (error) {
      if (attempt === CODE_ATTEMPTS || !hasCode(error, 'code-required')) throw error;
    }
  }
}

function printCodes(session: Session, response: { readonly recoveryCodes: readonly string[] }): void {
  session.done('your second factor is on; save these recovery codes now, and use each of them once', response);
  if (session.options.json !== true) session.lines(response.recoveryCodes);
}

async function printSecret(session: Session): Promise<void> {
  const api = await session.api();
  const created = await api.call('createTotpSecret', { body: {} });
  if (session.options.json === true) session.json(created);
  else session.lines([created.secret]);
}

async function showStatus(session: Session): Promise<void> {
  const api = await session.api();
  const status = await api.call('getSecondFactor');
  if (session.options.json === true) session.json(status);
  else session.print(status.isEnabled ? `on; recovery codes left: ${status.recoveryCodesLeft}` : 'off');
}

async function renewCodes(session: Session, { code }: CodeFlags): Promise<void> {
  const api = await session.api();
  printCodes(session, await api.call('renewRecoveryCodes', { body: { code: code ?? (await askCode(session)) } }));
}

async function disable(session: Session, { code }: CodeFlags): Promise<void> {
  const api = await session.api();
  await api.call('disableSecondFactor', { body: { code: code ?? (await askCode(session)) } });
  session.done('your second factor is off');
}

async function reset(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [user] = positionals(args);
  await confirm(session, flags, user, `This ends the sessions of ${user}, who can then sign in without a code.`);
  const api = await session.api();
  await api.call('resetSecondFactor', { params: { user } });
  session.done(`the second factor of ${user} was reset`);
}
