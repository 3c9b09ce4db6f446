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
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { inReadableStacks } from '../../foundation/http/permission.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { VolumesPlatform } from './api.ts';

const path = '/v1/stacks/:stack/volumes/:volume';
const params = Type.Object({ stack: Name, volume: VolumeName });
type Params = Type.Static<typeof params>;
const CHOOSE_HOST_MS = 15_000;

export const volumeRoutes = defineRoutes<VolumesPlatform>('volumes', (api, { platform }) => {
  const find = ({ stack, volume }: Params): Volume => {
    const found = platform.volumes.list(stack).find(({ name }) => name === volume);
    if (found !== undefined) return found;
    throw new ShoalError('not-found', msg('volumes.not-found', { volume: `${stack}/${volume}` }));
  };
  const chooseHost = ({ stack, volume }: Params, wanted: string | undefined, { canBeSlow = false } = {}) =>
    platform.volumes.chooseHost(stack, volume, wanted, deadlineAfter(CHOOSE_HOST_MS), { canBeSlow });

  api.list('/v1/volumes', {
    id: 'listVolumes',
    needs: ['read', 'stack'],
    query: {
      stack: Type.Optional(Name),
      app: Type.Optional(AppName),
      host: Type.Optional(Type.String({ maxLength: 128 })),
    },
    item: Volume,
    handle(request) {
      const { query } = request;
      const volumes = platform.volumes
        .list(query.stack)
        .filter(({ users }) => query.app === undefined || users.some((user) => user.app === query.app))
        .filter(({ hostId, hostName }) => query.host === undefined || [hostId, hostName].includes(query.host));
      return inReadableStacks(request, volumes);
    },
    keyOf: ({ stack, name }) => `${stack}/${name}`,
  });

  api.get(path, {
    id: 'getVolume',
    needs: ['read', 'stack'],
    params,
    returns: Volume,
    handle: (request) => find(request.params),
  });

  api.post('/v1/stacks/:stack/volumes', {
    id: 'createVolume',
    needs: ['volume.create', 'stack'],
    description:
      'Creates a volume, and its stack if needed. With `host`, an operation creates or adopts the Docker volume.',
    params: Type.Object({ stack: Name }),
    body: VolumeRequest,
    example: { name: 'data', host: 'h1' },
    returns: { 201: Volume },
    async handle(request, reply) {
      const { name, host, plugin: given, ...fields } = request.body;
      const volume = { stack: request.params.stack, volume: name };
      const location = host === undefined ? {} : { hostId: await chooseHost(volume, host) };
      const plugin = given && platform.volumes.encryptPlugin(volume.stack, name, given);
      const command = { kind: 'volume.create', ...volume, ...location, ...fields, ...(plugin && { plugin }) } as const;
      await run(platform, request, reply, command, { ...request.body, ...(plugin && { plugin: plugin.dockerName }) });
      return reply.code(201).send(find(volume));
    },
  });

  api.patch(path, {
    id: 'updateVolume',
    needs: ['volume.update', 'stack'],
    params,
    body: VolumeChange,
    example: { multiWriter: true },
    returns: Volume,
    async handle(request, reply) {
      await run(platform, request, reply, { kind: 'volume.update', ...request.params, ...request.body });
      return find(request.params);
    },
  });

  api.post(`${path}/move`, {
    id: 'moveVolume',
    needs: ['volume.move', 'stack'],
    description: 'Moves a volume to another host, with the replicas that mount it and their other volumes.',
    params,
    body: VolumeMoveRequest,
    example: { to: 'h2' },
    returns: { 202: Operation },
    async handle(request, reply) {
      const toHostId = await chooseHost(request.params, request.body.to, { canBeSlow: true });
      return runOperation(platform, request, reply, { kind: 'volume.move', ...request.params, toHostId });
    },
  });

  api.post(`${path}/reset`, {
    id: 'resetVolume',
    needs: ['volume.reset', 'stack'],
    description:
      'Replaces a volume with an empty one, so that replicas that wait for lost data can start. The old copy is kept.',
    params,
    body: VolumeResetRequest,
    example: { to: 'h2' },
    returns: { 202: Operation },
    async handle(request, reply) {
      const toHostId = await chooseHost(request.params, request.body.to);
      return runOperation(platform, request, reply, { kind: 'volume.reset', ...request.params, toHostId });
    },
  });
});
