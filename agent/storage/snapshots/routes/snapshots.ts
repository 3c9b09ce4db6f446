import Type from 'typebox';
import { Name, VolumeName } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import {
  RestoreRequest,
  Snapshot,
  SnapshotSchedule,
  VolumeParams,
} from '../../../../protocol/schemas/storage/snapshot.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../../foundation/http/permission.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { SnapshotsPlatform } from '../api.ts';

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

  api.post('/v1/stacks/:stack/volumes/:volume/restore', {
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
});
