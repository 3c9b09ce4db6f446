import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { DeploysModuleDeps } from '../../stacks/deploys/deps.ts';

export type ForksDeps = DeploysModuleDeps & { readonly records: CatalogView };
