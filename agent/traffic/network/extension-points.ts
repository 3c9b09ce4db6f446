import type { NetworkCheck } from '../../../protocol/schemas/traffic/network.ts';
import type { ExtraAttachment } from '../../foundation/docker/engine.ts';
import { definePoint, defineProvider } from '../../foundation/lib/extensions.ts';
import type { ContainerIdentity } from '../../workloads/runtime/core/container.ts';
import type { PublicDns } from './core/public-dns.ts';
import type { NetworkExtension } from './network-extension.ts';

export const networkExtension = definePoint<NetworkExtension>({
  name: 'network.networkExtension',
  description: "Adds rules to this host's network, and follows the endpoints of apps. Workers do not use it",
});

/**
 * Call `network.wake()` when the result may have changed. An implementation gets what is served now, also after a restart of the agent,
 * to fill in for hosts that have not reported yet.
 */
export const publicDnsSource = defineProvider<(served: PublicDns | undefined) => PublicDns | undefined>({
  name: 'network.publicDnsSource',
  description: 'Makes this host a name server while it returns DNS zones',
  default: () => undefined,
});

/** A check must limit its own duration. */
export const networkCheck = definePoint<() => Promise<readonly NetworkCheck[]>>({
  name: 'network.networkCheck',
  description: "Adds checks to the diagnosis of this host's network",
});

/** Docker's own networks on this host, which an app joins besides the container network. */
export interface OutsideNetworks {
  networksOf(container: ContainerIdentity): readonly (Pick<ExtraAttachment, 'aliases'> & { readonly name: string })[];
  /** Returns the addresses of the other containers on them, by lowercase name. Call `network.wake()` when they change. */
  namesFor(container: ContainerIdentity): Readonly<Record<string, string>>;
}

export const outsideNetworks = definePoint<OutsideNetworks>({
  name: 'network.outsideNetworks',
  description: "Connects a container to Docker's own networks, and names the containers on them",
});
