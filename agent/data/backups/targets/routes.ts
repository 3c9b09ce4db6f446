import { createHash } from 'node:crypto';
import Type from 'typebox';
import {
  BackupMaintenanceRequest,
  BackupProbe,
  BackupProbeRequest,
} from '../../../../protocol/schemas/data/backups/maintenance.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { OperationsPlatform } from '../../../foundation/operations/api.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { TargetsApi } from './api.ts';

const FIND_RESTIC_MS = 10_000;
const CHECK_MS = 5 * 60_000;

export const targetRoutes = defineRoutes<TargetsApi & OperationsPlatform>('backups', (api, { platform }) => {
  api.post('/v1/backup-probes', {
    id: 'probeBackupTarget',
    needs: ['backup-target.put', 'mesh'],
    config: { isNoCommand: true },
    summary: 'Test a backup target, or read the host key of an SFTP server',
    description: 'With an empty body, it lists the hosts that lack restic.',
    body: BackupProbeRequest,
    example: { address: 'sftp:backup@nas.example.com:/srv/shoal' },
    returns: BackupProbe,
    async handle(request) {
      const { address, target } = request.body;
      const signal = AbortSignal.any([request.signal, deadlineAfter((address ?? target) ? CHECK_MS : FIND_RESTIC_MS)]);
      if (address === undefined) return platform.targets.checkHosts(target, signal);
      const hostKey = await platform.targets.scanHostKey(address, signal);
      const hash = createHash('sha256')
        .update(hostKey.split(' ')[1] ?? '', 'base64')
        .digest('base64');
      return { hostKey, fingerprint: `SHA256:${hash.replace(/=+$/, '')}`, unreachable: [] };
    },
  });

  api.post('/v1/backup-targets/:name/operations', {
    id: 'maintainBackupTarget',
    needs: ['backup-target.maintain', 'mesh'],
    summary: 'Prune or check a backup target now',
    description: 'A prune frees the space of deleted backups. A check reads all data.',
    params: Type.Object({ name: Name }),
    body: BackupMaintenanceRequest,
    example: { kind: 'check' },
    returns: { 202: Operation },
    handle: (request, reply) =>
      runOperation(platform, request, reply, {
        kind: 'backup-target.maintain',
        target: request.params.name,
        work: request.body.kind,
      }),
  });
});
