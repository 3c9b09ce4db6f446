import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { staleReason } from '../../../../protocol/workloads/container-status.ts';

/** A replica, and optionally one of its sidecars. */
export interface Target {
  readonly container: Container;
  readonly sidecar?: string | undefined;
}

/**
 * Finds the running container that an SSH user name selects: `STACK/APP[/REPLICA[/SIDECAR]]`, the same with dots, or a
 * container's name or id. Of several matches, it prefers a reachable one, then the lowest replica, then the newest version.
 */
export function findTarget(userName: string, containers: readonly Container[]): Target | undefined {
  const staleness = (each: Container) => Number(staleReason(each) !== undefined);
  const matches = containers.flatMap((each) => match(userName, each) ?? []);
  // App names can contain dots. `shop.web.2` is the app `web.2` if there is one, even while it is stopped.
  const longest = matches.reduce((length, { container }) => Math.max(length, container.app.length), 0);
  return matches
    .filter(({ container }) => container.app.length === longest && container.phase === 'running')
    .sort(
      ({ container: a }, { container: b }) =>
        staleness(a) - staleness(b) || a.replica - b.replica || b.version - a.version,
    )[0];
}

function match(userName: string, container: Container): Target | undefined {
  const separator = userName.includes('/') ? '/' : '.';
  const app = container.stack + separator + container.app;
  const replica = app + separator + container.replica;
  if ([app, replica, container.name, container.id].includes(userName)) return { container };
  return userName.startsWith(replica + separator)
    ? { container, sidecar: userName.slice(replica.length + 1) }
    : undefined;
}
