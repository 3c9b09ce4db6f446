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
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { SnapshotsPlatform } from '../api.ts';

const tags = ['snapshots'];
const path = '/v1/stacks/:stack/volumes/:volume';
const querystring = query({ ...pageQuery, stack: Type.Optional(Name), volume: Type.Optional(VolumeName) });
const CHOOSE_HOST_MS = 15_000;

export const snapshotRoutes: Routes<SnapshotsPlatform> = (app, { platform }) => {
  app.get(
    '/v1/snapshots',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listSnapshots',
        description: 'Lists snapshots, oldest first, including those of deleted volumes.',
        tags,
        querystring,
        response: responses({ 200: pageOf(Snapshot) }),
      },
    },
    (request) =>
      pageOfItems(
        inReadableStacks(request, platform.snapshots.list(request.query.stack, request.query.volume)),
        ({ id }) => id,
        request.query,
      ),
  );

  app.post(
    `${path}/snapshots`,
    {
      config: requires('snapshot.create', 'stack'),
      schema: {
        operationId: 'createSnapshot',
        tags,
        params: VolumeParams,
        body: ref(SnapshotRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) =>
      runOperation(platform, request, reply, { kind: 'snapshot.create', ...request.params, ...request.body }),
  );

  app.post(
    `${path}/restore`,
    {
      config: requires('snapshot.restore', 'stack'),
      schema: {
        operationId: 'restoreSnapshot',
        description: "Replaces a volume's data with a snapshot. Creates the volume if needed.",
        tags,
        params: VolumeParams,
        body: ref(RestoreRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
      const { stack, volume } = request.params;
      const { to, ...source } = request.body;
      const toHostId = await platform.volumes.chooseHost(stack, volume, to, deadlineAfter(CHOOSE_HOST_MS));
      return runOperation(platform, request, reply, { kind: 'snapshot.restore', stack, volume, toHostId, ...source });
    },
  );

  app.delete(
    '/v1/stacks/:stack/volume-snapshots/:snapshot',
    {
      config: requires('snapshot.delete', 'stack'),
      schema: {
        operationId: 'deleteSnapshot',
        tags,
        params: SnapshotParams,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'snapshot.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.get(
    '/v1/snapshot-schedules',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listSnapshotSchedules',
        description: 'Lists schedules. With `volume`, returns the one that applies to it.',
        tags,
        querystring,
        response: responses({ 200: pageOf(SnapshotSchedule) }),
      },
    },
    (request) =>
      pageOfItems(
        inReadableStacks(request, platform.snapshots.schedules(request.query.stack, request.query.volume)),
        ({ stack, volume }) => `${stack}/${volume}`,
        request.query,
      ),
  );

  app.put(
    `${path}/schedule`,
    {
      config: requires('snapshot.schedule', 'stack'),
      schema: {
        operationId: 'setSnapshotSchedule',
        description: 'Sets a schedule. That of `data` also applies to each `data@N` that has none of its own.',
        tags,
        params: VolumeParams,
        body: ref(SnapshotScheduleRequest),
        response: responses({ 200: ref(SnapshotSchedule) }),
      },
    },
    async (request, reply) =>
      (await run(platform, request, reply, { kind: 'snapshot.schedule', ...request.params, ...request.body })).body,
  );

  app.delete(
    `${path}/schedule`,
    {
      config: requires('snapshot.unschedule', 'stack'),
      schema: {
        operationId: 'deleteSnapshotSchedule',
        description: 'Deletes a schedule. Its snapshots are kept.',
        tags,
        params: VolumeParams,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'snapshot.unschedule', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
