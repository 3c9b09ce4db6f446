import Type from 'typebox';
import { Name, VolumeName } from '../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../protocol/schemas/foundation/operation.ts';
import { NoRequest } from '../../../protocol/schemas/foundation/request.ts';
import { OldCopyConversion } from '../../../protocol/schemas/storage/standby.ts';
import { CopyId } from '../../../protocol/schemas/storage/volume.ts';
import { run } from '../../foundation/http/command.ts';
import { defineRoutes } from '../../foundation/http/define-routes.ts';
import { runOperation } from '../../foundation/operations/run-operation.ts';
import type { VolumesPlatform } from '../volumes/api.ts';

const path = '/v1/stacks/:stack/volumes/:volume';
const ofVolume = { stack: Name, volume: VolumeName };
const ofCopy = Type.Object({ ...ofVolume, copy: CopyId });

export const standbyRoutes = defineRoutes<VolumesPlatform>('volumes', (api, { platform }) => {
  api.post(`${path}/failover`, {
    id: 'failOverVolume',
    needs: ['volume.reset', 'stack'],
    description:
      'Starts the replicas of an unavailable volume on its standby. The writes after `standby.takenAt` stay in the old copy.',
    params: Type.Object(ofVolume),
    body: NoRequest,
    returns: { 202: Operation },
    handle: (request, reply) => runOperation(platform, request, reply, { kind: 'volume.failover', ...request.params }),
  });

  api.delete(`${path}/old-copies/:copy`, {
    id: 'deleteOldCopy',
    needs: ['volume.delete', 'stack'],
    description: 'Deletes an old copy of a volume. A host that is down deletes it when it returns.',
    params: ofCopy,
    handle: (request, reply) => run(platform, request, reply, { kind: 'volume-copy.delete', ...request.params }),
  });

  api.post(`${path}/old-copies/:copy/convert`, {
    id: 'convertOldCopy',
    needs: ['volume.create', 'stack'],
    description: 'Turns an old copy into a new volume on the same host, which apps can mount.',
    params: ofCopy,
    body: OldCopyConversion,
    example: { name: 'data-old' },
    handle: (request, reply) =>
      run(platform, request, reply, { kind: 'volume-copy.convert', ...request.params, ...request.body }),
  });
});
