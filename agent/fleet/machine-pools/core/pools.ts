import { msg } from '../../../../protocol/messages/message.ts';
import type { MachineRecord, PoolRecord } from '../../../../protocol/schemas/fleet/machine-pool.ts';
import {
  type CatalogView,
  type Refused,
  refuseField,
  timestamp,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { joinLabels } from '../../../foundation/hosts/core/join-labels.ts';
import { machineRecords, poolRecords, poolStateRecords } from '../records.ts';

export const poolsIn = (view: CatalogView): PoolRecord[] =>
  view.listReadable(poolRecords.prefix()).map(({ value }) => value);

export const machinesOf = (view: CatalogView, pool: string): MachineRecord[] =>
  view.list(machineRecords.prefix(pool)).map(({ value }) => value);

/** Returns what a pool's join tokens set for its hosts. */
export const hostSettingsOf = ({ name, labels, zone, cluster }: PoolRecord) => ({
  worker: true as const,
  labels: { ...labels, pool: name },
  ...(zone && { zone }),
  ...(cluster && { cluster }),
});

/** Refuses variables that could make a driver, or a program that it calls, run other code. */
export function refuseVariables(driver: string, names: readonly string[]): Refused | undefined {
  const prefix = driver === 'openstack' ? 'OS_' : `${driver.toUpperCase().replaceAll('-', '_')}_`;
  const name = names.find((each) => !each.startsWith(prefix) || /_(FILE|PATH|PAGER|CONFIG)$/.test(each));
  if (name === undefined) return undefined;
  return refuseField('invalid-request', '/credentials', msg('machine-pools.variable-refused', { name, prefix }));
}

/** Checks a new or changed pool. A put also ends its backoff, because something may have been repaired. */
export function putPool(before: PoolRecord | undefined, pool: PoolRecord, view: CatalogView): Refused | Write[] {
  const { name, min, max, driver } = pool;
  if (min > max) return refuseField('invalid-request', '/min', msg('machine-pools.min-above-max', { min, max }));
  if (before !== undefined && before.driver !== driver && machinesOf(view, name).length > 0)
    return refuseField('conflict', '/driver', msg('machine-pools.driver-in-use', { pool: name }));
  if (pool.labels?.pool !== undefined) return refuseField('invalid-request', '/labels', msg('machine-pools.own-label'));
  const checked = joinLabels(hostSettingsOf(pool), view);
  if (!checked.ok) return checked;
  const key = poolStateRecords.key(name);
  return pool === before && view.get(key)?.failure === undefined ? [] : [{ key, value: undefined }];
}

/** Marks a pool for deletion. The controller drains its machines first. */
export function deletePool(pool: PoolRecord): Write[] {
  // A put that is based on the earlier version would restore its size.
  const updatedAt = timestamp({ nowMs: Date.parse(pool.updatedAt) + 1 });
  return [{ key: poolRecords.key(pool), value: { ...pool, min: 0, max: 0, isDeleting: true, updatedAt } }];
}
