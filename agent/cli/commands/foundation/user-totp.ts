import { type Command, Option } from 'commander';
import { ask, canAsk } from '../../ask.ts';
import { hasCode, usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { readInput } from '../../io.ts';
import { readText } from '../../local-file.ts';
import type { Session } from '../../session.ts';
import { printable } from '../../view/format.ts';

interface CodeFlags {
  readonly code?: string;
}

interface EnableFlags extends CodeFlags {
  readonly printSecret?: boolean;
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
    add('add', 'Set up your second factor, and print your recovery codes')
      .addOption(
        new Option('--print-secret', 'Without prompts: only print a new secret').conflicts([
          'secretFile',
          'code',
          'passwordStdin',
        ]),
      )
      .option('--secret-file <file>', 'Without prompts: a file with the output of --print-secret')
      .option('--code <code>', 'Without prompts: the current code of that secret')
      .option('--password-stdin', 'Without prompts: read your password from stdin'),
    enable,
  );
  handle(add('recovery-codes', 'Replace your recovery codes').addOption(codeOption()), renewCodes);
  const remove = add('rm', "Turn off your second factor, or delete a user's lost one")
    .argument('[name]', 'The user whose factor is lost, if you are a mesh admin. This ends their sessions')
    .addOption(codeOption());
  handle<CodeFlags & ConfirmFlags>(withConfirmFlags(remove), (session, flags, [user]) =>
    user === undefined ? disable(session, flags) : reset(session, flags, user),
  );
}

async function enable(session: Session, flags: EnableFlags): Promise<void> {
  const { secretFile, code, passwordStdin } = flags;
  if (flags.printSecret) return printSecret(session);
  if (canAsk(session) && (secretFile ?? code ?? passwordStdin) === undefined) return enableWithPrompts(session);
  if (secretFile === undefined || code === undefined || passwordStdin !== true)
    throw usageError(
      'without prompts, --secret-file, --code and --password-stdin are all required',
      'shoal user totp add --print-secret   (prints the secret for that file)',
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

async function renewCodes(session: Session, { code }: CodeFlags): Promise<void> {
  const api = await session.api();
  printCodes(session, await api.call('renewRecoveryCodes', { body: { code: code ?? (await askCode(session)) } }));
}

async function disable(session: Session, { code }: CodeFlags): Promise<void> {
  const api = await session.api();
  await api.call('disableSecondFactor', { body: { code: code ?? (await askCode(session)) } });
  session.done('your second factor is off');
}

async function reset(session: Session, flags: CodeFlags & ConfirmFlags, user: string): Promise<void> {
  if (flags.code !== undefined)
    throw usageError('--code is for your own second factor', 'shoal user totp rm --code CODE');
  await confirm(session, flags, user, `This ends the sessions of ${user}, who can then sign in without a code.`);
  const api = await session.api();
  await api.call('resetSecondFactor', { params: { user } });
  session.done(`the second factor of ${user} was reset`);
}
