import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { DeploysModuleDeps } from '../../deploys/deps.ts';
import type { BuildsModuleDeps } from '../deps.ts';

export type GitStacksModuleDeps = DeploysModuleDeps &
  Pick<BuildsModuleDeps, 'git' | 'images' | 'engine'> & {
    /** The name of this host. */
    readonly name: string;
  };

export type GitStacksDeps = GitStacksModuleDeps & { readonly records: CatalogView };
