import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { WithExtensions } from '../../foundation/lib/extensions.ts';
import type { JobsApi } from '../../inspection/jobs/api.ts';
import type { LogsApi } from '../../inspection/logs/api.ts';
import type { Seeds } from '../../storage/archives/seeds.ts';
import type { IngressApi } from '../../traffic/ingress/api.ts';
import type { IngressServices } from '../../traffic/ingress/index.ts';
import type { AppsPlatform } from '../../workloads/apps/api.ts';
import type { AppsModuleDeps } from '../../workloads/apps/index.ts';
import type { HostView } from '../../workloads/placement/core/filter.ts';
import type { SecretsServices } from '../../workloads/secrets/index.ts';

/** A stack does nothing that a user could not do by hand, so it works mostly through the API of the other modules. */
export type DeploysModuleDeps = AppsModuleDeps &
  WithExtensions &
  IngressServices &
  SecretsServices & {
    readonly platform: AppsPlatform & IngressApi & JobsApi & LogsApi;
    /** Returns the hosts that machine pools could add. That module is created later. */
    readonly newMachines?: () => readonly HostView[];
    readonly seeds: Seeds;
  };

export type StacksDeps = DeploysModuleDeps & { readonly records: CatalogView };
