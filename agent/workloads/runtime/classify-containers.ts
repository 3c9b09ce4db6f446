import type { ContainerId, MeshId } from '../../../protocol/ids.ts';
import type { UnmanagedContainer } from '../../../protocol/schemas/foundation/host.ts';
import { extraName, extrasOf, MAIN, PAUSE } from '../../../protocol/workloads/extra-containers.ts';
import type { EngineContainer } from '../../foundation/docker/engine.ts';
import { type PortKey, portKey } from '../placement/core/ports.ts';
import type { ContainerAddresses, ContainerIdentity } from './core/container.ts';
import type { Seen } from './core/extras.ts';
import type { ObservedState } from './core/messages.ts';
import { decodeAddresses, decodeLabels, extraOf } from './labels.ts';
import { observedStateOf } from './observed-state.ts';

export interface OwnContainer {
  readonly identity: ContainerIdentity;
  readonly observed: ObservedState;
  readonly addresses: ContainerAddresses;
}

/** The engine's containers, split into managed and unmanaged ones. */
export interface ClassifiedContainers {
  readonly own: ReadonlyMap<ContainerId, OwnContainer>;
  /** The containers of each replica that has extra containers, whether or not its main container exists. */
  readonly extras: ReadonlyMap<ContainerId, Seen>;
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
  const extras = new Map<ContainerId, Map<string, ObservedState>>();
  const pauses = new Map<ContainerId, EngineContainer>();
  const unmanaged: UnmanagedContainer[] = [];
  const unmanagedPorts = new Set<PortKey>();
  for (const container of containers) {
    const extra = extraOf(container, meshId);
    if (
      extra !== undefined &&
      container.name.endsWith(extraName(extra.containerId.slice(-4).toLowerCase(), extra.name))
    ) {
      const seen = extras.get(extra.containerId) ?? new Map<string, ObservedState>();
      if (extra.name === PAUSE) pauses.set(extra.containerId, container);
      extras.set(extra.containerId, seen.set(extra.name, observedStateOf(container)));
      continue;
    }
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
    const { engineId, name, image, memoryLimitBytes } = container;
    unmanaged.push({ engineId, name, image, running, memoryBytes: memoryLimitBytes });
    if (running) for (const port of container.ports) unmanagedPorts.add(portKey(port));
  }
  for (const [id, main] of own) {
    if (extrasOf(main.identity.spec).length === 0) continue;
    extras.get(id)?.set(MAIN, main.observed);
    own.set(id, withNetworkOf(pauses.get(id), main));
  }
  return { own, extras, unmanaged, unmanagedPorts };
}

/** Docker reports a replica's ports and addresses on its pause container, and none on the main container. */
function withNetworkOf(
  pause: EngineContainer | undefined,
  { identity, observed, addresses }: OwnContainer,
): OwnContainer {
  const isDisconnected = Object.values(addresses).some((address) => pause?.addresses?.includes(address) === false);
  return { identity: { ...identity, ports: pause?.ports ?? [] }, observed: { ...observed, isDisconnected }, addresses };
}
