import type { UnlistedVolumes } from '../../../protocol/schemas/storage/unlisted-volume.ts';
import type { PluginReport } from '../../../protocol/schemas/storage/volume-plugin.ts';
import type { CreateContainer } from '../../foundation/docker/engine.ts';
import type { ContainerIdentity } from './core/container.ts';

/** What the runtime needs from the volumes module. */
export interface ContainerVolumes {
  /**
   * Finds or creates the volumes of a container that is about to be created, and returns their mounts.
   *
   * @param imagePaths the paths that its image declares as `VOLUME`
   * @throws ShoalError create-failed
   */
  mounts(
    identity: ContainerIdentity,
    imagePaths: readonly string[],
    signal: AbortSignal,
  ): Promise<CreateContainer['volumes']>;
  /** Calls `start` once the container may use its volumes. @throws ShoalError create-failed if it must not use them */
  guardStart(
    identity: ContainerIdentity,
    engineId: string,
    start: () => Promise<void>,
    signal: AbortSignal,
  ): Promise<void>;
  /** Records what a removed replica left in its volumes, before its replacement is placed. */
  afterRemove(identity: ContainerIdentity): Promise<void>;
  /** Checks whether a replica mounts a local volume, or writes to a path of this host. */
  hasLocalData(identity: ContainerIdentity): boolean;
  /** Returns the state of the allowed volume plugins on this host, for its record. */
  pluginReport(): PluginReport;
  /** Returns the Docker volumes that this host keeps without a record, for its record. */
  unlistedVolumes(): UnlistedVolumes;
}
