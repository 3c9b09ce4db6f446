import type { CatalogView } from '../catalog/core/verdict.ts';
import type { StacksModuleDeps } from '../stacks/deps.ts';
import type { ForkSteps } from '../stacks/fork-steps.ts';

export type ForksModuleDeps = StacksModuleDeps & { readonly forkSteps: ForkSteps };

export type ForksDeps = ForksModuleDeps & { readonly records: CatalogView };
