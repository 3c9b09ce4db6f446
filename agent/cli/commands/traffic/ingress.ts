import type { Command } from 'commander';
import type { Ingress, IngressHost } from '../../../../protocol/schemas/traffic/route.ts';
import { integer, orNone, withoutUndefined } from '../../../../protocol/setting-reader.ts';
import { forFlag, usageError } from '../../cli-error.ts';
import type { CommandModule, Handle } from '../../command-module.ts';
import { option, repeatable } from '../../flags/option.ts';
import { parseConstraint } from '../../parse/container.ts';
import { warnOfBypasses } from '../../route-warnings.ts';
import type { Session } from '../../session.ts';
import { ignoreRefusal } from '../../storage-problems.ts';
import { selectorText } from '../../view/format.ts';
import { type Column, fieldLines, tableLines } from '../../view/table.ts';
import { addFloating } from './floating.ts';

interface IngressFlags {
  /** `--no-domain` sets this to false. */
  readonly domain?: string | false;
  readonly selector?: readonly string[];
  readonly allHosts?: boolean;
  readonly trustedProxy?: readonly string[];
  /** `--no-trusted-proxies` sets this to false. */
  readonly trustedProxies?: boolean;
  /** 0 closes the port. */
  readonly proxyProtocolHttpPort?: number;
  readonly proxyProtocolHttpsPort?: number;
}

const HEALTH_PATH = '/.well-known/shoal/health';

function parsePortOrNone(text: string): number {
  const port = orNone(integer(1, 65_535), 0).parse(text);
  if (port === undefined) throw usageError(`'${text}' is not a port; use a number from 1 to 65535, or none`);
  return port;
}

const proxyPortOption = (scheme: string) =>
  option(
    `--proxy-protocol-${scheme.toLowerCase()}-port <port>`,
    `Accept ${scheme} with the PROXY protocol from trusted proxies on this port, or 'none'`,
    parsePortOrNone,
  );

export const ingressCommands: CommandModule = { add: addIngress };

function addIngress(program: Command, handle: Handle): void {
  const ingress = program.command('ingress').description('Configure the hosts and the domain that serve HTTP routes');
  handle(ingress.command('show').description('Show the ingress settings and the state of each host'), showIngress);
  handle(
    ingress
      .command('set')
      .description('Change the ingress settings; omitted settings are unchanged')
      .option('--domain <domain>', 'Serve routes without a name as APP-STACK.DOMAIN')
      .option('--no-domain', 'Remove the domain; routes without a name get a port instead')
      .addOption(
        repeatable('-s, --selector <rule>', 'Serve HTTP routes only on hosts with this label, such as role==edge'),
      )
      .option('--all-hosts', 'Remove the selector, so that all hosts serve HTTP routes, except those behind NAT')
      .addOption(
        repeatable(
          '--trusted-proxy <cidr>',
          "Take the client's address and scheme from the X-Forwarded headers of this load balancer; replaces the list",
        ),
      )
      .option('--no-trusted-proxies', 'Trust no load balancer')
      .addOption(proxyPortOption('HTTP'))
      .addOption(proxyPortOption('HTTPS')),
    setIngress,
  );
  addFloating(ingress, handle);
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
  const proxyPorts = Object.entries(ingress.proxyProtocolPorts ?? {});
  const fields = [
    ['domain', ingress.domain ?? 'none'],
    ['hosts', selectorText(ingress)],
    ['trusted proxies', ingress.trustedProxies?.join(', ') ?? 'none'],
    ['PROXY protocol', proxyPorts.map(([scheme, port]) => `${scheme.toUpperCase()} on port ${port}`).join(', ')],
    ['health URL', `http://ADDRESS${HEALTH_PATH} (for load balancers; on any ingress port)`],
  ] as const;
  session.lines([...fieldLines(fields, session.paint), '', ...tableLines(hostColumns, ingress.hosts, session.paint)]);
  warnIfUnserved(session, ingress);
  warnOfBypasses(session, [ingress]);
}

async function setIngress(session: Session, flags: IngressFlags): Promise<void> {
  const { domain, selector, allHosts, trustedProxy } = flags;
  if (trustedProxy !== undefined && flags.trustedProxies === false)
    throw usageError('--trusted-proxy and --no-trusted-proxies cannot be used together');
  const trustedProxies = flags.trustedProxies === false ? [] : trustedProxy && [...trustedProxy];
  const ports = withoutUndefined({ http: flags.proxyProtocolHttpPort, https: flags.proxyProtocolHttpsPort });
  if ((domain ?? selector ?? allHosts ?? trustedProxies ?? ports.http ?? ports.https) === undefined)
    throw usageError('specify at least one setting, such as --domain', 'shoal ingress set --help');
  if (selector !== undefined && allHosts === true)
    throw usageError('--selector and --all-hosts cannot be used together');
  const body = {
    domain: domain === false ? null : domain,
    selector: allHosts === true ? [] : selector?.map(forFlag('--selector', parseConstraint)),
    trustedProxies,
  };
  const api = await session.api();
  // The API replaces both ports at once.
  const allPorts =
    Object.keys(ports).length > 0 ? { ...(await api.call('getIngress')).proxyProtocolPorts, ...ports } : undefined;
  const proxyProtocolPorts = allPorts && Object.fromEntries(Object.entries(allPorts).filter(([, port]) => port !== 0));
  const ingress = await api.call('setIngress', { body: { ...body, proxyProtocolPorts } });
  session.done('ingress updated', ingress);
  warnIfUnserved(session, ingress);
  warnOfBypasses(session, [ingress]);
  if (typeof domain !== 'string') return;
  const dnsZones = (await api.list('listDnsZones').catch(ignoreRefusal)) ?? [];
  if (dnsZones.some(({ name }) => `.${ingress.domain}`.endsWith(`.${name}`))) return;
  session.suggest(`point *.${ingress.domain} at the ingress hosts, or run: shoal dns set ${ingress.domain}`);
}
