import type { AppItem } from '../../../protocol/schemas/workloads/app.ts';
import { formatAge, printableLine } from './format.ts';

/** Describes the replicas that a table of containers does not explain: those that wait, and those without a container. */
export function replicaNotes(apps: readonly AppItem[], nowMs: number): string[] {
  return apps.flatMap(({ stack, name, deployments, replicaStates = [] }) =>
    replicaStates.flatMap((state) => {
      const replica = `${stack}/${name}/${state.replica}${deployments.length > 1 ? ` in ${state.cluster}` : ''}`;
      if (state.is === 'waiting') {
        const waits =
          state.since === undefined ? 'is waiting' : `has been waiting for ${formatAge(state.since, nowMs)}`;
        return `${replica} ${waits}: ${printableLine(state.detail)}`;
      }
      if (state.containerId !== undefined) return [];
      if (state.is === 'failed') return `${replica} has failed: ${printableLine(state.detail)}`;
      return `${replica} was stopped by a user, and has no container; to start it: shoal restart ${stack}/${name}`;
    }),
  );
}
