import type { MeshId } from '../../../protocol/ids.ts';
import type { PoolRecord } from '../../../protocol/schemas/fleet/machine-pool.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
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

/** Credentials are bound to their pool and driver, so that no change of a record can give them to another program. */
export const purposeOf = ({ name, driver }: Pick<PoolRecord, 'name' | 'driver'>): string =>
  `machine-pool/${name}/${driver}`;

/** Decrypts what a pool's driver needs. */
export const accessOf = ({ cipher, meshId }: PoolDeps, pool: PoolRecord): DriverAccess => ({
  driver: pool.driver,
  settings: pool.settings,
  credentials: JSON.parse(cipher.decrypt(pool.encryptedCredentials, purposeOf(pool))),
  tags: { 'shoal-mesh': meshId, 'shoal-pool': pool.name },
});
