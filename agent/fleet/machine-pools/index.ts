import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { isAlive } from '../../../protocol/foundation/host-status.ts';
import { msg, optionalMessage, toDetail } from '../../../protocol/messages/message.ts';
import type { TypeOf } from '../../../protocol/resources/resource.ts';
import { type MachinePool, machinePools, POOL_DETAIL_LENGTH } from '../../../protocol/schemas/fleet/machine-pool.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { commandHandler } from '../../foundation/catalog/extension-points.ts';
import { problemCheck } from '../../foundation/hosts/extension-points.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { defineCall, NoFields } from '../../foundation/mesh/define-call.ts';
import { type HooksOf, serveResource } from '../../foundation/resources/serve-resource.ts';
import { deletePool, machinesOf, putPool, refuseVariables } from './core/pools.ts';
import { accessOf, type MachinePoolsModuleDeps, type PoolDeps } from './deps.ts';
import { MachineRequests } from './machine-requests.ts';
import { MeshPoolDriver } from './mesh-pool-driver.ts';
import { keptHosts, newMachines } from './observe-hosts.ts';
import { PoolController } from './pool-controller.ts';
import { machineRecords, poolRecords, poolStateRecords, STEWARD_KEY } from './records.ts';

export type { MachinePoolsAdapters } from './deps.ts';

/** What the HTTP API uses of machine pools. */
export interface MachinePoolsApi {
  /** Adds the machines and the problems to pools. */
  withPoolStatus(pools: readonly TypeOf<typeof machinePools, 'summary'>[]): MachinePool[];
}

const hooks: HooksOf<typeof machinePools, MachinePoolsApi> = {
  stewardKey: STEWARD_KEY,
  references: ({ cluster }) => (cluster ? [clusterRecords.key(cluster)] : []),
  prepare(values, { before }) {
    const refused = refuseVariables(values.driver, Object.keys(values.credentials ?? {}));
    if (refused) throw new ShoalError(refused.code, refused.codedDetail, { fieldErrors: refused.fieldErrors });
    // Only a new size takes back a deletion.
    return before?.isDeleting && values.max === 0 ? { ...values, isDeleting: true } : values;
  },
  decide: ({ before, after }, view) => (after ? putPool(before, after, view) : before && deletePool(before)),
  present: (pools, { platform }) => platform.withPoolStatus(pools),
};

export const machinePoolsModule = {
  records: [machineRecords, poolStateRecords],
  resources: [serveResource(machinePools, hooks)],
  adds: { problemCheck, putPool: commandHandler('machine-pool.put') },
};

const checkCall = defineCall('machine-pools.check', {
  request: machinePools.commands[0],
  response: NoFields,
  timeoutMs: 20_000,
});

/** Creates the services that grow and shrink machine pools. */
export function createMachinePoolsModule(base: MachinePoolsModuleDeps) {
  const deps: PoolDeps = { ...base, poolDriver: new MeshPoolDriver(base), records: catalogViewOf(base.catalog) };
  const { records, runner, calls, view } = deps;
  const requests = new MachineRequests(deps, new PoolController(deps));

  calls.serve(checkCall, async (pool) => {
    const listed = await deps.poolDriver.list(accessOf(deps, pool)).catch((error: unknown) => {
      throw new ShoalError('invalid-request', messageOfError(error));
    });
    // In another account or region, the list is empty without an error.
    const running = machinesOf(records, pool.name).filter(({ hostId }) => hostId && isAlive(view.host(hostId)?.status));
    const lost = running.find(({ providerId }) => providerId && !listed.some(({ id }) => id === providerId));
    if (lost !== undefined) throw new ShoalError('conflict', msg('machine-pools.would-lose', { name: lost.name }));
    return {};
  });

  const api: MachinePoolsApi = { withPoolStatus: (pools) => withStatus(deps, pools) };
  const adds: Implementations<typeof machinePoolsModule.adds> = {
    problemCheck: ({ records }) =>
      records.listReadable(poolStateRecords.prefix()).flatMap(({ key, value: { problems } }) => {
        const pool = key.slice(poolStateRecords.prefix().length);
        const reason = optionalMessage(problems[0]);
        return reason
          ? { kind: 'pool.failing', subject: pool, message: msg('machine-pools.problem', { pool, reason }) }
          : [];
      }),
    putPool: async (command, context) => {
      const accessIn = (pool?: Parameters<typeof accessOf>[1]) =>
        pool && canonicalJson([pool.driver, pool.settings ?? {}, pool.encrypted ?? {}]);
      // The size must be changeable while the provider is down.
      if (accessIn(command) !== accessIn(records.get(poolRecords.key(command))))
        await calls.call(view.stewardOf(STEWARD_KEY) ?? deps.hostId, checkCall, command, { signal: context.signal });
      return runner.submit(command, context);
    },
  };
  return {
    services: { machineRequests: requests, addableHosts: () => newMachines(deps) },
    api,
    adds,
  };
}

function withStatus(deps: PoolDeps, pools: readonly TypeOf<typeof machinePools, 'summary'>[]): MachinePool[] {
  const { records, view } = deps;
  const kept = pools.length > 0 ? keptHosts(deps) : undefined;
  const paused = view.conditions().majority ? [] : [toDetail(msg('machine-pools.no-majority'))];
  return pools.map((pool) => ({
    ...pool,
    problems: [...paused, ...(records.get(poolStateRecords.key(pool.name))?.problems ?? [])],
    machines: machinesOf(records, pool.name).map(({ pool: _pool, tokenId: _token, drainId: _drain, ...machine }) => {
      const keptFor = kept?.get(machine.hostId ?? '');
      return { ...machine, ...(keptFor && { keptFor: toDetail(keptFor, POOL_DETAIL_LENGTH) }) };
    }),
  }));
}
