import type { MeshId } from '../../../../protocol/ids.ts';
import type { AccessServices } from '../../../foundation/access/index.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { VolumesAdapters, VolumesServices } from '../../../storage/volumes/index.ts';
import type { DnsApi } from '../../../traffic/dns/api.ts';
import type { IngressApi } from '../../../traffic/ingress/api.ts';
import type { AppsModuleDeps, AppsServices } from '../../../workloads/apps/index.ts';
import type { RuntimeServices } from '../../../workloads/runtime/index.ts';
import type { OffsiteAdapters } from '../offsite/index.ts';

export type OffsiteRestoreModuleDeps = AccessServices &
  AppsModuleDeps &
  AppsServices &
  OffsiteAdapters &
  Pick<RuntimeServices, 'freeDiskBytes'> &
  VolumesAdapters &
  VolumesServices & { readonly meshId: MeshId; readonly platform: DnsApi & IngressApi };

export type OffsiteRestoreDeps = OffsiteRestoreModuleDeps & { readonly records: CatalogView };
