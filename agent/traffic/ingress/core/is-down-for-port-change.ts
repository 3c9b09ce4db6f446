import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { liveRoutes } from './live-routes.ts';

/**
 * Checks whether a deploy that can roll back has stopped the old replica, and has changed a port in a way that explains why the
 * new one listens on `open` and not on `closed`. Other open ports alone prove nothing: an app may serve metrics while it migrates.
 */
export function isDownForPortChange(
  view: CatalogView,
  { stack, app, cluster, version }: Pick<ContainerState, 'stack' | 'app' | 'cluster' | 'version'>,
  closed: number,
  open: readonly number[],
): boolean {
  const record = readApp(view, stack, app);
  const deployment = record?.deployments.find((each) => each.cluster === cluster && each.version === version);
  if (!record || !deployment?.rollout?.stopFirst || deployment.rollout.onFailure !== 'rollback') return false;
  const { awaitedPorts = [], createdAt = '' } = runningOperation(view, deployment) ?? {};
  const oldRoutes = liveRoutes(view, stack, app).filter((route) => route.createdAt < createdAt);
  if (awaitedPorts.includes(closed) && oldRoutes.every(({ targetPort }) => targetPort !== closed)) return true;

  const settingsOf = (number: number) => {
    const { entrypoint = [], command = [], env = {} } = readVersion(view, record, number)?.spec ?? {};
    return new Set([...entrypoint, ...command, ...Object.entries(env).map((pair) => pair.join('='))]);
  };
  const before = settingsOf(deployment.rollout.from.version);
  const after = settingsOf(version);
  if (namesPort(after.difference(before), closed)) return false;
  return (
    namesPort(before.difference(after), closed) ||
    open.some((port) => namesPort(after, port) && !namesPort(before, port))
  );
}

const namesPort = (settings: ReadonlySet<string>, port: number): boolean =>
  [...settings].some((text) => text.split(/\W/).includes(String(port)));
