import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { MachineRecord, PoolRecord } from '../../../../protocol/schemas/fleet/machine-pool.ts';
import {
  accept,
  type CatalogView,
  type Refused,
  refuse,
  refuseField,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { joinLabels } from '../../../foundation/hosts/core/join-labels.ts';
import { machineRecords, poolRecords, poolStateRecords } from '../records.ts';

export const POOL_DEFAULTS = { idleMs: 600_000, joinTimeoutMs: 600_000, arch: 'amd64' } as const;

export const poolsIn = (view: CatalogView): PoolRecord[] => view.list(poolRecords.prefix()).map(({ value }) => value);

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

/** Creates or replaces a pool. That also ends its backoff, because the change may be the repair. */
export function putPool({ kind: _, ...pool }: CommandOf<'machine-pool.put'>, view: CatalogView): Verdict {
  const { name, min, max, driver } = pool;
  const before = view.get(poolRecords.key(name));
  if (min > max) return refuseField('invalid-request', '/min', msg('machine-pools.min-above-max', { min, max }));
  if (before === undefined && poolsIn(view).length >= limits.machinePools)
    return refuse('conflict', msg('machine-pools.too-many', { max: limits.machinePools }));
  if (before !== undefined && before.driver !== driver && machinesOf(view, name).length > 0)
    return refuseField('conflict', '/driver', msg('machine-pools.driver-in-use', { pool: name }));
  if (pool.labels?.pool !== undefined) return refuseField('invalid-request', '/labels', msg('machine-pools.own-label'));
  const checked = joinLabels(hostSettingsOf(pool), view);
  if (!checked.ok) return checked;
  return accept({}, { key: poolRecords.key(name), value: pool }, { key: poolStateRecords.key(name), value: undefined });
}

/** Marks a pool for deletion. The controller drains its machines first. */
export function deletePool({ name }: CommandOf<'machine-pool.delete'>, view: CatalogView): Verdict {
  const pool = view.get(poolRecords.key(name));
  if (pool === undefined) return refuse('not-found', msg('machine-pools.not-found', { pool: name }));
  return accept({}, { key: poolRecords.key(name), value: { ...pool, min: 0, max: 0, isDeleting: true } });
}
