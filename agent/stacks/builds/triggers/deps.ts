import type { AccessServices } from '../../../foundation/access/index.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import type { AppsPlatform } from '../../../workloads/apps/api.ts';
import type { AppsModuleDeps } from '../../../workloads/apps/index.ts';
import type { SecretsServices } from '../../../workloads/secrets/index.ts';
import type { Git } from '../source/git.ts';

export type TriggersModuleDeps = AppsModuleDeps &
  AccessServices &
  SecretsServices & { readonly git: Git; readonly platform: Pick<AppsPlatform, 'images'> };

export type TriggersDeps = TriggersModuleDeps & { readonly records: CatalogView };
