import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { MachinePool, MachinePoolRequest, PoolName } from '../../../protocol/schemas/fleet/machine-pool.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { ref } from '../../foundation/http/schemas.ts';
import type { MachinePoolsApi } from './api.ts';

const path = '/v1/machine-pools/:pool';
const params = Type.Object({ pool: PoolName });

/** Registers the API of machine pools. */
export const machinePoolRoutes = defineRoutes<MachinePoolsApi & CatalogApi>('hosts', (api, { platform }) => {
  api.get('/v1/machine-pools', {
    id: 'listMachinePools',
    needs: ['read', 'mesh'],
    description: 'Returns all pools, with their machines and problems.',
    returns: Type.Object({ items: Type.Array(ref(MachinePool)) }),
    handle: async () => ({ items: platform.machinePools.list() }),
  });

  api.put(path, {
    id: 'putMachinePool',
    needs: ['machine-pool.put', 'mesh'],
    description: 'Creates or replaces a pool. New settings and credentials are first tried with the provider.',
    params,
    body: MachinePoolRequest,
    example: {
      driver: 'hcloud',
      settings: { image: 'debian-12', type: 'cx22' },
      credentials: { HCLOUD_TOKEN: 'YOUR_TOKEN' },
      min: 0,
      max: 3,
      memoryCapacityBytes: 4_000_000_000,
      cpuMilli: 2_000,
    },
    returns: MachinePool,
    async handle(request, reply) {
      const { pool } = request.params;
      await run(platform, request, reply, platform.machinePools.putCommand(pool, request.body));
      const stored = platform.machinePools.list().find(({ name }) => name === pool);
      if (stored === undefined) throw new ShoalError('not-found', msg('machine-pools.not-found', { pool }));
      return stored;
    },
  });

  api.delete(path, {
    id: 'deleteMachinePool',
    needs: ['machine-pool.delete', 'mesh'],
    description: 'Starts to drain and delete the machines of a pool. The pool is deleted after the last one.',
    params,
    handle: (request, reply) =>
      run(platform, request, reply, { kind: 'machine-pool.delete', name: request.params.pool }),
  });
});
