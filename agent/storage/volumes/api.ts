import type { HostId } from '../../../protocol/ids.ts';
import type { Volume } from '../../../protocol/schemas/storage/volume.ts';
import type { PluginHost, PluginRequest, StoredPlugin } from '../../../protocol/schemas/storage/volume-plugin.ts';
import type { OperationsPlatform } from '../../foundation/operations/api.ts';

/** What routes use of the volumes module. */
export interface VolumesApi {
  readonly volumes: {
    /** Lists the volumes of one stack, or of all stacks. */
    list(stack?: string): readonly Volume[];
    /**
     * Returns the host that should get a volume's data. The volume need not exist.
     *
     * @param wanted the name or id of a host. Default: the volume's host if it is alive, otherwise a host that can run its apps
     * @param options `canBeSlow` accepts a live host that has not bid yet, for an operation that waits for the bid itself.
     * `chosen` has the hosts that the caller has picked for other volumes, by `stack/name`
     * @throws ShoalError not-found, host-unreachable, or unplaceable if its apps cannot run there
     */
    chooseHost(
      stack: string,
      name: string,
      wanted: string | undefined,
      signal: AbortSignal,
      options?: { readonly canBeSlow?: boolean; readonly chosen?: ReadonlyMap<string, HostId> },
    ): Promise<HostId>;
    /** Encrypts the driver options of a new volume. @throws ShoalError too-large */
    encryptPlugin(stack: string, name: string, plugin: PluginRequest): StoredPlugin;
    /** Returns what the live hosts report about a plugin. */
    pluginHosts(driver: string): readonly PluginHost[];
    /** Waits until all live hosts have checked a plugin, or for a few seconds. */
    whenPluginChecked(driver: string): Promise<void>;
  };
}

export type VolumesPlatform = VolumesApi & OperationsPlatform;
