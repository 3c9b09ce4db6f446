import type { MeshId } from '../../../protocol/ids.ts';
import type { PoolRecord } from '../../../protocol/schemas/fleet/machine-pool.ts';
import { machinePools } from '../../../protocol/schemas/fleet/machine-pool.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import { decryptSecrets } from '../../foundation/resources/secrets.ts';
import type { AppsModuleDeps } from '../../workloads/apps/index.ts';
import type { BootstrapServices } from '../bootstrap/index.ts';
import type { DriverAccess, PoolDriver } from './pool-driver.ts';

export interface MachinePoolsAdapters {
  readonly poolDriver: PoolDriver;
}

export type MachinePoolsModuleDeps = AppsModuleDeps &
  BootstrapServices &
  MachinePoolsAdapters & { readonly meshId: MeshId };

export type PoolDeps = MachinePoolsModuleDeps & { readonly records: CatalogView };

/** Decrypts what a pool's driver needs. */
export const accessOf = (
  { cipher, meshId }: PoolDeps,
  pool: Pick<PoolRecord, 'name' | 'driver' | 'settings' | 'encrypted'>,
): DriverAccess => ({
  driver: pool.driver,
  settings: pool.settings ?? {},
  credentials: decryptSecrets(cipher, machinePools, pool).credentials ?? {},
  tags: { 'shoal-mesh': meshId, 'shoal-pool': pool.name },
});
