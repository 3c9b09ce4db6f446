import type { AppsModuleDeps, AppsServices } from '../../apps/index.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import type { SnapshotStore } from '../../snapshots/snapshot-store.ts';
import type { VolumesApi } from '../../volumes/api.ts';
import type { VolumesAdapters, VolumesServices } from '../../volumes/index.ts';

export type StackSnapshotsModuleDeps = AppsModuleDeps &
  AppsServices &
  VolumesAdapters &
  VolumesServices & { readonly snapshotStore: SnapshotStore; readonly platform: VolumesApi };

export type StackSnapshotsDeps = StackSnapshotsModuleDeps & { readonly records: CatalogView };
