import type { AccessServices } from '../../foundation/access/index.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { DeploysModuleDeps } from '../../stacks/deploys/deps.ts';
import type { RestoresApi } from '../backups/restore/api.ts';
import type { DatabasesServices } from '../databases/index.ts';
import type { StackImages } from './core/stack-images.ts';

export type UpdatesModuleDeps = DeploysModuleDeps &
  AccessServices &
  DatabasesServices & { readonly platform: RestoresApi };

export type UpdatesDeps = UpdatesModuleDeps & {
  readonly records: CatalogView;
  /** Reads the upstream images of a stack, with its settings and its progress. */
  imagesOf(stack: string): StackImages;
};
