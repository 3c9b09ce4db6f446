import { createInterface } from 'node:readline/promises';
import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { isSecretName } from '../../../../protocol/foundation/names.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Secret, SecretChange, SecretUpdate } from '../../../../protocol/schemas/workloads/secret.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { type DetachFlag, withDetachFlag } from '../../flags/detach.ts';
import { option } from '../../flags/option.ts';
import { followRestarts } from '../../follow-restarts.ts';
import { readInputBytes } from '../../io.ts';
import { readLocal } from '../../local-file.ts';
import { parseName, wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatAge } from '../../view/format.ts';
import { fieldLines, tableLines } from '../../view/table.ts';

interface SetFlags extends DetachFlag {
  readonly file?: string;
  readonly fromVersion?: number;
  readonly restart?: boolean;
}

export const secretCommands: CommandModule = {
  add: addSecret,
  listings: [{ command: 'secret ls', collections: ['secrets'], completes: ['stack/secret'] }],
};

function addSecret(program: Command, handle: Handle): void {
  const secret = program.command('secret').description("Manage a stack's passwords and keys");
  handle(secret.command('ls').description('List secrets, without their values').argument('[stack]'), listSecrets);
  const set = secret
    .command('set')
    .description('Create a secret or give it a new value, which is read from standard input or a file')
    .argument('<stack/secret>')
    .option('-f, --file <file>', "Read the value from a file (default: '-', standard input)")
    .addOption(
      option(
        '--from-version <number>',
        'Go back to the value of an earlier version',
        wholeNumber('version', 1, 1e9),
      ).conflicts('file'),
    )
    .option('--restart', 'Restart the apps that use the secret, in batches');
  handle(withDetachFlag(set), setSecret);
  const show = secret.command('show').description("Show a secret's versions and the apps that use it");
  handle(show.argument('<stack/secret>'), showSecret);
  const remove = secret.command('rm').description('Remove a secret that no app uses').argument('<stack/secret>');
  handle(withConfirmFlags(remove), removeSecret);
}

const nameOf = ({ stack, name }: Secret): string => `${stack}/${name}`;

/** The error does not repeat the text, because it may be `NAME=VALUE`. */
function parseSecretName(text: string): { readonly stack: string; readonly secret: string } {
  const [stack = '', secret = '', ...rest] = text.split('/');
  if (!isSecretName(secret) || rest.length > 0)
    throw usageError("invalid secret: expected STACK/NAME, with a name of letters, digits, '_', '.' and '-'");
  return { stack: parseName(stack, 'stack'), secret };
}

async function listSecrets(session: Session, _flags: object, [text]: readonly string[]): Promise<void> {
  const stack = text === undefined ? undefined : parseName(text, 'stack');
  const api = await session.api();
  session.table(
    [
      { title: 'SECRET', cell: nameOf },
      { title: 'VERSION', cell: ({ version }) => version, isNumber: true },
      { title: 'USED BY', cell: ({ apps }) => apps.join(',') },
      { title: 'UPDATED', cell: ({ updatedAt }) => formatAge(updatedAt, Date.now()) },
    ],
    await api.list('listSecrets', { query: { stack } }),
    nameOf,
    'no secrets yet; to add one: shoal secret set STACK/NAME',
  );
}

async function showSecret(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const params = parseSecretName(positionals(args)[0]);
  const secrets = await (await session.api()).list('listSecrets', { query: { stack: params.stack } });
  const secret = secrets.find(({ name }) => name === params.secret);
  if (secret === undefined)
    throw new CliError(exitCodes.notFound, `secret ${args[0]} not found`, { next: `shoal secret ls ${params.stack}` });
  if (session.options.json === true) return session.json(secret);
  const fields = [
    ['secret', nameOf(secret)],
    ['used by', secret.apps.join(' ') || 'no app'],
    ['created', secret.createdAt],
  ] as const;
  const versions = tableLines(
    [
      { title: 'VERSION', cell: ({ number }) => number, isNumber: true },
      { title: 'SET', cell: ({ createdAt }) => createdAt },
      { title: 'BY', cell: ({ createdBy }) => createdBy },
    ],
    secret.versions,
    session.paint,
  );
  session.lines([...fieldLines(fields, session.paint), '', ...versions]);
}

async function setSecret(session: Session, flags: SetFlags, args: readonly string[]): Promise<void> {
  const params = parseSecretName(positionals(args)[0]);
  const body = { ...(await readValue(session, flags)), restart: flags.restart };
  const secret = await (await session.api()).call('setSecret', { params, body });
  session.info(`secret ${nameOf(secret)} is at version ${secret.version}`);
  if (flags.restart === true) return reportRestarts(session, flags, secret);
  if (session.options.json === true) return session.json(secret);
  if (secret.apps.length === 0) return session.suggest(`shoal deploy ${secret.stack}/APP --secret ${secret.name} ...`);
  session.info('running containers keep the old value until they restart');
  for (const app of secret.apps) session.suggest(`shoal restart ${secret.stack}/${app}`);
}

async function readValue(session: Session, { file = '-', fromVersion }: SetFlags): Promise<SecretChange> {
  if (fromVersion !== undefined) return { fromVersion };
  if (file !== '-') return { valueBase64: readLocal(file, limits.secretBytes).toString('base64') };
  if (session.io.in.isTTY === true) return { value: await askWithoutEcho(session) };
  const bytes = await readInputBytes(session.io.in, limits.secretBytes);
  if (bytes.length > 0 && bytes.indexOf('\n') === bytes.length - 1)
    session.info('note: the value ends with a newline, which is kept; use printf %s instead of echo to leave it out');
  return { valueBase64: bytes.toString('base64') };
}

async function askWithoutEcho({ io, signal }: Session): Promise<string> {
  // A terminal interface without an output turns the terminal's echo off, and prints nothing itself.
  const lines = createInterface({ input: io.in, terminal: true });
  io.err.write('Value (not shown): ');
  const closed = new Promise<undefined>((resolve) => lines.once('close', resolve));
  try {
    const value = await Promise.race([lines.question('', { signal }).catch(() => undefined), closed]);
    if (value === undefined) throw new CliError(exitCodes.interrupted, 'cancelled; nothing was changed');
    return value;
  } finally {
    lines.close();
    io.err.write('\n');
  }
}

/** Waits for each restart, and fails at the end if any of them did. With --json, it prints one document when all have ended. */
async function reportRestarts(session: Session, flags: DetachFlag, secret: SecretUpdate): Promise<void> {
  const { restarts = [], stack } = secret;
  if (restarts.length === 0) session.info('no running app uses it, so nothing was restarted');
  const failures = await followRestarts(session, flags, stack, restarts);
  if (session.options.json === true) session.json(secret);
  if (failures.length === 0) return;
  throw new CliError(exitCodes.failed, 'the secret was set, but not every app was restarted', {
    lines: failures,
    next: `shoal restart ${stack}/APP, or go back with: shoal secret set ${nameOf(secret)} --from-version NUMBER --restart`,
  });
}

async function removeSecret(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  const params = parseSecretName(text);
  await confirm(session, flags, text, `This removes the secret ${text} with all its versions.`);
  await (await session.api()).call('deleteSecret', { params });
  session.done(`secret ${text} removed`);
}
