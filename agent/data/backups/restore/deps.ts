import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { Blobs } from '../../../images/blobs/blobs.ts';
import type { BlobsServices } from '../../../images/blobs/index.ts';
import type { DeploysModuleDeps } from '../../../stacks/deploys/deps.ts';
import type { VolumesApi } from '../../../storage/volumes/api.ts';
import type { DatabasesServices } from '../../databases/index.ts';
import type { ForksApi } from '../../forks/api.ts';
import type { BackupsModuleDeps } from '../deps.ts';
import type { WalServices } from '../wal/index.ts';

export type RestoreModuleDeps = DeploysModuleDeps &
  BackupsModuleDeps &
  WalServices &
  DatabasesServices &
  BlobsServices & { readonly blobs: Blobs; readonly platform: ForksApi & VolumesApi };

export type RestoreDeps = RestoreModuleDeps & { readonly records: CatalogView };
