import { shortDigestOf } from '../../../../../protocol/data/update-window.ts';
import { servesAsWorker } from '../../../../../protocol/foundation/worker-labels.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import { formatRoute } from '../../../../../protocol/traffic/route-syntax.ts';
import { appNamesOf } from '../../../../../protocol/workloads/app-names.ts';
import { PROGRAM_SETTINGS, programSettingsOf, shownNamesOf } from '../../../../../protocol/workloads/host-programs.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { allLiveRoutes } from '../../../../traffic/ingress/core/live-routes.ts';
import {
  appsOf,
  brokenRuleOf,
  covers,
  databaseKeyOf,
  linksOf,
} from '../../../../traffic/network/core/database-links.ts';
import { attachmentsOf } from '../../../../traffic/network/core/desired-state.ts';
import { linkRecords } from '../../../../traffic/network/records.ts';
import { updateStateRecords } from '../../image-update-records.ts';
import { adoptedProjectRecords } from '../../records.ts';
import { containerImagesOf } from '../image-pins.ts';
import { lastingMountsOf, type Subject, type Trap } from './trap.ts';

const namesOf = ({ app: { stack }, name, spec }: Subject): string[] => [
  ...Object.values(appNamesOf({ stack, app: name })),
  ...attachmentsOf(spec).flatMap(({ aliases = [] }) => aliases),
];

const connects = (client: Subject, names: readonly string[]) => names.some((name) => client.namedHosts.has(name));

const isLinked = (client: Subject, server: Subject): boolean =>
  linksOf(client.view, client.app.stack).some(
    (link) => covers(link, client.name) && databaseKeyOf(link) === `${server.app.stack}/${server.name}`,
  );

/** Checks whether an app has an address of another, depends on it, or has a link to it. A job in `depends_on` is only waited for. */
const uses = (client: Subject, server: Subject, names = namesOf(server)): boolean =>
  connects(client, names) ||
  (server.app.mode !== 'job' && client.dependsOn.includes(server.name)) ||
  isLinked(client, server);

const otherAppsOf = (app: Subject): Subject[] => app.runningApps().filter(({ name }) => name !== app.name);

const clientsOf = (app: Subject, names?: string[]): Subject[] =>
  otherAppsOf(app).filter((other) => uses(other, app, names));

/** Lists the apps of other stacks that have a link to a database, as `STACK/APP`. A database has a volume. */
function linkedFromOutside({ view, app, spec }: Subject): string[] {
  if (spec.volumes === undefined) return [];
  return view
    .listReadable(linkRecords.prefix())
    .map(({ value }) => value)
    .filter((link) => link.stack !== app.stack && databaseKeyOf(link) === `${app.stack}/${app.name}`)
    .flatMap((link) => (brokenRuleOf(view, link) ? [] : appsOf(view, link)))
    .map(({ stack, name }) => `${stack}/${name}`);
}

const networksOf = ({ spec }: Subject): string[] => attachmentsOf(spec).map(({ name }) => name);

const canReach = (client: Subject, server: Subject): boolean =>
  [client, server].some(({ spec }) => spec.networkMode === 'host') ||
  networksOf(client).some((name) => networksOf(server).includes(name)) ||
  isLinked(client, server);

export const usedAppStopped: Trap = (app, old) => {
  if (app.replicas > 0 || old.replicas === 0) return undefined;
  const remaining = new Set(app.runningApps().flatMap(namesOf));
  const clients = clientsOf(
    app,
    namesOf(old).filter((name) => !remaining.has(name)),
  ).map(({ name }) => name);
  clients.push(...linkedFromOutside(app));
  return clients.length > 0 && msg('traps.still-used', { name: app.name, clients });
};

export const networkLeft: Trap = (app, old) => {
  if (networksOf(old).every((name) => networksOf(app).includes(name))) return undefined;
  const isCutOff = (client: Subject, server: Subject) => uses(client, server) && !canReach(client, server);
  const cutOffFrom = (one: Subject) =>
    one.runningApps().flatMap((other) => (isCutOff(one, other) || isCutOff(other, one) ? other.name : []));
  const known = [app.name, ...cutOffFrom(old)];
  const peers = cutOffFrom(app).filter((name) => !known.includes(name));
  return peers.length > 0 && msg('traps.network-left', { name: app.name, peers });
};

/** An internal route wakes the app, and a published port or a route that is not HTTP keeps it awake. */
export const usedAppSleeps: Trap = (app) => {
  const isReachable = app.spec.ports || app.routes.some(({ internal, protocol }) => internal || protocol !== 'http');
  if (!app.app.sleepAfterMs || isReachable || app.replicas === 0) return undefined;
  const clients = clientsOf(app).flatMap((client) =>
    client.app.sleepAfterMs && client.spec.compose ? [] : client.name,
  );
  clients.push(...linkedFromOutside(app));
  return clients.length > 0 && msg('traps.sleeps', { name: app.name, clients });
};

const mayRunOnWorker = ({ app, spec: { allowWorkers }, hosts }: Subject): boolean =>
  allowWorkers === true ||
  hosts.some(({ labels }) => app.deployments.some(({ cluster }) => servesAsWorker(labels, cluster)));

/** A worker has no proxy, so its containers connect straight to the replicas. */
export const internalRouteSkipped: Trap = (app) => {
  if (app.replicas === 0 || !app.routes.some(({ internal }) => internal)) return undefined;
  const clients = clientsOf(app).flatMap((client) => (mayRunOnWorker(client) ? client.name : []));
  return clients.length > 0 && msg('traps.internal-route-skipped', { name: app.name, clients });
};

/** Docker opens the firewall for published ports, and an app in host mode has none. A job rarely listens. */
export const firewallStaysClosed: Trap = ({ name, app, spec, replicas }) =>
  spec.networkMode === 'host' &&
  replicas > 0 &&
  (app.mode === undefined || app.mode === 'global') &&
  msg('traps.firewall-closed', { name });

export const authenticationAppStopped: Trap = ({ name, app: { stack }, replicas, view, runningApps }, old) => {
  if (replicas > 0 || old.replicas === 0) return undefined;
  const routes = allLiveRoutes(view).flatMap((route) => {
    const isUser = route.options?.policies?.some(
      ({ forwardAuth: auth }) => auth?.app === name && (auth.stack ?? route.stack) === stack,
    );
    if (!isUser || ownerOf(view, 'stack', route.stack) !== ownerOf(view, 'stack', stack)) return [];
    return route.stack !== stack || runningApps().some((each) => each.name === route.app) ? formatRoute(route) : [];
  });
  return routes.length > 0 && msg('traps.authentication-stopped', { name, routes });
};

export const usedRoleRemoved: Trap = (app, old) => {
  const isUsed = (role: string) =>
    app.routes.some((route) => route.role === role) ||
    otherAppsOf(app).some((other) =>
      connects(
        other,
        namesOf(app).map((name) => `${role}.${name}`),
      ),
    );
  const roles = (old.spec.roles ?? []).flatMap(({ name }) =>
    !app.spec.roles?.some((role) => role.name === name) && isUsed(name) ? name : [],
  );
  return roles.length > 0 && msg('traps.role-removed', { name: app.name, roles });
};

export const proxyLosesCertificates: Trap = (app) =>
  /caddy|traefik/.test(app.spec.image) &&
  app.routes.some(({ protocol }) => protocol === 'tls') &&
  lastingMountsOf(app).length === 0 &&
  msg('traps.certificates', { name: app.name });

/** The host reports the same for each container, and also what only the image sets. */
export const programSettingsWithheld: Trap = ({ app, name, spec, version, view }) => {
  const isAllowed = app.deployments.every(({ cluster }) => version.allowedNeeds?.[cluster]?.includes(PROGRAM_SETTINGS));
  if (isAllowed || ownerOf(view, 'stack', app.stack) === undefined) return undefined;
  const old = view.get(adoptedProjectRecords.key(app.stack))?.sharedNetworks.find((each) => each.app === name);
  const kept = { ...old?.programSettings.labels, ...old?.programSettings.env };
  const names = programSettingsOf(spec).flatMap(([key, value]) => (kept[key] === value || old?.labels[key] ? [] : key));
  return names.length > 0 && msg('traps.settings-withheld', { name, names: shownNamesOf(names) });
};

/** A deploy that looks up a tag gets its newest digest, even if that has failed the trial of an update. */
export const failedImageDeployed: Trap = ({ app: { stack }, name, version, view }) => {
  const { skipped = [] } = view.get(updateStateRecords.key(stack)) ?? {};
  const { image = '', digest } =
    containerImagesOf(name, version).find((each) => skipped.some(({ digest }) => digest === each.digest)) ?? {};
  return digest !== undefined && msg('traps.failed-image', { stack, name, image, digest: shortDigestOf(digest) });
};
