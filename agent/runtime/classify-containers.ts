import type { ContainerId, MeshId } from '../../protocol/ids.ts';
import type { UnmanagedContainer } from '../../protocol/schemas/host.ts';
import type { EngineContainer } from '../docker/engine.ts';
import { type PortKey, portKey } from '../placement/core/ports.ts';
import type { ContainerAddresses, ContainerIdentity } from './core/container.ts';
import type { ObservedState } from './core/messages.ts';
import { decodeAddresses, decodeLabels } from './labels.ts';
import { observedStateOf } from './observed-state.ts';

interface OwnContainer {
  readonly identity: ContainerIdentity;
  readonly observed: ObservedState;
  readonly addresses: ContainerAddresses;
}

/** The engine's containers, split into managed and unmanaged ones. */
export interface ClassifiedContainers {
  readonly own: ReadonlyMap<ContainerId, OwnContainer>;
  readonly unmanaged: readonly UnmanagedContainer[];
  /** The host ports of running unmanaged containers. */
  readonly unmanagedPorts: ReadonlySet<PortKey>;
}

/** Splits containers into managed and unmanaged ones. Ids cannot repeat, because a managed container must also have the expected Docker id or name. */
export function classifyContainers(
  containers: readonly EngineContainer[],
  meshId: MeshId,
  engineIdOf: (id: ContainerId) => string | undefined,
): ClassifiedContainers {
  const own = new Map<ContainerId, OwnContainer>();
  const unmanaged: UnmanagedContainer[] = [];
  const unmanagedPorts = new Set<PortKey>();
  for (const container of containers) {
    const identity = decodeLabels(container, meshId, engineIdOf);
    if (identity !== undefined) {
      own.set(identity.containerId, {
        identity,
        observed: observedStateOf(container),
        addresses: decodeAddresses(container),
      });
      continue;
    }
    const running = observedStateOf(container).state === 'up';
    const { engineId, name, image, memoryBytes } = container;
    unmanaged.push({ engineId, name, image, running, memoryBytes });
    if (running) for (const port of container.ports) unmanagedPorts.add(portKey(port));
  }
  return { own, unmanaged, unmanagedPorts };
}
