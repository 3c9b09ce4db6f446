import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import { isDnsName } from '../../../../protocol/route-syntax.ts';
import type { DnsZone } from '../../../../protocol/schemas/traffic/dns-zone.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { repeatable } from '../../flags/option.ts';
import type { Session } from '../../session.ts';
import { recordColumns } from '../../view/dns-records.ts';
import { printableLine } from '../../view/format.ts';
import { fieldLines, tableLines } from '../../view/table.ts';
import { type ConnectFlags, connectCommand, connectRequest } from './dns-connect.ts';

const SERVE_HELP = `
The name servers change only when you run this command again. Without --name-server, it replaces only removed hosts.

Examples:
  shoal dns serve apps.example.com
  shoal dns serve apps.example.com --name-server h1=dns1.example.com --name-server h4=dns2.example.com`;

export const dnsCommands: CommandModule = { add: addDns };

function addDns(program: Command, handle: Handle): void {
  const dns = program
    .command('dns')
    .description("Manage public DNS zones, so that your routes' names lead only to healthy hosts");
  handle(
    dns
      .command('serve')
      .description('Make hosts the name servers of a DNS zone, and show the records to create at your registrar')
      .argument('<zone>')
      .addOption(
        repeatable('--name-server <host[=name]>', 'Use this host, at least two (default: up to three, as nsN.ZONE)'),
      )
      .option('--keep-domain', 'Do not make the DNS zone the ingress domain, even if there is none')
      .addHelpText('after', SERVE_HELP),
    serveZone,
  );
  handle(connectCommand(dns), connectZone);
  handle(dns.command('ls').description('List the DNS zones, with the result of their last check'), listZones);
  handle(
    dns.command('check').alias('show').description("Show a DNS zone's records, and check them now").argument('<zone>'),
    checkZone,
  );
  const remove = dns.command('rm').description('Remove a DNS zone').argument('<zone>');
  remove.option('--delete-records', 'Also delete the records that Shoal has created at the provider');
  handle(withConfirmFlags(remove), removeZone);
}

function zoneIn(args: readonly string[]): string {
  const [text] = positionals(args);
  const zone = text.toLowerCase().replace(/\.$/, '');
  if (isDnsName(zone)) return zone;
  throw usageError(`'${text}' is not a domain name; use one such as apps.example.com, without a wildcard`);
}

function printZone(session: Session, zone: DnsZone): void {
  const { name, provider, nameServers, addresses, records } = zone;
  const fields = [
    ['DNS zone', name],
    ['served by', zone.rfc2136 ? `${zone.rfc2136.server} (rfc2136, key ${zone.rfc2136.keyName})` : provider],
    ...nameServers.map((each) => ['name server', `${each.name} on ${each.hostName} (${each.state})`] as const),
    ['addresses', addresses.join(', ')],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  if (records.length === 0) return;
  session.lines([
    '',
    'These records must exist in the parent zone, at your registrar or DNS provider:',
    ...tableLines(recordColumns, records, session.paint),
    '',
    `For a name outside the DNS zone, create a CNAME record with the target ${name}.`,
    'A bare domain such as example.com cannot have a CNAME. Let Shoal update its records with: shoal dns connect ZONE',
    '',
  ]);
}

function printResult(session: Session, { name, state, problems }: DnsZone): void {
  for (const { isWarning, detail } of problems)
    session.print(
      `${isWarning ? session.paint('busy', 'warn') : session.paint('bad', 'FAIL')} ${printableLine(detail)}`,
    );
  if (state === 'ok') session.print(`${session.paint('good', 'ok  ')} the records of ${name} are correct`);
}

async function check(session: Session, zone: string): Promise<DnsZone> {
  session.info(`checking ${zone}...`);
  return (await session.api()).call('checkDnsZone', { params: { zone } });
}

async function serveZone(
  session: Session,
  { nameServer, keepDomain }: { readonly nameServer?: readonly string[]; readonly keepDomain?: boolean },
  args: readonly string[],
): Promise<void> {
  const zone = zoneIn(args);
  const nameServers = nameServer?.map((text) => {
    const [host = '', ...name] = text.split('=');
    return { host, ...(name.length > 0 && { name: name.join('=') }) };
  });
  const api = await session.api();
  const served = await api.call('serveDnsZone', { params: { zone }, body: { nameServers, keepDomain } });
  if (session.options.json === true) return session.json(await check(session, zone));
  printZone(session, served);
  const [checked, { domain }] = await Promise.all([check(session, zone), api.call('getIngress')]);
  printResult(session, checked);
  if (domain !== undefined && `.${domain}`.endsWith(`.${zone}`))
    session.info(`routes without a name are served as APP-STACK.${domain}`);
  else if (domain !== undefined)
    session.info(
      `the ingress domain ${domain} is outside the DNS zone; create the record: *.${domain}. CNAME ${zone}.`,
    );
  if (checked.state === 'failing') session.suggest(`when the records exist: shoal dns check ${zone}`);
}

async function connectZone(session: Session, flags: ConnectFlags, args: readonly string[]): Promise<void> {
  const [zone, body] = [zoneIn(args), await connectRequest(session, flags)];
  session.info(`checking the credentials for ${zone}...`);
  const connected = await (await session.api()).call('connectDnsZone', { params: { zone }, body, isTransfer: true });
  if (session.options.json === true) return session.json(connected);
  printZone(session, connected);
  printResult(session, connected);
  if (connected.state !== 'ok') session.suggest(`shoal dns check ${zone}`);
}

async function checkZone(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const zone = await check(session, zoneIn(args));
  if (session.options.json === true) session.json(zone);
  else {
    printZone(session, zone);
    printResult(session, zone);
  }
  if (zone.state === 'failing') throw new CliError(exitCodes.failed, `the check of ${zone.name} failed`);
}

async function listZones(session: Session): Promise<void> {
  const zones = await (await session.api()).list('listDnsZones');
  session.table<DnsZone>(
    [
      { title: 'DNS ZONE', cell: ({ name }) => name },
      {
        title: 'SERVED BY',
        cell: (zone) => zone.nameServers.map(({ hostName }) => hostName).join(', ') || zone.provider,
      },
      { title: 'STATE', cell: ({ state }) => state, isState: true },
      { title: 'ADDRESSES', cell: ({ addresses }) => addresses.length },
    ],
    zones,
    ({ name }) => name,
    'no DNS zones; add one with: shoal dns serve ZONE, or shoal dns connect ZONE',
  );
  const troubled = zones.find(({ state }) => state === 'failing' || state === 'warning');
  if (troubled) session.suggest(`shoal dns check ${troubled.name}`);
}

async function removeZone(
  session: Session,
  flags: ConfirmFlags & { readonly deleteRecords?: boolean },
  args: readonly string[],
): Promise<void> {
  const zone = zoneIn(args);
  const api = await session.api();
  const found = (await api.list('listDnsZones')).find(({ name }) => name === zone);
  const { deleteRecords } = flags;
  if (deleteRecords && found?.provider === 'mesh')
    throw usageError('--delete-records is only for a DNS zone at a provider');
  const atProvider = deleteRecords
    ? `The records that Shoal has created in ${zone} are deleted, so their names stop resolving.`
    : `The records of ${zone} stay at the provider, and no longer follow the hosts. --delete-records deletes them.`;
  const consequence =
    found?.provider === 'mesh'
      ? `The names in ${zone} stop resolving, unless you have replaced its NS records.`
      : atProvider;
  if (found) await confirm(session, flags, zone, consequence);
  await api.call('deleteDnsZone', {
    params: { zone },
    query: { deleteRecords },
    isTransfer: true,
  });
  session.done(
    `DNS zone ${zone} removed${found?.provider === 'mesh' ? '; delete its records in the parent zone' : deleteRecords ? ', with its records' : '; its records stay at the provider'}`,
  );
}
