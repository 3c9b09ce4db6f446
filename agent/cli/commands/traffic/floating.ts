import { type Command, Option } from 'commander';
import { parseFloatingPort } from '../../../../protocol/floating-ports.ts';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import { formatRoute } from '../../../../protocol/route-syntax.ts';
import type { FloatingAddress } from '../../../../protocol/schemas/traffic/floating.ts';
import { forFlag, usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { repeatable } from '../../flags/option.ts';
import { parseConstraint } from '../../parse/container.ts';
import { parseApp } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { selectorText } from '../../view/format.ts';
import { type Column, fieldLines, tableLines } from '../../view/table.ts';

interface RangeFlags {
  readonly selector?: readonly string[];
  readonly allHosts?: boolean;
}

interface AddFlags {
  readonly address?: string;
  readonly port?: readonly string[];
}

const TARGET = "'ingress', or an app as STACK/APP";

/** Adds `floating` to `shoal ingress`. */
export function addFloating(ingress: Command, handle: Handle): void {
  const floating = ingress.command('floating').description('Manage addresses on the LAN that move to a healthy host');
  handle(floating.command('ls').description('List the floating addresses and the hosts that hold them'), list);
  handle(
    floating
      .command('range')
      .description('Set the range of floating addresses (mesh admins only)')
      .argument('<range>', "Unused addresses on the hosts' LAN, as FIRST-LAST, or 'none' to remove the range")
      .addOption(repeatable('-s, --selector <rule>', 'Let only hosts with this label hold them, such as site==office'))
      .addOption(new Option('--all-hosts', 'Remove the selector').conflicts('selector')),
    setRange,
  );
  handle(
    floating
      .command('add')
      .description('Give the ingress or an app a floating address, or change the one that it has')
      .argument('<target>', TARGET)
      .option('--address <address>', 'Take this address of the range')
      .addOption(repeatable('-p, --port <port>', "An app's port, such as 5432, 80:8080 or udp/53; replaces the list")),
    take,
  );
  handle(floating.command('rm').description('Release a floating address').argument('<target>', TARGET), release);
}

const columns: readonly Column<FloatingAddress>[] = [
  { title: 'ADDRESS', cell: ({ address }) => address },
  { title: 'TARGET', cell: ({ stack, app }) => (stack ? `${stack}/${app}` : 'ingress') },
  { title: 'PORTS', cell: ({ stack, ports }) => (stack ? ports.map(formatRoute).join(', ') : 'all routes') },
  { title: 'STATE', cell: ({ state }) => state, isState: true },
  { title: 'HOLDER', cell: ({ holders }) => holders.join(', ') || undefined },
  { title: 'STANDBYS', cell: ({ standbys }) => String(standbys.length) },
];

async function list(session: Session): Promise<void> {
  const result = await (await session.api()).call('getFloatingAddresses');
  if (session.options.json === true) return session.json(result);
  const { range, items } = result;
  const fields = [
    ['range', range ? `${range.first}-${range.last}` : 'none'],
    ['hosts', range && selectorText(range)],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
  if (items.length > 0) session.lines(['', ...tableLines(columns, items, session.paint)]);
  else session.suggest(range ? 'shoal ingress floating add ingress' : 'shoal ingress floating range FIRST-LAST');
  for (const { detail } of items.flatMap(({ problems }) => problems)) session.info(`warning: ${detail}`);
}

async function setRange(session: Session, flags: RangeFlags, [range = '']: readonly string[]): Promise<void> {
  const selector = flags.allHosts ? [] : flags.selector?.map(forFlag('--selector', parseConstraint));
  if (range === 'none' && selector !== undefined) throw usageError('a range that is removed has no selector');
  const api = await session.api();
  if (range === 'none') {
    await api.call('deleteFloatingRange');
    return session.done('range removed', {});
  }
  const saved = await api.call('setFloatingRange', { body: { range, selector } });
  session.done(`floating addresses: ${saved.first}-${saved.last}`, saved);
  session.suggest('shoal ingress floating add ingress');
}

function parsePort(text: string) {
  const port = parseFloatingPort(text);
  if (port === undefined) throw usageError(formatMessage(msg('floating.port-invalid', { text })));
  return port;
}

async function take(session: Session, { address, port }: AddFlags, [target = '']: readonly string[]): Promise<void> {
  const params = target === 'ingress' ? undefined : parseApp(target);
  if (params && !port) throw usageError('--port is required for an app');
  if (!params && port) throw usageError('--port is only for an app: the address of the ingress serves all routes');
  const ports = port?.map(forFlag('--port', parsePort)) ?? [];
  const api = await session.api();
  const taken = await (params
    ? api.call('takeAppAddress', { params, body: { address, ports } })
    : api.call('takeIngressAddress', { body: { address } }));
  session.done(`${target} has the floating address ${taken.address}`, taken);
  session.suggest('a host takes it within seconds, or once keepalived is installed: shoal ingress floating ls');
}

async function release(session: Session, _flags: object, [target = '']: readonly string[]): Promise<void> {
  const params = target === 'ingress' ? undefined : parseApp(target);
  const api = await session.api();
  await (params ? api.call('releaseAppAddress', { params }) : api.call('releaseIngressAddress'));
  session.done(`released the floating address of ${target}`, {});
}
