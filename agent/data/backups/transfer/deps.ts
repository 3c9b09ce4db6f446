import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { Blobs } from '../../../images/blobs/blobs.ts';
import type { Images } from '../../../images/registry/images.ts';
import type { DeploysModuleDeps } from '../../../stacks/deploys/deps.ts';
import type { BackupsModuleDeps } from '../deps.ts';
export type TransferModuleDeps = BackupsModuleDeps &
  DeploysModuleDeps & { readonly blobs: Blobs; readonly images: Images };

export type TransferDeps = TransferModuleDeps & { readonly records: CatalogView };
