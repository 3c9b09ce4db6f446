import { type Command, Option } from 'commander';
import type { SmtpRequest } from '../../../../protocol/schemas/health/notification-settings.ts';
import { formatDuration } from '../../../../protocol/units.ts';
import { ask, canAsk } from '../../ask.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { option } from '../../flags/option.ts';
import { readLocal, readText } from '../../local-file.ts';
import { parseDuration, wholeNumber } from '../../parse/values.ts';
import { readPassword } from '../../read-password.ts';
import type { Session } from '../../session.ts';

const URL_MAX_BYTES = 4_096;
const CA_MAX_BYTES = 16_384;

interface SmtpFlags extends Pick<SmtpRequest, 'port' | 'security' | 'from' | 'username'> {
  readonly passwordFile?: string;
  readonly caFile?: string;
  readonly allowClearTextLogin?: boolean;
}

/** Reads a URL from a file. It is never an argument, because it contains a token. */
export const readUrl = async (session: Session, file: string): Promise<string> =>
  (await readText(session.io.in, file, URL_MAX_BYTES)).trim();

export function addSmtp(notify: Command, handle: Handle): void {
  const smtp = notify.command('smtp').description('Manage the SMTP server that sends notifications and invitations');
  handle(smtp.command('show').description('Show the SMTP server'), showSmtp);
  handle(
    smtp
      .command('set')
      .description('Set the SMTP server; this replaces all earlier settings')
      .argument('<host>')
      .requiredOption('--from <address>', 'Sender address')
      .addOption(
        option('--port <port>', 'Port (default: 587, 465 or 25, by --security)', wholeNumber('port', 1, 65_535)),
      )
      .addOption(
        new Option('--security <mode>', 'Encryption (default: starttls, or tls on port 465)').choices([
          'starttls',
          'tls',
          'none',
        ]),
      )
      .option('--username <user>', 'User name to log in with (default: no login)')
      .option('--password-file <file>', "File that contains the password ('-' for stdin; default: ask)")
      .option('--ca-file <file>', 'Certificate of a private CA, in PEM format')
      .option('--allow-clear-text-login', 'Send the password even with --security none'),
    setSmtp,
  );
  handle(smtp.command('test').description('Send a test e-mail').argument('<address>'), testSmtp);
  handle(withConfirmFlags(smtp.command('rm').description('Remove the SMTP server')), removeSmtp);
}

export function addHeartbeat(notify: Command, handle: Handle): void {
  const heartbeat = notify.command('heartbeat').description('Let an outside monitor notice the loss of the whole mesh');
  handle(heartbeat.command('show').description('Show the heartbeat'), showHeartbeat);
  handle(
    heartbeat
      .command('set')
      .description("Request a monitor's URL at each interval, such as that of Healthchecks.io or Uptime Kuma")
      .requiredOption('--url-file <file>', "File that contains the URL ('-' for stdin)")
      .addOption(option('--interval <duration>', 'Time between heartbeats (default: 1m)', parseDuration)),
    setHeartbeat,
  );
  handle(heartbeat.command('test').description('Send one heartbeat now'), testHeartbeat);
  handle(withConfirmFlags(heartbeat.command('rm').description('Stop the heartbeat')), removeHeartbeat);
}

async function showSmtp(session: Session): Promise<void> {
  const { smtp } = await (await session.api()).call('getNotificationSettings');
  if (session.options.json) return session.json({ smtp });
  if (smtp === undefined) return session.info('no SMTP server; to set one: shoal notify smtp set HOST --from ADDRESS');
  const { host, port, security, from, username = 'none', caPem } = smtp;
  session.lines([
    `server    ${host}, port ${port}`,
    `security  ${security}${caPem === undefined ? '' : ', private CA'}`,
    `login     ${username}`,
    `from      ${from}`,
  ]);
}

async function setSmtp(session: Session, flags: SmtpFlags, args: readonly string[]): Promise<void> {
  const [host] = positionals(args);
  const { port, security, from, username, passwordFile, caFile, allowClearTextLogin: isClearTextLoginAllowed } = flags;
  let password = passwordFile && (await readPassword(session, passwordFile));
  if (username !== undefined && password === undefined && canAsk(session))
    password = await ask(session, `Password of ${username}: `, { isHidden: true });
  const caPem = caFile && readLocal(caFile, CA_MAX_BYTES).toString();
  const body = { host, port, security, from, username, password, caPem, isClearTextLoginAllowed };
  const saved = await (await session.api()).call('setSmtp', { body });
  session.done(`SMTP server set to ${host}, port ${saved.port} (${saved.security})`, saved);
  session.suggest('shoal notify smtp test ADDRESS');
}

async function testSmtp(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [to] = positionals(args);
  await (await session.api()).call('testSmtp', { body: { to } });
  session.done(`the SMTP server accepted a test e-mail to ${to}`);
}

async function removeSmtp(session: Session, flags: ConfirmFlags): Promise<void> {
  await confirm(session, flags, 'smtp', 'All e-mail channels fail until you set another SMTP server.');
  await (await session.api()).call('deleteSmtp');
  session.done('SMTP server removed');
}

async function showHeartbeat(session: Session): Promise<void> {
  const { heartbeat } = await (await session.api()).call('getNotificationSettings');
  if (session.options.json) return session.json({ heartbeat });
  if (heartbeat === undefined)
    return session.info('no heartbeat; to set one: shoal notify heartbeat set --url-file FILE');
  session.print(`to ${heartbeat.host}, every ${formatDuration(heartbeat.intervalMs)}`);
}

async function setHeartbeat(
  session: Session,
  flags: { readonly urlFile: string; readonly interval?: number },
): Promise<void> {
  const body = { url: await readUrl(session, flags.urlFile), intervalMs: flags.interval };
  const saved = await (await session.api()).call('setHeartbeat', { body });
  session.done(`heartbeat set to ${saved.host}, every ${formatDuration(saved.intervalMs)}`, saved);
  session.suggest('shoal notify heartbeat test');
}

async function testHeartbeat(session: Session): Promise<void> {
  await (await session.api()).call('testHeartbeat');
  session.done('the monitor accepted a heartbeat');
}

async function removeHeartbeat(session: Session, flags: ConfirmFlags): Promise<void> {
  await confirm(session, flags, 'heartbeat', 'The monitor will report the mesh as down, unless you pause it.');
  await (await session.api()).call('deleteHeartbeat');
  session.done('heartbeat removed');
}
