import type { HostId } from '../../../protocol/ids.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { BriefPauses } from '../../foundation/docker/brief-pauses.ts';
import type { DeploysModuleDeps } from '../../stacks/deploys/deps.ts';
import type { VolumesServices } from '../../storage/volumes/index.ts';
import type { NetworkServices } from '../../traffic/network/index.ts';
import type { RuntimeAdapters, RuntimeServices } from '../../workloads/runtime/index.ts';

export type AdoptionModuleDeps = DeploysModuleDeps &
  Pick<RuntimeAdapters, 'engine' | 'prober'> &
  Pick<RuntimeServices, 'fetchImage' | 'hostCalls'> &
  Pick<NetworkServices, 'network'> &
  Pick<VolumesServices, 'volumeHost'> & { readonly hostId: HostId; readonly briefPauses: BriefPauses };

export type AdoptionDeps = AdoptionModuleDeps & { readonly records: CatalogView };
