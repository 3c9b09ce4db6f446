import { msg } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import { extrasOf } from '../../../../protocol/workloads/extra-containers.ts';
import type { ContainerIdentity, ManagedContainer, ShutdownReason } from './container.ts';
import { graceMs, STOP_GRACE_MS } from './transitions.ts';

/** Limit on the wait for open connections. Clouds and UPSs cut the power soon, and the grace period matters more. */
export const SHUTDOWN_DRAIN_MS = 10_000;
/** Limit on the time that a container keeps running for its clients, for the same reason. */
export const CLIENTS_WAIT_MS = 30_000;
/** Time for leaving routing, and for a busy engine. */
const SLACK_MS = 50_000;

export const SHUTDOWN_REASON: ShutdownReason = { code: 'host-shut-down', detail: msg('runtime.stopped-for-shutdown') };

/** Returns how long a shutdown waits for these containers at most. Sidecars stop after their main container. */
export function shutdownLimitMs(containers: readonly ManagedContainer[]): number {
  const extrasMs = ({ identity }: ManagedContainer) =>
    Math.max(0, ...extrasOf(identity.spec).map(({ stopGraceMs = STOP_GRACE_MS }) => stopGraceMs));
  return (
    Math.max(0, ...containers.map((c) => graceMs(c) + extrasMs(c))) + CLIENTS_WAIT_MS + SHUTDOWN_DRAIN_MS + SLACK_MS
  );
}

/** Checks whether a container was stopped because the machine was shutting down. */
export const wasShutDown = ({ reason }: { readonly reason?: ContainerState['reason'] }): boolean =>
  reason?.code === SHUTDOWN_REASON.code;

/** Returns the apps of the same stack that an app names in `depends_on`. */
export type DependenciesOf = (stack: string, app: string) => readonly string[];

/**
 * Checks whether one container may need another while it stops, for example to save its state. Without `depends_on`, an app with volumes
 * counts as the database of its stack's apps that have none. That adds no cycle, because such an app needs no other.
 */
export function mayNeed(client: ContainerIdentity, server: ContainerIdentity, dependenciesOf: DependenciesOf): boolean {
  const { stack, app } = server;
  if (client.stack !== stack) return false;
  const hasVolumes = ({ spec }: ContainerIdentity) => (spec.volumes ?? []).length > 0;
  return (
    dependenciesOf(stack, client.app).includes(app) ||
    (hasVolumes(server) && !hasVolumes(client) && dependenciesOf(stack, app).length === 0)
  );
}
