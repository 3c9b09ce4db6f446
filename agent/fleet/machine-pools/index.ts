import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import { type MachinePool, POOL_DETAIL_LENGTH, PoolRecord } from '../../../protocol/schemas/fleet/machine-pool.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { commandHandler } from '../../foundation/catalog/extension-points.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import type { Implementations } from '../../foundation/lib/extensions.ts';
import { defineCall, NoFields } from '../../foundation/mesh/define-call.ts';
import type { MachinePoolsApi } from './api.ts';
import { poolCommands } from './commands.ts';
import { machinesOf, poolsIn, refuseVariables } from './core/pools.ts';
import { accessOf, type MachinePoolsModuleDeps, type PoolDeps, purposeOf } from './deps.ts';
import { MachineRequests } from './machine-requests.ts';
import { MeshPoolDriver } from './mesh-pool-driver.ts';
import { keptHosts, newMachines } from './observe-hosts.ts';
import { PoolController } from './pool-controller.ts';
import { machineRecords, poolRecords, poolStateRecords, STEWARD_KEY } from './records.ts';
import { machinePoolRoutes } from './routes.ts';

export type { MachinePoolsAdapters } from './deps.ts';

export const machinePoolsModule = {
  records: [poolRecords, machineRecords, poolStateRecords],
  commands: poolCommands,
  routes: [machinePoolRoutes],
  adds: { putPool: commandHandler('machine-pool.put') },
};

const checkCall = defineCall('machine-pools.check', { request: PoolRecord, response: NoFields, timeoutMs: 20_000 });

/** Creates the services that grow and shrink machine pools. */
export function createMachinePoolsModule(base: MachinePoolsModuleDeps) {
  const deps: PoolDeps = { ...base, poolDriver: new MeshPoolDriver(base), records: catalogViewOf(base.catalog) };
  const { records, runner, calls, view, cipher } = deps;
  const requests = new MachineRequests(deps, new PoolController(deps));

  calls.serve(checkCall, async (pool) => {
    const listed = await deps.poolDriver.list(accessOf(deps, pool)).catch((error: unknown) => {
      throw new ShoalError('invalid-request', messageOfError(error));
    });
    // In another account or region, the list is empty without an error.
    const running = machinesOf(records, pool.name).filter(
      ({ hostId }) => hostId && view.host(hostId)?.status === 'alive',
    );
    const lost = running.find(({ providerId }) => providerId && !listed.some(({ id }) => id === providerId));
    if (lost !== undefined) throw new ShoalError('conflict', msg('machine-pools.would-lose', { name: lost.name }));
    return {};
  });

  const api: MachinePoolsApi = {
    machinePools: {
      list: () => listPools(deps),
      putCommand(name, { credentials, ...settings }) {
        const refused = refuseVariables(settings.driver, Object.keys(credentials ?? {}));
        if (refused) throw new ShoalError(refused.code, refused.codedDetail, { fieldErrors: refused.fieldErrors });
        const before = records.get(poolRecords.key(name));
        const encryptedCredentials =
          credentials === undefined && before?.driver === settings.driver
            ? before.encryptedCredentials
            : cipher.encrypt(JSON.stringify(credentials ?? {}), purposeOf({ name, ...settings }));
        return { kind: 'machine-pool.put', name, ...settings, encryptedCredentials };
      },
    },
  };
  const adds: Implementations<typeof machinePoolsModule.adds> = {
    putPool: async (command, context) => {
      const { kind: _, ...pool } = command;
      const accessIn = (each?: PoolRecord) =>
        each && canonicalJson([each.driver, each.settings, each.encryptedCredentials]);
      // The size must be changeable while the provider is down.
      if (accessIn(pool) !== accessIn(records.get(poolRecords.key(pool.name))))
        await calls.call(view.stewardOf(STEWARD_KEY) ?? deps.hostId, checkCall, pool, { signal: context.signal });
      return runner.submit(command, context);
    },
  };
  return {
    services: { machineRequests: requests, addableHosts: () => newMachines(deps) },
    api,
    adds,
  };
}

function listPools(deps: PoolDeps): MachinePool[] {
  const { records, view } = deps;
  const pools = poolsIn(records);
  const kept = pools.length > 0 ? keptHosts(deps) : undefined;
  const paused = view.conditions().majority ? [] : [toDetail(msg('machine-pools.no-majority'))];
  return pools.map(({ encryptedCredentials: _, ...pool }) => ({
    ...pool,
    problems: [...paused, ...(records.get(poolStateRecords.key(pool.name))?.problems ?? [])],
    machines: machinesOf(records, pool.name).map(({ pool: _pool, tokenId: _token, drainId: _drain, ...machine }) => {
      const keptFor = kept?.get(machine.hostId ?? '');
      return { ...machine, ...(keptFor && { keptFor: toDetail(keptFor, POOL_DETAIL_LENGTH) }) };
    }),
  }));
}
