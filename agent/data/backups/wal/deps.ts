import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { Blobs } from '../../../images/blobs/blobs.ts';
import type { BlobsServices } from '../../../images/blobs/index.ts';
import type { Images } from '../../../images/registry/images.ts';
import type { ArchivesServices } from '../../../storage/archives/index.ts';
import type { RuntimeServices } from '../../../workloads/runtime/index.ts';
import type { DatabasesServices } from '../../databases/index.ts';
import type { BackupsModuleDeps } from '../deps.ts';

export type WalModuleDeps = BackupsModuleDeps &
  DatabasesServices &
  BlobsServices &
  Pick<ArchivesServices, 'archiveStore'> &
  Pick<RuntimeServices, 'engineCleaner' | 'confinementOf'> & { readonly blobs: Blobs; readonly images: Images };

export type WalDeps = WalModuleDeps & { readonly records: CatalogView };
