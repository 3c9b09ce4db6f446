import type { StackApp, StackDocument } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { firstNameOf, stackIdOf } from '../../../foundation/catalog/core/stack-id.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { wildcardOf } from '../../../traffic/certificates/core/names.ts';
import { nameOf, readRouteTable } from '../../../traffic/ingress/core/route-table.ts';
import { normalizeAddress } from '../../../traffic/ingress/core/route-validation.ts';
import { networkRecords } from '../../../traffic/network/records.ts';
import { deployStateOf } from '../../../workloads/apps/core/stacks.ts';
import { excessesOf } from './ceilings.ts';
import { gpuVariablesOf, needsOfSpec } from './check-spec.ts';
import { FIRST_UNPRIVILEGED_PORT } from './grants.ts';
import { domainOf } from './names.ts';

/**
 * Lists what a stack without a team uses outside itself: the privileges that a team would need a grant for, and the networks,
 * stacks and domains of others. The isolation guard checks none of this for a mesh admin.
 */
export function needsOfStack(view: CatalogView, stack: string, document: StackDocument): string[] {
  const { apps, networks = [], volumes = [] } = document;
  const own = deployStateOf(view, stack)?.inventory.networks ?? [];
  const prefix = `${firstNameOf(stackIdOf(view, stack))}-`;
  const isForeign = (name: string) =>
    !own.includes(name) && (!name.startsWith(prefix) || view.get(networkRecords.key(name)) !== undefined);
  const needs = [
    ...apps.flatMap((app) => needsOfApp(view, stack, app)),
    ...networks.flatMap(({ macvlan }) => (macvlan ? 'macvlan' : [])),
    ...networks.flatMap(({ name }) => (isForeign(name) ? `network:${name}` : [])),
    ...volumes.flatMap(({ nfs }) => (nfs ? 'nfs' : [])),
    ...volumes.flatMap(({ plugin }) => (Object.keys(plugin?.options ?? {}).length > 0 ? 'driver-options' : [])),
    ...foreignDomains(view, stack, apps).map((name) => `domain:${name}`),
  ];
  return [...new Set(needs)].sort();
}

function needsOfApp(view: CatalogView, stack: string, { spec, routes = [], ports = [] }: StackApp): string[] {
  // Published ports 80 and 443 go through the HTTP proxy, or get a free port.
  const opened = [
    ...ports.flatMap(({ published }) => (published === 80 || published === 443 ? [] : (published ?? []))),
    ...routes.flatMap(({ at, internal, protocol, port, targetPort }) =>
      at && !internal && (protocol === 'tcp' || protocol === 'udp') ? (port ?? targetPort) : [],
    ),
  ];
  const stacks = [
    ...(spec.affinity ?? []).flatMap(({ app }) => app.split('/').slice(0, -1)),
    ...routes.flatMap(({ options }) => options?.policies ?? []).flatMap(({ forwardAuth }) => forwardAuth?.stack ?? []),
  ];
  return [
    ...needsOfSpec(view, spec, stack).map(({ privilege }) => privilege),
    ...gpuVariablesOf(spec).map(() => 'gpus'),
    ...excessesOf(spec, undefined).map(() => 'kernel-tuning'),
    ...opened.flatMap((port) => (port < FIRST_UNPRIVILEGED_PORT ? 'low-ports' : [])),
    ...stacks.flatMap((other) => (other === stack ? [] : `stack:${other}`)),
  ];
}

/** Returns the names in the files that could get requests meant for others. A route that a user has given has no place in a file. */
function foreignDomains(view: CatalogView, stack: string, apps: readonly StackApp[]): string[] {
  const { all, settings } = readRouteTable(view);
  const taken = new Set(all.flatMap((route) => (route.stack === stack ? [] : (nameOf(route, settings.domain) ?? []))));
  return apps
    .flatMap(({ routes = [] }) => routes)
    .flatMap((route) => (route.at && !route.internal && normalizeAddress(route).host) || [])
    .filter(
      (name) => name.startsWith('*') || domainOf(view, name) || taken.has(name) || taken.has(wildcardOf(name) ?? ''),
    );
}
