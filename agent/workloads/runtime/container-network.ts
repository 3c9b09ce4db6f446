import type { ContainerId } from '../../../protocol/ids.ts';
import type { Message } from '../../../protocol/messages/message.ts';
import type { CreateContainer } from '../../foundation/docker/engine.ts';
import type { ContainerAddresses, ContainerIdentity } from './core/container.ts';

/** The fields of a create request that connect a container. */
export type NetworkSetup = Pick<CreateContainer, 'network' | 'resolver'>;

/** What the runtime needs from the network module. */
export interface ContainerNetwork {
  /** Returns why this host should not bid for containers at the moment, or undefined. */
  problem(): Message | undefined;
  /** Returns how many containers fit in this host's subnet, once that is known. */
  addressCount(): number | undefined;
  /**
   * Assigns the addresses of a container that is about to be created. Repeating it returns the same ones.
   *
   * @throws ShoalError create-failed
   */
  attach(identity: ContainerIdentity, signal: AbortSignal): Promise<NetworkSetup>;
  /** Registers the addresses of a container that was found on the engine. */
  track(identity: ContainerIdentity, addresses: ContainerAddresses): void;
  addressesOf(containerId: ContainerId): ContainerAddresses;
  /** Resolves once this host's firewall knows the container. @throws ShoalError create-failed */
  beforeStart(identity: ContainerIdentity, engineId: string, signal: AbortSignal): Promise<void>;
  /** Calls `start`, and binds the container's port on the bridge to its addresses. @throws ShoalError create-failed */
  guardStart(identity: ContainerIdentity, start: () => Promise<void>): Promise<void>;
  /** Sets up what needs the container's network namespace, which exists only while it runs. @throws ShoalError create-failed */
  afterStart(identity: ContainerIdentity, engineId: string, signal: AbortSignal): Promise<void>;
  /** Resolves once reachable hosts send the container no more traffic, and its requests have ended or `graceMs` has passed. */
  beforeStop(identity: ContainerIdentity, graceMs: number): Promise<void>;
  /** Frees the addresses of a container that no longer exists. */
  release(containerId: ContainerId): void;
}
