import Type from 'typebox';
import { Name, VolumeName } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { OldCopyConversion } from '../../../protocol/schemas/storage/standby.ts';
import { CopyId } from '../../../protocol/schemas/storage/volume.ts';
import { run } from '../../foundation/http/command.ts';
import { requires } from '../../foundation/http/permission.ts';
import type { Routes } from '../../foundation/http/route-context.ts';
import { ref, responses } from '../../foundation/http/schemas.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { VolumesPlatform } from '../volumes/api.ts';

const tags = ['volumes'];
const path = '/v1/stacks/:stack/volumes/:volume';
const ofVolume = { stack: Name, volume: VolumeName };
const ofCopy = Type.Object({ ...ofVolume, copy: CopyId });

export const standbyRoutes: Routes<VolumesPlatform> = (app, { platform }) => {
  app.post(
    `${path}/failover`,
    {
      config: requires('volume.reset', 'stack'),
      schema: {
        operationId: 'failOverVolume',
        description:
          'Starts the replicas of an unavailable volume on its standby. The writes after `standby.takenAt` stay in the old copy.',
        tags,
        params: Type.Object(ofVolume),
        body: ref(NoRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => runOperation(platform, request, reply, { kind: 'volume.failover', ...request.params }),
  );

  app.delete(
    `${path}/old-copies/:copy`,
    {
      config: requires('volume.delete', 'stack'),
      schema: {
        operationId: 'deleteOldCopy',
        description: 'Deletes an old copy of a volume. A host that is down deletes it when it returns.',
        tags,
        params: ofCopy,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'volume-copy.delete', ...request.params });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.post(
    `${path}/old-copies/:copy/convert`,
    {
      config: requires('volume.create', 'stack'),
      schema: {
        operationId: 'convertOldCopy',
        description: 'Turns an old copy into a new volume on the same host, which apps can mount.',
        tags,
        params: ofCopy,
        body: ref(OldCopyConversion),
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'volume-copy.convert', ...request.params, ...request.body });
      return reply.code(204).removeHeader('etag').send();
    },
  );
};
