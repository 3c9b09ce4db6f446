import type { AccessServices } from '../../access/index.ts';
import type { AppsPlatform } from '../../apps/api.ts';
import type { AppsModuleDeps } from '../../apps/index.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import type { SecretsServices } from '../../secrets/index.ts';
import type { Git } from '../source/git.ts';

export type TriggersModuleDeps = AppsModuleDeps &
  AccessServices &
  SecretsServices & { readonly git: Git; readonly platform: Pick<AppsPlatform, 'images'> };

export type TriggersDeps = TriggersModuleDeps & { readonly records: CatalogView };
