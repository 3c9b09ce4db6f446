import type { HostId } from '../../../protocol/ids.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { MeshServices } from '../../foundation/mesh/index.ts';
import type { OperationsServices } from '../../foundation/operations/index.ts';
import type { WithVolumePlacement } from '../../workloads/apps/core/deploy/version-volumes.ts';
import type { WhatIfServices } from '../whatif/index.ts';
import type { RebootsAdapters } from './serve-machine.ts';

export type RebootsModuleDeps = RebootsAdapters &
  MeshServices &
  CatalogServices &
  EventsServices &
  HostsServices &
  OperationsServices &
  WithVolumePlacement &
  WhatIfServices & { readonly hostId: HostId; readonly clock: Clock };

export type RebootsDeps = RebootsModuleDeps & { readonly records: CatalogView };
