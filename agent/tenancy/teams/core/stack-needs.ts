/** Lists the needs of a whole stack, for the sources and the actors that a user has not given them. */

import type { StackApp } from '../../../../protocol/schemas/stacks/stack-document.ts';
import type { RouteRequest } from '../../../../protocol/schemas/traffic/route.ts';
import { programSettingsOf } from '../../../../protocol/workloads/host-programs.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { PinnedDocument } from '../../../stacks/deploys/core/change-set.ts';
import { isHarmlessBind } from '../../../stacks/deploys/core/fork-document.ts';
import { createMask, maskText } from '../../../stacks/deploys/core/review/mask.ts';
import { readRouteTable } from '../../../traffic/ingress/core/route-table.ts';
import { normalizeAddress } from '../../../traffic/ingress/core/route-validation.ts';
import { candidateTeamsOf } from './acquire-name.ts';
import { needsOfGain } from './check-needs.ts';
import { contentsOf } from './gains.ts';
import { isGranted } from './grants.ts';
import { needOfMacvlan, needOfNfs, needsOfImages, needsOfNetwork, needsOfSpec, type Scope } from './needs.ts';
import { needsOfRoute, type WantedRoute } from './route-needs.ts';

/** @param actor decides the team of a stack that does not exist yet */
const scopeOf = (view: CatalogView, stack: string, actor: Actor): Scope => ({
  view,
  stack,
  team: ownerOf(view, 'stack', stack) ?? candidateTeamsOf(actor, 'stack')[0],
});

/** A team needs a grant for the host's time zone, because it is in `/etc`, but no user must be asked about it. */
const listed = (names: readonly string[]): string[] =>
  [...new Set(names)]
    .filter((name) => !(name.startsWith('binds=') && isHarmlessBind(name.slice('binds='.length))))
    .sort();

/** Lists the needs of everything that a stack runs, serves and stores, however it came. That includes its labels for other programs. */
export function needsOfStack(view: CatalogView, stack: string, actor: Actor): string[] {
  const scope = scopeOf(view, stack, actor);
  const table = readRouteTable(view);
  const contents = contentsOf(view, stack);
  const needs = contents.flatMap((gain) => needsOfGain(scope, gain, () => table));
  // Hosts keep these from Docker for all other teams.
  const canSteerPrograms = scope.team === undefined || isGranted(view, scope.team, 'host-access');
  const settings = contents.flatMap((gain) =>
    gain.is === 'version' && canSteerPrograms ? programSettingsOf(gain.version.spec) : [],
  );
  return listed([...needs.map(({ name }) => name), ...settings.map(([name, value]) => `label=${name}=${value}`)]);
}

/** Lists the needs of a stack's files. A route that a user has given has no place in a file, and does not count. */
export function needsOfDocument(view: CatalogView, stack: string, document: PinnedDocument, actor: Actor): string[] {
  const scope = scopeOf(view, stack, actor);
  const { apps, networks = [], volumes = [] } = document;
  const table = readRouteTable(view);
  const needs = [
    ...apps.flatMap(({ spec, images }) => [...needsOfSpec(scope, spec), ...needsOfImages(scope, { ...images, spec })]),
    ...apps.flatMap((app) => routesOf(stack, app)).flatMap((route) => needsOfRoute(scope, route, table)),
    ...networks.flatMap(({ name }) => needsOfNetwork(scope, name, '')),
    ...networks.flatMap(({ name, macvlan }) => (macvlan ? needOfMacvlan(name, macvlan) : [])),
    ...volumes.flatMap(({ nfs }) => (nfs ? needOfNfs(nfs) : [])),
  ];
  // Unlike stored options, those in the files can be shown.
  const options = volumes.flatMap(({ name, plugin }) =>
    Object.entries(plugin?.options ?? {}).map(([key, value]) => ({
      stored: `driver-options=${name}`,
      value: `${plugin?.driver} ${key}=${maskText(createMask([], [value]), value, key)}`,
    })),
  );
  return listed([
    ...needs.flatMap(({ name }) => (options.some(({ stored }) => stored === name) ? [] : name)),
    ...options.map(({ stored, value }) => `${stored} (${value})`),
  ]);
}

/** Returns the routes that the files ask for. Published ports 80 and 443 go through the HTTP proxy, or get a free port. */
function routesOf(stack: string, { name: app, routes = [], ports = [] }: StackApp): WantedRoute[] {
  const recordOf = (route: RouteRequest) => ({
    id: '',
    stack,
    app,
    appUid: '',
    createdAt: '',
    ...normalizeAddress(route),
  });
  const opened = ports.flatMap(({ published: port, target: targetPort, protocol }) =>
    port === undefined || port === 80 || port === 443 ? [] : recordOf({ protocol, port, targetPort }),
  );
  const declared = routes.flatMap((route) => (route.at ? { ...recordOf(route), options: route.options } : []));
  return [...opened, ...declared];
}
