import { createHash } from 'node:crypto';
import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import {
  BackupHostCheck,
  BackupOperationRequest,
  HostKeyRequest,
  ScannedHostKey,
} from '../../../../protocol/schemas/data/offsite-backup.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { OperationsPlatform } from '../../../foundation/operations/api.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { OffsiteApi } from './api.ts';

const FIND_RESTIC_MS = 10_000;
const CHECK_MS = 5 * 60_000;
const limited = (request: FastifyRequest, timeoutMs: number) =>
  AbortSignal.any([request.signal, deadlineAfter(timeoutMs)]);

export const offsiteRoutes = defineRoutes<OffsiteApi & OperationsPlatform>('backups', (api, { platform }) => {
  api.post('/v1/backup-host-key', {
    id: 'scanBackupHostKey',
    needs: ['backup-target.put', 'mesh'],
    summary: 'Read the host key of an SFTP server',
    description: 'Nothing has verified this key. Compare its fingerprint with the real one before you pin it.',
    body: HostKeyRequest,
    example: { address: 'sftp:backup@nas.example.com:/srv/shoal' },
    returns: ScannedHostKey,
    async handle(request) {
      const hostKey = await platform.offsite.scanHostKey(request.body.address, limited(request, CHECK_MS));
      const hash = createHash('sha256')
        .update(hostKey.split(' ')[1] ?? '', 'base64')
        .digest('base64');
      return { hostKey, fingerprint: `SHA256:${hash.replace(/=+$/, '')}` };
    },
  });

  api.get('/v1/backup-hosts', {
    id: 'checkBackupHosts',
    needs: ['backup-target.put', 'mesh'],
    summary: 'List the hosts that cannot make backups',
    description: 'Lists the hosts that lack restic. With `target`, every host tests it, which can take a few minutes.',
    query: { target: Type.Optional(Name) },
    returns: BackupHostCheck,
    handle(request) {
      const { target } = request.query;
      return platform.offsite.checkHosts(target, limited(request, target ? CHECK_MS : FIND_RESTIC_MS));
    },
  });

  api.post('/v1/backup-operations', {
    id: 'startBackupOperation',
    needs: ['backup.start', 'mesh'],
    summary: 'Back up, prune or check now',
    body: BackupOperationRequest,
    example: { kind: 'backup-run' },
    returns: { 202: Operation },
    handle(request, reply) {
      const { kind: operation, target } = request.body;
      return runOperation(platform, request, reply, { kind: 'backup.start', operation, ...(target && { target }) });
    },
  });
});
