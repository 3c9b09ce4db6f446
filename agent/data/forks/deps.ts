import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { DeploysModuleDeps } from '../../stacks/deploys/deps.ts';

export type ForksModuleDeps = DeploysModuleDeps;

export type ForksDeps = ForksModuleDeps & { readonly records: CatalogView };
