import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { DeploysModuleDeps } from '../../stacks/deploys/deps.ts';
import type { ForkSteps } from '../../stacks/deploys/fork-steps.ts';

export type ForksModuleDeps = DeploysModuleDeps & { readonly forkSteps: ForkSteps };

export type ForksDeps = ForksModuleDeps & { readonly records: CatalogView };
