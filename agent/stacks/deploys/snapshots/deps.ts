import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { SnapshotStore } from '../../../storage/snapshots/snapshot-store.ts';
import type { VolumesApi } from '../../../storage/volumes/api.ts';
import type { VolumesAdapters, VolumesServices } from '../../../storage/volumes/index.ts';
import type { AppsModuleDeps, AppsServices } from '../../../workloads/apps/index.ts';

export type StackSnapshotsModuleDeps = AppsModuleDeps &
  AppsServices &
  VolumesAdapters &
  VolumesServices & { readonly snapshotStore: SnapshotStore; readonly platform: VolumesApi };

export type StackSnapshotsDeps = StackSnapshotsModuleDeps & { readonly records: CatalogView };
