import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { Sleeper } from '../../../traffic/ingress/core/proxy-state.ts';
import { appKeyOf, type RouteTable } from '../../../traffic/ingress/core/route-table.ts';
import { activeSchedule } from '../../../workloads/apps/core/autoscale-policy.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { deployStateOf } from '../../../workloads/apps/core/stacks.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { runningOperationOf } from '../../deploys/core/stacks.ts';

/** Apps that sleep and wake together, because they may call each other by name: those of a stack, or else one app. */
export interface Unit {
  /** The name of the stack, or `stack/app`. */
  readonly name: string;
  readonly apps: readonly App[];
}

export const keyOf = ({ stack, name }: App): string => `${stack}/${name}`;

export const desiredReplicas = ({ deployments }: App): number =>
  deployments.reduce((sum, { replicas }) => sum + replicas, 0);

/** Checks whether an app may sleep, or must still be woken. */
export const usesSleep = ({ sleepAfterMs, sleep }: App): boolean => (sleepAfterMs ?? sleep) !== undefined;

/** Divides the apps of one stack that use sleep into units. An app that is scaled to 0 is in none, so no request waits for it. */
export function unitsOf(view: CatalogView, stack: string, apps: readonly App[]): Unit[] {
  const deployed = apps.filter((app) => desiredReplicas(app) > 0 && app.mode === undefined);
  if (deployStateOf(view, stack) !== undefined) return [{ name: stack, apps: deployed }];
  return deployed.map((app) => ({ name: keyOf(app), apps: [app] }));
}

/** Returns what the proxies need to know about each app of a unit. */
export const sleeperOf = ({ name, apps }: Unit, team = ''): Sleeper => ({
  unit: name,
  team,
  isClosed: apps.some(({ sleep }) => sleep !== undefined && sleep.phase !== 'waking'),
  waking: apps.filter(({ sleep }) => sleep?.phase === 'waking').map(keyOf),
});

export const sleepAfterMsOf = ({ apps }: Unit): number => Math.max(...apps.map(({ sleepAfterMs = 0 }) => sleepAfterMs));

export const httpRoutesOf = ({ apps }: Unit, { served }: Pick<RouteTable, 'served'>) =>
  served.filter((route) => route.protocol === 'http' && apps.some(({ uid }) => uid === route.appUid));

/** Returns why an app must run for a while, with or without requests. */
export function needOf(view: CatalogView, app: App, unit: Unit, nowMs: number): Message | undefined {
  if (app.sleepAfterMs === undefined) return msg('sleep.turned-off');
  const isBusy =
    runningOperationOf(view, app.stack) !== undefined ||
    unit.apps.some(({ deployments }) => deployments.some((each) => each.rollout ?? runningOperation(view, each)));
  if (isBusy) return msg('sleep.busy');
  const isScheduled = unit.apps.some(({ deployments }) =>
    deployments.some(({ autoscale }) => autoscale && activeSchedule({ ...autoscale, min: 0 }, nowMs)),
  );
  return isScheduled ? msg('sleep.scheduled') : undefined;
}

/** Returns why the traffic of an app could not wake it. */
export function obstacleOf(view: CatalogView, app: App, unit: Unit, table: RouteTable): Message | undefined {
  if (httpRoutesOf(unit, table).length === 0) return msg('sleep.no-route');
  const isOnHost = app.deployments.some(({ version }) => {
    const { ports = [], networkMode } = readVersion(view, app, version)?.spec ?? {};
    return ports.length > 0 || networkMode === 'host';
  });
  if (isOnHost || table.served.some(({ appUid, protocol }) => appUid === app.uid && protocol !== 'http'))
    return msg('sleep.other-traffic');
  const user = table.served.find(({ stack, options: { fallback, policies = [] } = {} }) =>
    [fallback, ...policies.map(({ forwardAuth }) => forwardAuth)].some(
      (target) => target !== undefined && 'app' in target && appKeyOf({ stack, ...target }) === keyOf(app),
    ),
  );
  return user && msg('sleep.serves-route', { app: appKeyOf(user) });
}
