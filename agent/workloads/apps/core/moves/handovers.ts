import { isAlive } from '../../../../../protocol/foundation/host-status.ts';
import type { ListeningPorts } from '../../../../../protocol/schemas/traffic/route-health.ts';
import type { MeshConditions, PlacedContainer } from '../../../../foundation/hosts/core/placed-container.ts';

/** How long a move waits for the replacement's ports. A port may be open on only one replica, such as that of a leader. */
export const HANDOVER_MS = 60_000;
/** Linux chooses ports from here on for a program that asks for any, so they differ between containers. */
const FIRST_EPHEMERAL_PORT = 32_768;

/** Pairs each container that must leave its host with its ready replacement of the same spec. */
export function handovers(
  containers: readonly PlacedContainer[],
  { mustLeave }: Pick<MeshConditions, 'mustLeave'>,
): { readonly from: PlacedContainer; readonly to: PlacedContainer }[] {
  const ready = containers.filter((c) => c.ready && c.phase === 'running' && isAlive(c.hostStatus));
  return ready.filter(mustLeave).flatMap((from) => {
    const to = ready.find((c) => c.replica === from.replica && c.specHash === from.specHash && !mustLeave(c));
    return to === undefined ? [] : { from, to };
  });
}

/** Checks that a replacement listens on the ports of its predecessor. Without a health check, it is ready before it does. */
export const hasTakenOver = (from: ListeningPorts | undefined, to: ListeningPorts | undefined): boolean =>
  (from?.ports ?? []).every((port) => port >= FIRST_EPHEMERAL_PORT || to?.ports.includes(port));
