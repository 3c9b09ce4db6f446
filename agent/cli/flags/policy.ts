import type { Command } from 'commander';
import { formatMessage } from '../../../protocol/messages/message.ts';
import type { BasicAuthUser, RoutePolicy } from '../../../protocol/schemas/traffic/route-policy.ts';
import { readUser } from '../../../protocol/traffic/policy-settings.ts';
import { ask, canAsk } from '../ask.ts';
import { usageError } from '../cli-error.ts';
import { readInput } from '../io.ts';
import { readText } from '../local-file.ts';
import { applyPolicyFlags, type ListFlag, type RuleFlags, ruleFlagNames } from '../parse/policy.ts';
import type { Session } from '../session.ts';
import { repeatable } from './option.ts';
import { repetitionCheck } from './repeated-flags.ts';

export interface PolicyFlags extends RuleFlags {
  readonly passwordStdin?: boolean;
  readonly htpasswd?: string;
  readonly maintenanceFile?: string;
}

const FILE_MAX_BYTES = 16 * 1024;

/** Adds a flag that appends to a list, and its `--no-` form. Given both in this order, the list is replaced. */
function addListFlag(command: Command, name: string, value: string, adds: string, clears: string): void {
  const flag = repeatable(`--${name} <${value}>`, adds);
  command
    .addOption(flag.argParser((text, previous: ListFlag = []) => [...(previous || [false]), text]))
    .option(`--no-${name}`, clears);
}

/** Adds the flags that change the rules of one policy. */
export function withPolicyFlags(command: Command): Command {
  addListFlag(command, 'allow', 'cidr', 'Add to the only addresses that are admitted', 'Remove the allow list');
  addListFlag(command, 'deny', 'cidr', 'Add to the addresses that are refused', 'Remove the deny list');
  addListFlag(command, 'basic-auth', 'user', 'Add a user or change their password, at a prompt', 'Remove all users');
  command
    .option('--password-stdin', 'Read the passwords from stdin, one line for each --basic-auth')
    .option('--htpasswd <file>', "Add the users of an htpasswd file, or of stdin for '-'")
    .option('--forward-auth <app:port/path>', 'Let this app of the same team admit each request; APP or STACK/APP')
    .option('--no-forward-auth', 'Remove forward authentication');
  addListFlag(
    command,
    'forward-auth-header',
    'name',
    "Pass on this header of that app's response",
    'Pass on no header',
  );
  command
    .option('--team-only', "Admit only members of the app's team, after they sign in")
    .option('--no-team-only', 'Remove team sign-in')
    .option('--rate-limit <requests/period>', 'Limit each client address on each host, such as 100/1m')
    .option('--no-rate-limit', 'Remove the rate limit')
    .option('--rate-burst <number>', 'Requests that may come at once (default: those of one period)');
  for (const side of ['request', 'response'])
    addListFlag(
      command,
      `${side}-header`,
      'name:value',
      `Set a header of each ${side}; an empty value removes it`,
      `Leave ${side} headers unchanged`,
    );
  command
    .option('--redirect-to <target>', 'Redirect to a URL, host name or path, and keep the rest of the URL')
    .option('--no-redirect-to', 'Remove the redirect')
    .option('--redirect-status <status>', '301, 302, 307 or 308 (default: 308)')
    .option('--compress', 'Compress text responses with gzip')
    .option('--no-compress', 'Pass responses on uncompressed')
    .option('--maintenance', 'Respond with a maintenance page and the status 503')
    .option('--no-maintenance', 'End the maintenance')
    .option('--maintenance-file <file>', 'Use this file as the maintenance page (default: a short notice)')
    .option('--maintenance-type <type>', 'Content type of the maintenance page (default: text/html)');
  addListFlag(
    command,
    'maintenance-allow',
    'cidr',
    'Let this address reach the app during maintenance',
    'Show the page to everyone',
  );
  return command.addOption(repeatable('--remove <entry>', 'Remove one address, user or header name from the policy'));
}

export const hasPolicyFlags = (flags: PolicyFlags): boolean =>
  [...ruleFlagNames, 'passwordStdin' as const, 'htpasswd' as const, 'maintenanceFile' as const].some(
    (name) => flags[name] !== undefined,
  );

async function askPassword(session: Session, name: string): Promise<string> {
  if (!canAsk(session)) throw usageError('--basic-auth needs a terminal, or --password-stdin');
  const password = await ask(session, `Password for ${name}: `, { isHidden: true });
  if (password !== (await ask(session, 'Repeat the password: ', { isHidden: true })))
    throw usageError('the two passwords differ', 'run the command again');
  return password;
}

async function readPasswords(session: Session, { basicAuth, passwordStdin }: PolicyFlags): Promise<BasicAuthUser[]> {
  const names = (basicAuth || []).filter((name) => name !== false);
  if (names.some((name) => name.includes(':')))
    throw usageError('--basic-auth takes only a name', 'give the password at the prompt, or use --password-stdin');
  const input = passwordStdin ? await readInput(session.io.in, FILE_MAX_BYTES) : undefined;
  const lines = input?.replace(/\r?\n$/, '').split(/\r?\n/);
  if (lines !== undefined && lines.length !== names.length)
    throw usageError(`--password-stdin needs one line for each --basic-auth: ${names.length}, not ${lines.length}`);
  const users: BasicAuthUser[] = [];
  const checkRepetition = repetitionCheck();
  for (const [index, name] of names.entries()) {
    const password = lines?.[index] ?? (await askPassword(session, name));
    if (password === '') throw usageError(`the password of ${name} is empty`);
    checkRepetition(`--basic-auth ${name}`, password);
    users.push({ name, password });
  }
  return users;
}

async function readHtpasswd(session: Session, file: string): Promise<BasicAuthUser[]> {
  const lines = (await readText(session.io.in, file, FILE_MAX_BYTES)).split('\n').map((line) => line.trim());
  const users = lines.flatMap((line, index) => {
    if (line === '' || line.startsWith('#')) return [];
    const user = readUser(line.includes(':') ? line : '');
    if ('code' in user) throw usageError(`--htpasswd: ${file}:${index + 1}: ${formatMessage(user)}`);
    return user;
  });
  if (users.length === 0) throw usageError(`--htpasswd: ${file} has no users`, `htpasswd -B ${file} USER`);
  return users;
}

/** Reads the passwords and files that the flags ask for, and returns a route's policies with the one for `path` changed. */
export async function changePolicies(
  session: Session,
  policies: readonly RoutePolicy[],
  path: string | undefined,
  flags: PolicyFlags,
): Promise<RoutePolicy[]> {
  const { htpasswd, maintenanceFile } = flags;
  const users = [
    ...(htpasswd === undefined ? [] : await readHtpasswd(session, htpasswd)),
    ...(await readPasswords(session, flags)),
  ];
  const page =
    maintenanceFile === undefined ? undefined : await readText(session.io.in, maintenanceFile, FILE_MAX_BYTES);
  return applyPolicyFlags(policies, flags, { path, users, page });
}
