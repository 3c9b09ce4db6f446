import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { clusterRecords } from '../../foundation/hosts/records.ts';
import { deletePool, putPool } from './core/pools.ts';
import { poolRecords, STEWARD_KEY } from './records.ts';

const onMesh = { resource: meshResource, stewardKey: () => STEWARD_KEY };

export const poolCommands = [
  defineCommand('machine-pool.put', {
    ...onMesh,
    references: ({ name, cluster }) => [poolRecords.key(name), ...(cluster ? [clusterRecords.key(cluster)] : [])],
    decide: putPool,
    event: ({ name, min, max }) => ({ kind: 'pool.set', message: msg('machine-pools.set', { pool: name, min, max }) }),
  }),
  defineCommand('machine-pool.delete', {
    ...onMesh,
    references: ({ name }) => [poolRecords.key(name)],
    decide: deletePool,
    event: ({ name }) => ({ kind: 'pool.deleting', message: msg('machine-pools.deleting', { pool: name }) }),
  }),
];
