import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { DeploysModuleDeps } from '../../stacks/deploys/deps.ts';
import type { SecretsPlatform } from '../../workloads/secrets/api.ts';
import type { DatabasesServices } from '../databases/index.ts';

export type LinksModuleDeps = DeploysModuleDeps & DatabasesServices & { readonly platform: SecretsPlatform };

export type LinksDeps = LinksModuleDeps & { readonly records: CatalogView };
