import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { ownerOf, teamOfRecord } from '../../../foundation/access/core/access.ts';
import { ownerRecords } from '../../../foundation/access/records.ts';
import { type CatalogView, type Refused, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { wildcardOf } from '../../../traffic/certificates/core/names.ts';
import { refuseNameInDnsZone } from '../../../traffic/dns/core/name-claims.ts';
import { routeIdOf } from '../../../traffic/ingress/core/route-decisions.ts';
import { assignAddress, hostPortOf, nameOf, readRouteTable } from '../../../traffic/ingress/core/route-table.ts';
import { isPortForward, normalizeAddress, validateRoute } from '../../../traffic/ingress/core/route-validation.ts';
import { routeRecords } from '../../../traffic/ingress/records.ts';
import { FIRST_UNPRIVILEGED_PORT, refuseUngranted } from './grants.ts';
import { domainOf } from './names.ts';

/** Refuses a team's route if it could receive requests that are meant for others. The error never names their app. */
export function refuseRoute(view: CatalogView, command: CommandOf<'route.put'>, team: string): Refused | undefined {
  const { stack, app } = command;
  const invalid = validateRoute(command);
  if (invalid !== undefined || command.internal === true) return invalid;
  const id = routeIdOf(view, command, command);
  const before = view.get(routeRecords.key(stack, app, id));
  const table = readRouteTable(view);
  const served = table.served.find((each) => each.id === id);
  if (command.default === true && served?.default !== true)
    return refuseField('conflict', '/default', msg('teams.default-route'));
  // A team may change the options of a route that a mesh admin added, or that came with a transferred stack.
  if (served !== undefined) return undefined;

  const wanted = { id, stack, app, appUid: '', createdAt: '', ...before, ...normalizeAddress(command) };
  const foreign = table.all.filter((each) => each.stack !== stack && ownerOf(view, 'stack', each.stack) !== team);
  const taken = (field: string, address: string) =>
    refuseField('conflict', field, msg('teams.address-taken', { address }));
  if (isPortForward(wanted)) {
    const port = hostPortOf(wanted) ?? '';
    if (foreign.some((each) => hostPortOf(each) === port)) return taken('/port', port);
    // The port opens on the hosts of every cluster.
    const isLow = (wanted.port ?? 0) < FIRST_UNPRIVILEGED_PORT;
    return refuseUngranted(view, { team, cluster: 'default' }, 'low-ports', isLow ? ['/port'] : []);
  }
  const { domain } = table.settings;
  const name = nameOf(assignAddress(wanted, table) ?? wanted, domain);
  if (name === undefined) return undefined;
  const owned = wanted.host === undefined ? undefined : domainOf(view, name);
  if (wanted.host !== undefined && owned?.team !== team)
    return refuseField('forbidden', '/host', msg('teams.domain-required', { team, name: name.replace('*.', '') }));
  const coversForeignDomain = view
    .list(ownerRecords.prefix('domain'))
    .some(({ value }) => teamOfRecord(view, value) !== team && [value.name, wildcardOf(value.name)].includes(name));
  const foreignNames = foreign.flatMap((each) => nameOf(each, domain) ?? []);
  if (coversForeignDomain || foreignNames.includes(name)) return taken('/host', name);
  return (
    owned && refuseNameInDnsZone(view, { name, team, ownedDomain: owned.name, ingressDomain: domain, foreignNames })
  );
}
