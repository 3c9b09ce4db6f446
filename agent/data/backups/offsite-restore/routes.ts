import Type from 'typebox';
import { VolumeBackup } from '../../../../protocol/schemas/data/backup-source.ts';
import { BackupRestoreRequest, RestoreReport } from '../../../../protocol/schemas/data/offsite-restore.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { VolumeParams } from '../../../../protocol/schemas/storage/snapshot.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { query, ref, responses } from '../../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { VolumesPlatform } from '../../../storage/volumes/api.ts';
import type { OffsiteRestoreApi } from './api.ts';

const path = '/v1/stacks/:stack/volumes/:volume';
const LOOKUP_MS = 120_000;
const CHOOSE_HOST_MS = 15_000;
const REPORT_MS = 20_000;

export const offsiteRestoreRoutes: Routes<OffsiteRestoreApi & VolumesPlatform> = (app, { platform }) => {
  app.get(
    `${path}/backups`,
    {
      config: requires('snapshot.restore', 'stack'),
      schema: {
        operationId: 'listVolumeBackups',
        description:
          'Lists the newest off-site backups of a volume, which may have been deleted. It reads the targets.',
        tags: ['snapshots'],
        params: VolumeParams,
        querystring: query({
          target: Type.Optional(Name),
          backup: Type.Optional(Type.String({ maxLength: 64, description: 'Only the backup with this id.' })),
          count: Type.Optional(Type.String({ pattern: '^[1-9][0-9]?$', description: 'From 1 to 99. Default: 10.' })),
        }),
        response: responses({ 200: Type.Object({ backups: Type.Array(ref(VolumeBackup)) }) }),
      },
    },
    async (request) => {
      const { count = '10', ...filter } = request.query;
      const [wanted, signal] = [{ ...request.params, ...filter }, deadlineAfter(LOOKUP_MS)];
      return { backups: await platform.offsiteRestore.backupsOf(wanted, Number(count), actorOf(request), signal) };
    },
  );

  app.post(
    `${path}/restore-backup`,
    {
      config: requires('snapshot.restore', 'stack'),
      schema: {
        operationId: 'restoreVolumeBackup',
        description: "Replaces a volume's data with an off-site backup. Creates the volume if needed.",
        tags: ['snapshots'],
        params: VolumeParams,
        body: ref(BackupRestoreRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
      const { stack, volume } = request.params;
      const { to, fromStack = stack, fromVolume = volume, ...filter } = request.body;
      const wanted = { stack: fromStack, volume: fromVolume, ...filter };
      const found = await platform.offsiteRestore.sourceOf(wanted, stack, actorOf(request), deadlineAfter(LOOKUP_MS));
      const toHostId = await platform.volumes.chooseHost(stack, volume, to, deadlineAfter(CHOOSE_HOST_MS));
      return runOperation(platform, request, reply, {
        kind: 'volume.restore-backup',
        stack,
        volume,
        toHostId,
        ...found,
      });
    },
  );

  app.get(
    '/v1/restore/report',
    {
      config: requires('restore.finish', 'mesh'),
      schema: {
        operationId: 'getRestoreReport',
        summary: 'Get the report of a restore from an off-site backup',
        description: 'Lists what does not run yet and why, and the DNS records to change.',
        tags: ['members'],
        response: responses({ 200: ref(RestoreReport) }),
      },
    },
    () => platform.offsiteRestore.report(deadlineAfter(REPORT_MS)),
  );
};
