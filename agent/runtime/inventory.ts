import type { ContainerId, MeshId } from '../../protocol/ids.ts';
import type { UnmanagedContainer } from '../../protocol/schemas/host.ts';
import type { EngineContainer } from '../docker/engine.ts';
import { type PortKey, portKey } from '../placement/core/ports.ts';
import type { ContainerIdentity } from './core/container.ts';
import type { Sighting } from './core/messages.ts';
import { decodeLabels } from './labels.ts';
import { sightingOf } from './sighting.ts';

/** The engine's containers, split into managed and unmanaged ones. */
export interface SortedInventory {
  readonly own: ReadonlyMap<ContainerId, { readonly identity: ContainerIdentity; readonly sighting: Sighting }>;
  readonly unmanaged: readonly UnmanagedContainer[];
  /** The host ports of running unmanaged containers. */
  readonly unmanagedPorts: ReadonlySet<PortKey>;
}

/** Splits containers into managed and unmanaged ones. Ids cannot repeat, because a managed container must also have the expected name. */
export function sortInventory(containers: readonly EngineContainer[], meshId: MeshId): SortedInventory {
  const own = new Map<ContainerId, { identity: ContainerIdentity; sighting: Sighting }>();
  const unmanaged: UnmanagedContainer[] = [];
  const unmanagedPorts = new Set<PortKey>();
  for (const container of containers) {
    const identity = decodeLabels(container, meshId);
    if (identity !== undefined) {
      own.set(identity.containerId, { identity, sighting: sightingOf(container) });
      continue;
    }
    const running = sightingOf(container).state === 'up';
    const { engineId, name, image, memoryBytes } = container;
    unmanaged.push({ engineId, name, image, running, memoryBytes });
    if (running) for (const port of container.ports) unmanagedPorts.add(portKey(port));
  }
  return { own, unmanaged, unmanagedPorts };
}
