import type { Command } from 'commander';
import type { IngressHost } from '../../../../protocol/schemas/traffic/ingress.ts';
import type { Handle } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import type { Column } from '../../view/table.ts';

const columns: readonly Column<IngressHost>[] = [
  { title: 'HOST', cell: ({ hostName }) => hostName },
  { title: 'ADDRESS', cell: ({ address }) => address },
  { title: 'SELECTED', cell: ({ selected }) => (selected ? 'yes' : 'no') },
  { title: 'STATE', cell: ({ state }) => state, isState: true },
  {
    title: 'REASON',
    cell: ({ detail, selected, state }) => (state === 'serving' && !selected ? 'internal routes only' : detail),
  },
];

/** Adds `shoal route hosts`. */
export function addRouteHosts(parent: Command, handle: Handle): void {
  const hosts = parent.command('hosts').description('List the hosts that serve routes, with the state of their proxy');
  handle(hosts.addHelpText('after', '\nTo choose them: shoal setting set ingress --selector role==edge'), listHosts);
}

async function listHosts(session: Session): Promise<void> {
  const { hosts } = await (await session.api()).call('getIngress');
  session.table(columns, hosts, ({ hostName }) => hostName, 'no hosts');
  if (hosts.some(({ selected }) => selected)) return;
  session.info('warning: no host matches the selector, so no HTTP route is served');
  session.suggest('shoal setting show ingress');
}
