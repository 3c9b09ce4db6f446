import type { MeshId } from '../../../../protocol/ids.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { DeploysModuleDeps } from '../../../stacks/deploys/deps.ts';

export type SchedulesDeps = DeploysModuleDeps & { readonly meshId: MeshId; readonly records: CatalogView };
