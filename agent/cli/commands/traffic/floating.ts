import type { Command } from 'commander';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import type { FloatingAddress } from '../../../../protocol/schemas/traffic/floating.ts';
import { parseFloatingPort } from '../../../../protocol/traffic/floating-ports.ts';
import { formatRoute } from '../../../../protocol/traffic/route-syntax.ts';
import { forFlag, usageError } from '../../cli-error.ts';
import type { Handle } from '../../command-module.ts';
import { repeatable } from '../../flags/option.ts';
import { parseApp } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { selectorText } from '../../view/format.ts';
import { type Column, fieldLines, tableLines } from '../../view/table.ts';

interface AddFlags {
  readonly address?: string;
  readonly port?: readonly string[];
}

const TARGET = "'ingress', or an app as STACK/APP";

/** Adds `floating` to `shoal network`. */
export function addFloating(network: Command, handle: Handle): void {
  const floating = network.command('floating').description('Manage addresses on the LAN that move to a healthy host');
  handle(floating.command('ls').description('List the floating addresses and the hosts that hold them'), list);
  handle(
    floating
      .command('set')
      .description('Give the ingress or an app a floating address, or change the one that it has')
      .argument('<target>', TARGET)
      .option('--address <address>', 'Take this address of the range')
      .addOption(
        repeatable(
          '-p, --port <port>',
          "An app's port, such as 5432, 80:8080 or udp/53; required, and replaces the list",
        ),
      ),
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
  else
    session.suggest(
      range ? 'shoal network floating set ingress' : 'shoal setting set floating-range --range FIRST-LAST',
    );
  for (const { detail } of items.flatMap(({ problems }) => problems)) session.info(`warning: ${detail}`);
}

function parsePort(text: string) {
  const port = parseFloatingPort(text);
  if (port === undefined) throw usageError(formatMessage(msg('floating.port-invalid', { text })));
  return port;
}

const queryOf = (target: string) => (target === 'ingress' ? {} : parseApp(target));

async function take(session: Session, { address, port }: AddFlags, [target = '']: readonly string[]): Promise<void> {
  const request = { query: queryOf(target), body: { address, ports: port?.map(forFlag('--port', parsePort)) } };
  const taken = await (await session.api()).call('takeFloatingAddress', request);
  session.done(`${target} has the floating address ${taken.address}`, taken);
  session.suggest('a host takes it within seconds, or once keepalived is installed: shoal network floating ls');
}

async function release(session: Session, _flags: object, [target = '']: readonly string[]): Promise<void> {
  await (await session.api()).call('releaseFloatingAddress', { query: queryOf(target) });
  session.done(`released the floating address of ${target}`, {});
}
