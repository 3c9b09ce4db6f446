import type { HostId } from '../../protocol/ids.ts';
import { readMoveOperation } from '../apps/core/drains.ts';
import type { AppsModuleDeps, AppsServices } from '../apps/index.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import type { Write } from '../catalog/core/verdict.ts';
import { isReachable } from '../hosts/core/placed-container.ts';
import { pause } from '../lib/pause.ts';
import type { RuntimeAdapters } from '../runtime/index.ts';
import type { HostState } from './core/locations.ts';
import type { VolumeFiles } from './volume-files.ts';

/** What the volumes module needs from the machine. */
export interface VolumesAdapters extends Pick<RuntimeAdapters, 'engine' | 'prober' | 'name'> {
  readonly volumeFiles: VolumeFiles;
}

export type VolumesModuleDeps = VolumesAdapters & AppsModuleDeps & AppsServices;

/** Adds the helpers that all services of this module use. `stopped` aborts when the agent stops. */
export function createContext(deps: VolumesModuleDeps, stopped: AbortSignal) {
  const { catalog, view, clock } = deps;
  const records = catalogViewOf(catalog);
  return {
    ...deps,
    records,
    stopped,
    /** Stores what this host decides about its own copies and operations. That must also work while it is cut off. */
    write: async (writes: readonly Write[]): Promise<void> => catalog.commit(catalog.draft(writes)),
    stateOf(hostId: HostId): HostState {
      const host = view.host(hostId);
      if (host === undefined) return 'gone';
      if (!isReachable(view.effectiveStatusOf(hostId))) return 'down';
      const drain = host.drainedBy && readMoveOperation(records, host.drainedBy);
      const isPastDeadline = drain?.moveVolumes !== true && Date.parse(drain?.deadlineAt ?? '') <= clock.nowMs();
      return host.drainedAt !== undefined || isPastDeadline ? 'drained' : 'up';
    },
    /** Polls a condition, less often the longer it takes. Returns false after the timeout. @throws the reason of the signal */
    async waitUntil(
      condition: () => boolean | Promise<boolean>,
      timeoutMs: number,
      signal: AbortSignal,
    ): Promise<boolean> {
      const startMs = clock.monotonicMs();
      while (!(await condition())) {
        const waitedMs = clock.monotonicMs() - startMs;
        if (waitedMs >= timeoutMs) return false;
        await pause(clock, Math.min(1_000, 50 + waitedMs / 10), signal);
        signal.throwIfAborted();
      }
      return true;
    },
  };
}

export type VolumesContext = ReturnType<typeof createContext>;
