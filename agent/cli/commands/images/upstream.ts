import type { Command } from 'commander';
import type { ApiBody } from '../../../../protocol/api-client.ts';
import { usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { readPassword } from '../../read-password.ts';
import type { Session } from '../../session.ts';
import { formatAge } from '../../view/format.ts';

interface TeamFlag {
  readonly team?: string;
}

interface UpstreamFlags extends TeamFlag {
  readonly shared?: boolean;
  /** `--no-url` sets this to false. */
  readonly url?: string | false;
  readonly username?: string;
  readonly passwordFile?: string;
  /** `--no-login` sets this to false. */
  readonly login: boolean;
}

const TEAM_HELP = 'Team that owns the login (default: the mesh admins)';

export const upstreamCommands: CommandModule = {
  parent: 'image',
  add: addUpstream,
  listings: [{ command: 'image upstream ls', collections: ['upstreams'] }],
};

function addUpstream(parent: Command, handle: Handle): void {
  const upstream = parent
    .command('upstream')
    .description('Manage the addresses and credentials of upstream registries');
  handle(upstream.command('ls').description('List configured upstream registries'), listUpstreams);
  const set = upstream.command('set').description('Configure an upstream registry; omitted settings are unchanged');
  handle(
    set
      .argument('<host>', 'Registry host as it appears in image names, such as docker.io or registry.example:5000')
      .option('--team <team>', TEAM_HELP)
      .option('--shared', "Let all teams pull with the mesh admins' login")
      .option('--no-shared', 'Stop sharing the login')
      .option('--url <url>', 'Registry URL, such as http://10.0.0.5:5000 (default: https://HOST)')
      .option('--no-url', 'Reset the URL to https://HOST')
      .option('--username <user>', 'User name to log in with')
      .option('--password-file <file>', "File that contains the password or access token ('-' for stdin)")
      .option('--no-login', 'Remove the credentials'),
    setUpstream,
  );
  handle(
    withConfirmFlags(
      upstream
        .command('rm')
        .description("Remove an upstream registry's URL and credentials")
        .argument('<host>')
        .option('--team <team>', TEAM_HELP),
    ),
    removeUpstream,
  );
}

async function listUpstreams(session: Session): Promise<void> {
  const api = await session.api();
  const nowMs = Date.now();
  session.table(
    [
      { title: 'REGISTRY', cell: (upstream) => upstream.host },
      { title: 'URL', cell: (upstream) => upstream.url ?? `https://${upstream.host}` },
      { title: 'LOGIN', cell: (upstream) => (upstream.hasLogin ? (upstream.username ?? 'yes') : 'none') },
      { title: 'TEAM', cell: ({ team, isShared }) => team ?? (isShared ? '(shared)' : '-') },
      { title: 'UPDATED', cell: (upstream) => formatAge(upstream.updatedAt, nowMs), isNumber: true },
      { title: 'BY', cell: (upstream) => upstream.updatedBy },
    ],
    await api.list('listUpstreams'),
    (upstream) => upstream.host,
    'no upstream registries are configured; all registries are accessed anonymously over HTTPS',
  );
}

async function setUpstream(session: Session, flags: UpstreamFlags, args: readonly string[]): Promise<void> {
  const [host] = positionals(args);
  const { team, shared } = flags;
  const change = {
    ...(shared !== undefined && { isShared: shared }),
    ...urlOf(flags),
    ...(await loginOf(session, flags)),
  };
  if (Object.keys(change).length === 0)
    throw usageError('specify --url, --no-url, --shared, --no-shared, --no-login, or --username with --password-file');
  const api = await session.api();
  const { status, body } = await api.send('putUpstream', { params: { host }, query: { team }, body: change });
  session.done(`registry ${host} ${status === 201 ? 'added' : 'updated'}`, body);
}

function urlOf({ url }: UpstreamFlags): { readonly url?: string | null } {
  if (url === undefined) return {};
  return { url: url === false ? null : url.replace(/\/$/, '') };
}

async function loginOf(
  session: Session,
  { username, passwordFile, login }: UpstreamFlags,
): Promise<ApiBody<'putUpstream'>> {
  const isNamed = username !== undefined || passwordFile !== undefined;
  if (!login) {
    if (isNamed) throw usageError('--no-login cannot be used with --username or --password-file');
    return { username: null, password: null };
  }
  if (!isNamed) return {};
  if (username === undefined || passwordFile === undefined)
    throw usageError('--username and --password-file must be used together');
  return { username, password: await readPassword(session, passwordFile) };
}

async function removeUpstream(
  session: Session,
  flags: ConfirmFlags & TeamFlag,
  args: readonly string[],
): Promise<void> {
  const [host] = positionals(args);
  await confirm(session, flags, host, `This removes the URL and credentials of ${host}.`);
  const api = await session.api();
  await api.call('deleteUpstream', { params: { host }, query: { team: flags.team } });
  session.done(`registry ${host} removed`);
}
