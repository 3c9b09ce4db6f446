import type { AccessServices } from '../../../foundation/access/index.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { GitStacksModuleDeps } from '../git-stacks/deps.ts';

export type TriggersModuleDeps = GitStacksModuleDeps & AccessServices;

export type TriggersDeps = TriggersModuleDeps & { readonly records: CatalogView };
