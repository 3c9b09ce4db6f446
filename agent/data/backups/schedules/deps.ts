import type { MeshId } from '../../../../protocol/ids.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { DeploysModuleDeps } from '../../../stacks/deploys/deps.ts';
import type { ArchivesServices } from '../../../storage/archives/index.ts';

export type SchedulesDeps = DeploysModuleDeps &
  Pick<ArchivesServices, 'archiveStore'> & { readonly meshId: MeshId; readonly records: CatalogView };
