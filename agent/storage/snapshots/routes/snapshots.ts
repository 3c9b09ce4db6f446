import Type from 'typebox';
import { Name, VolumeName } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import {
  RestoreRequest,
  Snapshot,
  SnapshotParams,
  SnapshotRequest,
  SnapshotSchedule,
  SnapshotScheduleRequest,
  VolumeParams,
} from '../../../../protocol/schemas/storage/snapshot.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../../foundation/http/permission.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { SnapshotsPlatform } from '../api.ts';

const path = '/v1/stacks/:stack/volumes/:volume';
const CHOOSE_HOST_MS = 15_000;

export const snapshotRoutes = defineRoutes<SnapshotsPlatform>('snapshots', (api, { platform }) => {
  api.list('/v1/snapshots', {
    id: 'listSnapshots',
    needs: ['read', 'stack'],
    description: 'Lists snapshots, oldest first, including those of deleted volumes.',
    query: { stack: Type.Optional(Name), volume: Type.Optional(VolumeName) },
    item: Snapshot,
    handle: (request) => inReadableStacks(request, platform.snapshots.list(request.query.stack, request.query.volume)),
    keyOf: ({ id }) => id,
  });

  api.post(`${path}/snapshots`, {
    id: 'createSnapshot',
    needs: ['snapshot.create', 'stack'],
    params: VolumeParams,
    body: SnapshotRequest,
    example: { stop: true },
    returns: { 202: Operation },
    handle: (request, reply) =>
      runOperation(platform, request, reply, { kind: 'snapshot.create', ...request.params, ...request.body }),
  });

  api.post(`${path}/restore`, {
    id: 'restoreSnapshot',
    needs: ['snapshot.restore', 'stack'],
    description: "Replaces a volume's data with a snapshot. Creates the volume if needed.",
    params: VolumeParams,
    body: RestoreRequest,
    example: { to: 'h2' },
    returns: { 202: Operation },
    async handle(request, reply) {
      const { stack, volume } = request.params;
      const { to, ...source } = request.body;
      const toHostId = await platform.volumes.chooseHost(stack, volume, to, deadlineAfter(CHOOSE_HOST_MS));
      return runOperation(platform, request, reply, { kind: 'snapshot.restore', stack, volume, toHostId, ...source });
    },
  });

  api.delete('/v1/stacks/:stack/volume-snapshots/:snapshot', {
    id: 'deleteSnapshot',
    needs: ['snapshot.delete', 'stack'],
    params: SnapshotParams,
    handle: (request, reply) => run(platform, request, reply, { kind: 'snapshot.delete', ...request.params }),
  });

  api.list('/v1/snapshot-schedules', {
    id: 'listSnapshotSchedules',
    needs: ['read', 'stack'],
    description: 'Lists schedules. With `volume`, returns the one that applies to it.',
    query: { stack: Type.Optional(Name), volume: Type.Optional(VolumeName) },
    item: SnapshotSchedule,
    handle: (request) =>
      inReadableStacks(request, platform.snapshots.schedules(request.query.stack, request.query.volume)),
    keyOf: ({ stack, volume }) => `${stack}/${volume}`,
  });

  api.put(`${path}/schedule`, {
    id: 'setSnapshotSchedule',
    needs: ['snapshot.schedule', 'stack'],
    description: 'Sets a schedule. That of `data` also applies to each `data@N` that has none of its own.',
    params: VolumeParams,
    body: SnapshotScheduleRequest,
    example: { schedule: { expression: '0 3 * * *', timeZone: 'Europe/Berlin' }, keep: 7 },
    returns: SnapshotSchedule,
    handle: async (request, reply) =>
      (await run(platform, request, reply, { kind: 'snapshot.schedule', ...request.params, ...request.body })).body,
  });

  api.delete(`${path}/schedule`, {
    id: 'deleteSnapshotSchedule',
    needs: ['snapshot.unschedule', 'stack'],
    description: 'Deletes a schedule. Its snapshots are kept.',
    params: VolumeParams,
    handle: (request, reply) => run(platform, request, reply, { kind: 'snapshot.unschedule', ...request.params }),
  });
});
