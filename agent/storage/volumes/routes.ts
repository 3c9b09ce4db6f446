import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { AppName, Name, VolumeName } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import {
  Volume,
  VolumeChange,
  VolumeMoveRequest,
  VolumeRequest,
  VolumeResetRequest,
} from '../../../protocol/schemas/storage/volume.ts';
import { run } from '../../foundation/http/command.ts';
import { pageOfItems } from '../../foundation/http/pages.ts';
import { inReadableStacks, requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { VolumesPlatform } from './api.ts';

const tags = ['volumes'];
const path = '/v1/stacks/:stack/volumes/:volume';
const params = Type.Object({ stack: Name, volume: VolumeName });
type Params = Type.Static<typeof params>;
const CHOOSE_HOST_MS = 15_000;

export const volumeRoutes: Routes<VolumesPlatform> = (app, { platform }) => {
  const find = ({ stack, volume }: Params): Volume => {
    const found = platform.volumes.list(stack).find(({ name }) => name === volume);
    if (found !== undefined) return found;
    throw new ShoalError('not-found', msg('volumes.not-found', { volume: `${stack}/${volume}` }));
  };
  const chooseHost = ({ stack, volume }: Params, wanted: string | undefined, { canBeSlow = false } = {}) =>
    platform.volumes.chooseHost(stack, volume, wanted, deadlineAfter(CHOOSE_HOST_MS), { canBeSlow });

  app.get(
    '/v1/volumes',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listVolumes',
        tags,
        querystring: query({
          ...pageQuery,
          stack: Type.Optional(Name),
          app: Type.Optional(AppName),
          host: Type.Optional(Type.String({ maxLength: 128 })),
        }),
        response: responses({ 200: pageOf(Volume) }),
      },
    },
    (request) => {
      const { query } = request;
      const volumes = platform.volumes
        .list(query.stack)
        .filter(({ users }) => query.app === undefined || users.some((user) => user.app === query.app))
        .filter(({ hostId, hostName }) => query.host === undefined || [hostId, hostName].includes(query.host));
      return pageOfItems(inReadableStacks(request, volumes), ({ stack, name }) => `${stack}/${name}`, query);
    },
  );

  app.get(
    path,
    {
      config: requires('read', 'stack'),
      schema: { operationId: 'getVolume', tags, params, response: responses({ 200: ref(Volume) }) },
    },
    (request) => find(request.params),
  );

  app.post(
    '/v1/stacks/:stack/volumes',
    {
      config: requires('volume.create', 'stack'),
      schema: {
        operationId: 'createVolume',
        description:
          'Creates a volume, and its stack if needed. With `host`, an operation creates or adopts the Docker volume.',
        tags,
        params: Type.Object({ stack: Name }),
        body: ref(VolumeRequest),
        response: responses({ 201: ref(Volume) }),
      },
    },
    async (request, reply) => {
      const { name, host, plugin: given, ...fields } = request.body;
      const volume = { stack: request.params.stack, volume: name };
      const location = host === undefined ? {} : { hostId: await chooseHost(volume, host) };
      const plugin = given && platform.volumes.encryptPlugin(volume.stack, name, given);
      const command = { kind: 'volume.create', ...volume, ...location, ...fields, ...(plugin && { plugin }) } as const;
      await run(platform, request, reply, command, { ...request.body, ...(plugin && { plugin: plugin.dockerName }) });
      return reply.code(201).send(find(volume));
    },
  );

  app.patch(
    path,
    {
      config: requires('volume.update', 'stack'),
      schema: {
        operationId: 'updateVolume',
        tags,
        params,
        body: ref(VolumeChange),
        response: responses({ 200: ref(Volume) }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'volume.update', ...request.params, ...request.body });
      return find(request.params);
    },
  );

  app.delete(
    path,
    {
      config: requires('volume.delete', 'stack'),
      schema: {
        operationId: 'deleteVolume',
        description:
          'Deletes a volume and its data. It fails with 409 while an app uses the volume. Snapshots, and data on an NFS server or behind a plugin, are kept.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'volume.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.post(
    `${path}/move`,
    {
      config: requires('volume.move', 'stack'),
      schema: {
        operationId: 'moveVolume',
        description: 'Moves a volume to another host, with the replicas that mount it and their other volumes.',
        tags,
        params,
        body: ref(VolumeMoveRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
      const toHostId = await chooseHost(request.params, request.body.to, { canBeSlow: true });
      return runOperation(platform, request, reply, { kind: 'volume.move', ...request.params, toHostId });
    },
  );

  app.post(
    `${path}/reset`,
    {
      config: requires('volume.reset', 'stack'),
      schema: {
        operationId: 'resetVolume',
        description:
          'Replaces a volume with an empty one, so that replicas that wait for lost data can start. The old copy is kept.',
        tags,
        params,
        body: ref(VolumeResetRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
      const toHostId = await chooseHost(request.params, request.body.to);
      return runOperation(platform, request, reply, { kind: 'volume.reset', ...request.params, toHostId });
    },
  );
};
