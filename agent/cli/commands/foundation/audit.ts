import { type Command, Option } from 'commander';
import type { ApiQuery } from '../../../../protocol/api-client.ts';
import { exitCodes } from '../../../../protocol/errors.ts';
import { CliError } from '../../cli-error.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { option } from '../../flags/option.ts';
import { parseTime, wholeNumber } from '../../parse/values.ts';
import type { Session } from '../../session.ts';

type Flags = ApiQuery<'exportAudit'> & { readonly grep?: string; readonly limit?: number };

export const auditCommands: CommandModule = { add: addAudit };

function addAudit(program: Command, handle: Handle): void {
  const audit = program
    .command('audit')
    .description('Search, export and verify the audit log')
    .addHelpText('after', '\nTo change how long entries are kept: shoal setting set audit --retention-days DAYS');
  handle(
    withFilters(audit.command('ls').description('List audit entries, newest first')).addOption(
      option('-n, --limit <number>', 'Number of entries to show', wholeNumber('number of entries', 1, 500)).default(50),
    ),
    listEntries,
  );
  handle(
    withFilters(audit.command('export').description('Print all matching entries, newest first')).addOption(
      new Option('--format <format>', 'Output format').choices(['jsonl', 'csv']).default('jsonl'),
    ),
    exportEntries,
  );
  handle(
    audit
      .command('verify')
      .description('Check that no entry was changed or removed')
      .option('--host <host>', "Check only this host's entries; use the ID for a removed host"),
    verify,
  );
}

const withFilters = (command: Command): Command =>
  command
    .option('--actor <name>', 'Filter by user or token')
    .option('--action <action>', 'Filter by action, such as deploy')
    .option('--team <name>', 'Filter by team')
    .option('--host <host>', 'Filter by the host that served the request')
    .option('--source <address>', "Filter by the client's IP address")
    .addOption(new Option('--result <result>', 'Filter by result').choices(['succeeded', 'denied', 'failed']))
    .addOption(
      option('--since <time>', 'Show entries from a date, a timestamp, or a duration ago such as 1h', parseTime),
    )
    .addOption(option('--until <time>', 'Show entries before a date, a timestamp, or a duration ago', parseTime))
    .option('--grep <text>', 'Show entries that contain this text');

function filterOf({ actor, action, team, host, source, result, since, until, grep }: Flags) {
  return { actor, action, team, host, source, result, since, until, text: grep };
}

function reportMissing(session: Session, missing: readonly { hostName: string; code: string }[]): void {
  for (const { hostName, code } of missing)
    session.info(`${hostName}: no response (${code}); using the copies of its entries on other hosts`);
}

async function listEntries(session: Session, flags: Flags): Promise<void> {
  const api = await session.api();
  const { items, missing } = await api.call('listAudit', { query: { ...filterOf(flags), limit: flags.limit } });
  session.table(
    [
      { title: 'TIME', cell: ({ at }) => `${at.slice(0, 19)}Z` },
      { title: 'ACTOR', cell: ({ actor }) => actor },
      { title: 'SOURCE', cell: ({ source }) => source },
      { title: 'HOST', cell: ({ hostName }) => hostName },
      { title: 'RESULT', cell: ({ result, count }) => (count === undefined ? result : `${result} x${count}`) },
      { title: 'ACTION', cell: ({ action }) => action },
      {
        title: 'TARGET',
        cell: ({ target, details = [], code }) => [target, ...details, code && `(${code})`].join(' ').trim(),
      },
    ],
    items,
    ({ hash }) => hash,
    'no audit entries',
  );
  reportMissing(session, missing);
}

async function exportEntries(session: Session, flags: Flags): Promise<void> {
  const api = await session.api();
  reportMissing(session, (await api.call('listAudit', { query: { limit: 1 } })).missing);
  for await (const line of api.lines('exportAudit', '*/*', { query: { ...filterOf(flags), format: flags.format } })) {
    session.print(line);
    await session.io.out.whenWritable?.();
  }
}

async function verify(session: Session, { host }: Flags): Promise<void> {
  const report = await (await session.api()).call('verifyAudit', { query: { host } });
  if (session.options.json === true) session.json(report);
  else {
    session.table(
      [
        { title: 'HOST', cell: ({ hostName }) => hostName },
        { title: 'ENTRIES', cell: ({ entries }) => entries, isNumber: true },
        { title: 'COPIES', cell: ({ copies }) => copies, isNumber: true },
        { title: 'STATE', cell: ({ problems }) => (problems.length === 0 ? 'intact' : 'damaged') },
      ],
      report.hosts,
      ({ hostName }) => hostName,
      'no audit entries',
    );
  }
  reportMissing(session, report.missing);
  if (report.isIntact) return;
  const details = report.hosts.flatMap(({ problems }) => problems.map(({ detail }) => detail));
  throw new CliError(exitCodes.failed, ['the audit log was changed or damaged', ...details].join('\n'), {
    next: 'shoal audit export > audit.jsonl',
  });
}
