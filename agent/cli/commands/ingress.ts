import type { Command } from 'commander';
import type { Ingress, IngressHost } from '../../../protocol/schemas/route.ts';
import { forFlag, usageError } from '../cli-error.ts';
import type { CommandModule, Handle } from '../command-module.ts';
import { repeatable } from '../flags/option.ts';
import { parseConstraint } from '../parse/container.ts';
import type { Session } from '../session.ts';
import { selectorText } from '../view/format.ts';
import { type Column, fieldLines, tableLines } from '../view/table.ts';

interface IngressFlags {
  /** `--no-domain` sets this to false. */
  readonly domain?: string | false;
  readonly selector?: readonly string[];
  readonly allHosts?: boolean;
}

export const ingressCommands: CommandModule = { add: addIngress };

function addIngress(program: Command, handle: Handle): void {
  const ingress = program.command('ingress').description('Configure the hosts and the domain that serve HTTP routes');
  handle(ingress.command('show').description('Show the ingress settings and the state of each host'), showIngress);
  handle(
    ingress
      .command('set')
      .description('Change the ingress settings; omitted settings are unchanged')
      .option('--domain <domain>', 'Serve routes without a name as APP-GROUP.DOMAIN')
      .option('--no-domain', 'Remove the domain; routes without a name get a port instead')
      .addOption(
        repeatable('-s, --selector <rule>', 'Serve HTTP routes only on hosts with this label, such as role==edge'),
      )
      .option('--all-hosts', 'Remove the selector, so that all hosts serve HTTP routes'),
    setIngress,
  );
}

const hostColumns: readonly Column<IngressHost>[] = [
  { title: 'HOST', cell: ({ hostName }) => hostName },
  { title: 'ADDRESS', cell: ({ address }) => address },
  { title: 'SELECTED', cell: ({ selected }) => (selected ? 'yes' : 'no') },
  { title: 'STATE', cell: ({ state }) => state, isState: true },
  {
    title: 'REASON',
    cell: ({ detail, selected, state }) => (state === 'serving' && !selected ? 'internal routes only' : detail),
  },
];

function warnIfUnserved(session: Session, { hosts }: Ingress): void {
  if (!hosts.some(({ selected }) => selected))
    session.info('warning: no host matches the selector, so no HTTP route is served');
}

async function showIngress(session: Session): Promise<void> {
  const ingress = await (await session.api()).call('getIngress');
  if (session.options.json === true) return session.json(ingress);
  const fields = [
    ['domain', ingress.domain ?? 'none'],
    ['hosts', selectorText(ingress)],
  ] as const;
  session.lines([...fieldLines(fields, session.paint), '', ...tableLines(hostColumns, ingress.hosts, session.paint)]);
  warnIfUnserved(session, ingress);
}

async function setIngress(session: Session, { domain, selector, allHosts }: IngressFlags): Promise<void> {
  if ((domain ?? selector ?? allHosts) === undefined)
    throw usageError('specify at least one setting, such as --domain', 'shoal ingress set --help');
  if (selector !== undefined && allHosts === true)
    throw usageError('--selector and --all-hosts cannot be used together');
  const body = {
    domain: domain === false ? null : domain,
    selector: allHosts === true ? [] : selector?.map(forFlag('--selector', parseConstraint)),
  };
  const ingress = await (await session.api()).call('setIngress', { body });
  session.done('ingress updated', ingress);
  warnIfUnserved(session, ingress);
  if (typeof domain === 'string') session.suggest(`point *.${ingress.domain} at the ingress hosts: shoal ingress show`);
}
