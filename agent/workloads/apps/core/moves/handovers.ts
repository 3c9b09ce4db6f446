import type { ListeningPorts } from '../../../../../protocol/schemas/traffic/route-health.ts';
import type { App, Deployment } from '../../../../../protocol/schemas/workloads/app.ts';
import type { MeshConditions, PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';

interface HandoverInput {
  readonly app: Pick<App, 'rollout'>;
  readonly deployment: Pick<Deployment, 'rollout'>;
  readonly containers: readonly PlacedContainer[];
}

/**
 * Pairs each container that must leave its host with its ready replacement. The replacement runs the same spec, so the default
 * `minHealthyMs` would only give it time to open its ports. A user's own value, a rollout and an app with roles always get their time.
 */
export function handovers(
  { app, deployment, containers }: HandoverInput,
  { mustLeave }: Pick<MeshConditions, 'mustLeave'>,
): { readonly from: PlacedContainer; readonly to: PlacedContainer }[] {
  if (deployment.rollout !== undefined || app.rollout?.minHealthyMs !== undefined) return [];
  if (containers.some(({ roles = [] }) => roles.length > 0)) return [];
  const ready = containers.filter((c) => c.ready && c.phase === 'running' && c.hostStatus === 'alive');
  return ready.filter(mustLeave).flatMap((from) => {
    const to = ready.find((c) => c.replica === from.replica && c.specHash === from.specHash && !mustLeave(c));
    return to === undefined || to.restarts > 0 ? [] : { from, to };
  });
}

/** Checks that a replacement listens on all ports of its predecessor. Without a port, nothing shows that it has finished starting. */
export const hasTakenOver = (from: ListeningPorts | undefined, to: ListeningPorts | undefined): boolean =>
  from !== undefined && from.ports.length > 0 && from.ports.every((port) => to?.ports.includes(port));
