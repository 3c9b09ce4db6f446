import Type from 'typebox';
import { VolumeBackup } from '../../../../protocol/schemas/data/backup-source.ts';
import { BackupRestoreRequest, RestoreProgress } from '../../../../protocol/schemas/data/offsite-restore.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { VolumeParams } from '../../../../protocol/schemas/storage/snapshot.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { flag, ref } from '../../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { VolumesPlatform } from '../../../storage/volumes/api.ts';
import type { BackupsApi } from '../api.ts';
import type { OffsiteRestoreApi } from './api.ts';

const path = '/v1/stacks/:stack/volumes/:volume';
const LOOKUP_MS = 120_000;
const CHOOSE_HOST_MS = 15_000;
const REPORT_MS = 20_000;

export const offsiteRestoreRoutes = defineRoutes<OffsiteRestoreApi & BackupsApi & VolumesPlatform>(
  'snapshots',
  (api, { platform }) => {
    api.get(`${path}/backups`, {
      id: 'listVolumeBackups',
      needs: ['snapshot.restore', 'stack'],
      description: 'Lists the newest off-site backups of a volume, which may have been deleted. It reads the targets.',
      params: VolumeParams,
      query: {
        target: Type.Optional(Name),
        backup: Type.Optional(Type.String({ maxLength: 64, description: 'Only the backup with this id.' })),
        count: Type.Optional(Type.String({ pattern: '^[1-9][0-9]?$', description: 'From 1 to 99. Default: 10.' })),
      },
      returns: Type.Object({ backups: Type.Array(ref(VolumeBackup)) }),
      async handle(request) {
        const { count = '10', ...filter } = request.query;
        const [wanted, signal] = [{ ...request.params, ...filter }, deadlineAfter(LOOKUP_MS)];
        return { backups: await platform.offsiteRestore.backupsOf(wanted, Number(count), actorOf(request), signal) };
      },
    });

    api.post(`${path}/restore-backup`, {
      id: 'restoreVolumeBackup',
      needs: ['snapshot.restore', 'stack'],
      description: "Replaces a volume's data with an off-site backup. Creates the volume if needed.",
      params: VolumeParams,
      body: BackupRestoreRequest,
      example: { fromVolume: 'data' },
      returns: { 202: Operation },
      async handle(request, reply) {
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
    });

    api.get('/v1/restore', {
      id: 'getRestore',
      needs: ['restore.finish', 'mesh'],
      summary: 'Get the progress of a restore',
      description: 'Reports which hosts a restored mesh waits for, and which containers do not match the backup.',
      query: {
        report: flag(
          'After a restore from an off-site backup, list what does not run yet, and the DNS records to change.',
        ),
      },
      returns: RestoreProgress,
      async handle({ query }) {
        const status = platform.restoreStatus();
        if (query.report !== 'true' || !status.hasReport) return status;
        return { ...status, report: await platform.offsiteRestore.report(deadlineAfter(REPORT_MS)) };
      },
    });
  },
);
