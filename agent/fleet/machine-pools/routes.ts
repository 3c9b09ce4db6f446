import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { MachinePool, MachinePoolRequest, PoolName } from '../../../protocol/schemas/fleet/machine-pool.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import { run } from '../../foundation/http/command.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { ref, responses } from '../../foundation/http/schemas.ts';
import type { MachinePoolsApi } from './api.ts';

const path = '/v1/machine-pools/:pool';
const tags = ['hosts'];
const params = Type.Object({ pool: PoolName });

/** Registers the API of machine pools. */
export const machinePoolRoutes: Routes<MachinePoolsApi & CatalogApi> = (app, { platform }) => {
  app.get(
    '/v1/machine-pools',
    {
      config: requires('read', 'mesh'),
      schema: {
        operationId: 'listMachinePools',
        description: 'Returns all pools, with their machines and problems.',
        tags,
        response: responses({ 200: Type.Object({ items: Type.Array(ref(MachinePool)) }) }),
      },
    },
    async () => ({ items: platform.machinePools.list() }),
  );

  app.put(
    path,
    {
      config: requires('machine-pool.put', 'mesh'),
      schema: {
        operationId: 'putMachinePool',
        description: 'Creates or replaces a pool. New settings and credentials are first tried with the provider.',
        tags,
        params,
        body: ref(MachinePoolRequest),
        response: responses({ 200: ref(MachinePool) }),
      },
    },
    async (request, reply) => {
      const { pool } = request.params;
      await run(platform, request, reply, platform.machinePools.putCommand(pool, request.body));
      const stored = platform.machinePools.list().find(({ name }) => name === pool);
      if (stored === undefined) throw new ShoalError('not-found', msg('machine-pools.not-found', { pool }));
      return stored;
    },
  );

  app.delete(
    path,
    {
      config: requires('machine-pool.delete', 'mesh'),
      schema: {
        operationId: 'deleteMachinePool',
        description: 'Starts to drain and delete the machines of a pool. The pool is deleted after the last one.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'machine-pool.delete', name: request.params.pool });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
