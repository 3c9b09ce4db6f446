import type { Command } from 'commander';
import type { ApiBody } from '../../../../protocol/api-client.ts';
import type { ForwardScope, LogForward } from '../../../../protocol/schemas/inspection/log-forward.ts';
import { usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { readText } from '../../local-file.ts';
import { parseApp, parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatBytes } from '../../view/format.ts';
import { type Column, fieldLines, tableLines } from '../../view/table.ts';

interface ForwardFlags {
  readonly to?: string;
  readonly app?: string;
  readonly stack?: string;
  readonly all?: boolean;
  readonly headerName?: string;
  readonly headerFile?: string;
  /** `--no-header` sets this to false. */
  readonly header: boolean;
  readonly caFile?: string;
  /** `--no-ca` sets this to false. */
  readonly ca: boolean;
  readonly verify?: boolean;
}

type Change = ApiBody<'putLogForward'>;
type ForwardHost = LogForward['hosts'][number];

const FILE_MAX_BYTES = 64 * 1024;

export const logForwardCommands: CommandModule = {
  parent: 'mesh',
  add: addLogForward,
  listings: [{ command: 'mesh log-forward ls', collections: ['log-forwards'] }],
};

function addLogForward(parent: Command, handle: Handle): void {
  const forward = parent.command('log-forward').description('Forward container logs to external collectors');
  handle(forward.command('ls').description('List log forwards and their state'), listForwards);
  handle(
    forward.command('show').description('Show a log forward and its state on each host').argument('<name>'),
    showForward,
  );
  const set = forward
    .command('set')
    .description('Create or update a log forward; omitted settings are unchanged')
    .argument('<name>');
  handle(
    set
      .option(
        '--to <url>',
        'Collector URL: syslog+tls://HOST:6514, syslog+tcp://HOST:514, or http(s)://... for JSON lines',
      )
      .option('--app <stack/app>', "Forward only this app's logs")
      .option('--stack <name>', "Forward only this stack's logs")
      .option('--all', 'Forward the logs of all apps')
      .option('--header-name <name>', 'Name of a secret HTTP header, such as Authorization')
      .option('--header-file <file>', "File that contains the header's value ('-' for stdin)")
      .option('--no-header', 'Remove the header')
      .option('--ca-file <file>', 'Additional CA certificate to trust (PEM)')
      .option('--no-ca', 'Remove the additional CA certificate')
      .option('--verify', "Verify the collector's TLS certificate (the default for a new forward)")
      .option('--no-verify', 'Skip TLS certificate verification (insecure)'),
    setForward,
  );
  handle(
    withConfirmFlags(
      forward.command('rm').description('Remove a log forward and discard its queued logs').argument('<name>'),
    ),
    removeForward,
  );
}

const scopeOf = ({ stack, app }: ForwardScope): string =>
  stack === undefined ? 'all' : app === undefined ? stack : `${stack}/${app}`;

const sum = (forward: LogForward, of: (host: ForwardHost) => number): number =>
  forward.hosts.reduce((total, host) => total + of(host), 0);

/** Returns the worst state among the hosts. */
function stateOf({ hosts, missing }: LogForward): string {
  const states = new Set<string>(hosts.map(({ state }) => state));
  const worst = ['dropped', 'behind', 'connected', 'idle'].find((state) => states.has(state));
  return worst ?? (missing.length > 0 ? 'unknown' : '');
}

async function listForwards(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'NAME', cell: ({ name }) => name },
      { title: 'URL', cell: ({ url }) => url },
      { title: 'SCOPE', cell: ({ scope }) => scopeOf(scope) },
      { title: 'STATE', cell: stateOf, isState: true },
      { title: 'SENT', cell: (forward) => sum(forward, ({ sentLines }) => sentLines), isNumber: true },
      { title: 'DROPPED', cell: (forward) => sum(forward, ({ droppedLines }) => droppedLines), isNumber: true },
      {
        title: 'QUEUED',
        cell: (forward) => formatBytes(sum(forward, ({ waitingBytes }) => waitingBytes)),
        isNumber: true,
      },
    ],
    await api.list('listLogForwards'),
    ({ name }) => name,
    'no log forwards; to create one: shoal mesh log-forward set NAME --to URL',
  );
}

async function showForward(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  const api = await session.api();
  const found = await api.call('getLogForward', { params: { forward: name } });
  if (session.options.json === true) return session.json(found);
  const fields = [
    ['name', found.name],
    ['url', found.url],
    ['scope', scopeOf(found.scope)],
    ['header', found.headerName],
    ['certificate', found.verify ? '' : 'not verified'],
    ['ca', found.caPem === undefined ? '' : 'custom'],
    ['updated', `${found.updatedAt} by ${found.updatedBy}`],
  ] as const;
  const columns: Column<ForwardHost>[] = [
    { title: 'HOST', cell: ({ hostName }) => hostName },
    { title: 'STATE', cell: ({ state }) => state, isState: true },
    { title: 'SENT', cell: ({ sentLines }) => sentLines, isNumber: true },
    { title: 'DROPPED', cell: ({ droppedLines }) => droppedLines, isNumber: true },
    { title: 'QUEUED', cell: ({ waitingBytes }) => formatBytes(waitingBytes), isNumber: true },
    { title: 'REASON', cell: ({ detail }) => detail },
  ];
  session.lines([...fieldLines(fields, session.paint), '', ...tableLines(columns, found.hosts, session.paint)]);
  for (const { hostName, code } of found.missing) session.info(`${hostName}: no response (${code})`);
}

async function setForward(session: Session, flags: ForwardFlags, args: readonly string[]): Promise<void> {
  const name = parseName(positionals(args)[0], 'log forward');
  const change = {
    ...(flags.to === undefined ? {} : { url: flags.to }),
    ...scopeChange(flags),
    ...(await headerChange(session, flags)),
    ...(await caChange(session, flags)),
    ...(flags.verify === undefined ? {} : { verify: flags.verify }),
  };
  if (Object.keys(change).length === 0)
    throw usageError('specify at least one setting, such as --to', 'shoal mesh log-forward set --help');
  const api = await session.api();
  const { status, body } = await api.send('putLogForward', { params: { forward: name }, body: change });
  session.done(`log forward ${name} ${status === 201 ? 'created' : 'updated'}`, body);
  session.suggest(`shoal mesh log-forward show ${name}`);
}

function scopeChange({ app, stack, all }: ForwardFlags): { readonly scope?: ForwardScope } {
  const named = [app, stack, all].filter((flag) => flag !== undefined);
  if (named.length > 1) throw usageError('use only one of --app, --stack and --all');
  if (all === true) return { scope: {} };
  if (app !== undefined) return { scope: parseApp(app) };
  return stack === undefined ? {} : { scope: { stack: parseName(stack, 'stack') } };
}

/** Reads the header's value from a file. It is never an argument, because other users can see those. */
async function headerChange(session: Session, { headerName, headerFile, header }: ForwardFlags): Promise<Change> {
  const isNamed = headerName !== undefined || headerFile !== undefined;
  if (!header) {
    if (isNamed) throw usageError('--no-header cannot be used with --header-name or --header-file');
    return { headerName: null, headerValue: null };
  }
  if (!isNamed) return {};
  if (headerName === undefined || headerFile === undefined)
    throw usageError('--header-name and --header-file must be used together');
  const value = await readText(session.io.in, headerFile, FILE_MAX_BYTES);
  return { headerName, headerValue: value.replace(/\r?\n$/, '') };
}

async function caChange(session: Session, { caFile, ca }: ForwardFlags): Promise<Change> {
  if (!ca) return { caPem: null };
  return caFile === undefined ? {} : { caPem: await readText(session.io.in, caFile, FILE_MAX_BYTES) };
}

async function removeForward(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [name] = positionals(args);
  await confirm(session, flags, name, `This removes the log forward ${name} and discards its queued logs.`);
  const api = await session.api();
  await api.call('deleteLogForward', { params: { forward: name } });
  session.done(`log forward ${name} removed`);
}
