import type { Blobs } from '../../blobs/blobs.ts';
import type { BlobsServices } from '../../blobs/index.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import type { ForksApi } from '../../forks/api.ts';
import type { StacksModuleDeps } from '../../stacks/deps.ts';
import type { StackRestores } from '../../stacks/snapshots/index.ts';
import type { RecoveryModuleDeps } from '../recovery/deps.ts';

export type StackBackupsModuleDeps = BlobsServices &
  RecoveryModuleDeps &
  StacksModuleDeps & { readonly blobs: Blobs; readonly stackRestores: StackRestores; readonly platform: ForksApi };

export type StackBackupsDeps = StackBackupsModuleDeps & { readonly records: CatalogView };
