import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { DatabasesServices } from '../databases/index.ts';
import type { SecretsPlatform } from '../../workloads/secrets/api.ts';
import type { StacksModuleDeps } from '../../stacks/deploys/deps.ts';

export type LinksModuleDeps = StacksModuleDeps & DatabasesServices & { readonly platform: SecretsPlatform };

export type LinksDeps = LinksModuleDeps & { readonly records: CatalogView };
