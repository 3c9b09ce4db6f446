import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { VolumesServices } from '../../../storage/volumes/index.ts';
import type { DnsApi } from '../../../traffic/dns/api.ts';
import type { IngressApi } from '../../../traffic/ingress/api.ts';
import type { AppsModuleDeps, AppsServices } from '../../../workloads/apps/index.ts';

export type MeshRestoreModuleDeps = AppsModuleDeps &
  AppsServices &
  VolumesServices & { readonly platform: DnsApi & IngressApi };

export type MeshRestoreDeps = MeshRestoreModuleDeps & { readonly records: CatalogView };
