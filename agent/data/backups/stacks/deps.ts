import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { Blobs } from '../../../images/blobs/blobs.ts';
import type { BlobsServices } from '../../../images/blobs/index.ts';
import type { DeploysModuleDeps } from '../../../stacks/deploys/deps.ts';
import type { StackRestores } from '../../../stacks/deploys/snapshots/index.ts';
import type { ForksApi } from '../../forks/api.ts';
import type { OffsiteRestoreModuleDeps } from '../offsite-restore/deps.ts';

export type StackBackupsModuleDeps = BlobsServices &
  OffsiteRestoreModuleDeps &
  DeploysModuleDeps & { readonly blobs: Blobs; readonly stackRestores: StackRestores; readonly platform: ForksApi };

export type StackBackupsDeps = StackBackupsModuleDeps & { readonly records: CatalogView };
