import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { StacksModuleDeps } from '../../stacks/deploys/deps.ts';
import type { ForkSteps } from '../../stacks/deploys/fork-steps.ts';

export type ForksModuleDeps = StacksModuleDeps & { readonly forkSteps: ForkSteps };

export type ForksDeps = ForksModuleDeps & { readonly records: CatalogView };
