import { createHash } from 'node:crypto';
import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import {
  Backup,
  BackupHostCheck,
  BackupOperationRequest,
  BackupScheduleRequest,
  BackupStatus,
  BackupSummary,
  BackupTarget,
  BackupTargetRequest,
  CheckedBackupTarget,
  HostKeyRequest,
  ScannedHostKey,
} from '../../../../protocol/schemas/data/offsite-backup.ts';
import { Name, OperationIdSchema } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { run } from '../../../foundation/http/command.ts';
import { defineRoutes } from '../../../foundation/http/define-routes.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { OperationsPlatform } from '../../../foundation/operations/api.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { OffsiteApi } from './api.ts';

const params = Type.Object({ target: Name });
const CHECK_MS = 5 * 60_000;
const limited = (request: FastifyRequest) => AbortSignal.any([request.signal, deadlineAfter(CHECK_MS)]);

export const targetRoutes = defineRoutes<OffsiteApi & OperationsPlatform>('backups', (api, { platform }) => {
  api.list('/v1/backup-targets', {
    id: 'listBackupTargets',
    needs: ['backup-target.put', 'mesh'],
    item: BackupTarget,
    handle: async () => platform.offsite.targets(),
    keyOf: ({ name }) => name,
  });

  api.put('/v1/backup-targets/:target', {
    id: 'putBackupTarget',
    needs: ['backup-target.put', 'mesh'],
    summary: 'Add a backup target, or change its keys',
    description: 'Opens or creates the restic repository, and tests it from every host. That can take a few minutes.',
    params,
    body: BackupTargetRequest,
    example: {
      address: 's3:https://s3.example.com/backups/shoal',
      accessKeyId: 'ID',
      secretAccessKey: 'SECRET',
      passphrase: 'a long passphrase',
      isPassphraseStored: true,
    },
    returns: { 200: CheckedBackupTarget, 201: CheckedBackupTarget },
    async handle(request, reply) {
      const { target: name } = request.params;
      const signal = limited(request);
      const { command, isNewRepository } = await platform.offsite.prepareTarget(name, request.body, signal);
      const { isNew } = await run(platform, request, reply, command);
      const { unreachable } = await platform.offsite.checkHosts(name, signal);
      const target = platform.offsite.targets().find((each) => each.name === name);
      if (target === undefined) throw new ShoalError('not-found', msg('offsite.no-target', { name }));
      return reply.code(isNew ? 201 : 200).send({ ...target, isNewRepository, unreachable });
    },
  });

  api.delete('/v1/backup-targets/:target', {
    id: 'deleteBackupTarget',
    needs: ['backup-target.delete', 'mesh'],
    description: 'The mesh forgets the keys and the passphrase. The repository is not changed.',
    params,
    handle: (request, reply) =>
      run(platform, request, reply, { kind: 'backup-target.delete', name: request.params.target }),
  });

  api.post('/v1/backup-host-key', {
    id: 'scanBackupHostKey',
    needs: ['backup-target.put', 'mesh'],
    summary: 'Read the host key of an SFTP server',
    description: 'Nothing has verified this key. Compare its fingerprint with the real one before you pin it.',
    body: HostKeyRequest,
    example: { address: 'sftp:backup@nas.example.com:/srv/shoal' },
    returns: ScannedHostKey,
    async handle(request) {
      const hostKey = await platform.offsite.scanHostKey(request.body.address, limited(request));
      const hash = createHash('sha256')
        .update(hostKey.split(' ')[1] ?? '', 'base64')
        .digest('base64');
      return { hostKey, fingerprint: `SHA256:${hash.replace(/=+$/, '')}` };
    },
  });

  api.get('/v1/backup-hosts', {
    id: 'checkBackupHosts',
    needs: ['backup-target.put', 'mesh'],
    summary: 'List the hosts that lack restic',
    returns: BackupHostCheck,
    handle: (request) =>
      platform.offsite.checkHosts(undefined, AbortSignal.any([request.signal, deadlineAfter(10_000)])),
  });
});

export const scheduleRoutes = defineRoutes<OffsiteApi & OperationsPlatform>('backups', (api, { platform }) => {
  api.get('/v1/backup-schedule', {
    id: 'getBackupSchedule',
    needs: ['backup.schedule', 'mesh'],
    description: 'Also lists the data that backups leave out, and their problems.',
    returns: BackupStatus,
    handle: async () => platform.offsite.status(),
  });

  api.put('/v1/backup-schedule', {
    id: 'putBackupSchedule',
    needs: ['backup.schedule', 'mesh'],
    body: BackupScheduleRequest,
    example: {
      target: 'main',
      schedule: { expression: '@daily' },
      keep: { last: 3, daily: 7, weekly: 4, monthly: 6 },
      hostPaths: [],
    },
    returns: BackupStatus,
    async handle(request, reply) {
      await run(platform, request, reply, { kind: 'backup.schedule', ...request.body });
      return platform.offsite.status();
    },
  });

  api.delete('/v1/backup-schedule', {
    id: 'deleteBackupSchedule',
    needs: ['backup.unschedule', 'mesh'],
    handle: (request, reply) => run(platform, request, reply, { kind: 'backup.unschedule' }),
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

export const backupListRoutes = defineRoutes<OffsiteApi>('backups', (api, { platform }) => {
  const visibleTo = (request: FastifyRequest, filter: { readonly id?: string }) =>
    platform.offsite.backups(
      filter,
      request.may('backup.start', { type: 'mesh' })
        ? undefined
        : (stack) => request.may('read', { type: 'stack', stack }),
    );
  api.list('/v1/backups', {
    id: 'listBackups',
    needs: ['read', 'stack'],
    summary: 'List off-site backups',
    item: BackupSummary,
    async handle(request) {
      const summaries = visibleTo(request, {}).map(
        ({ stacks: _s, volumes: _v, hostPaths: _h, leftOut: _l, failed: _f, imageBytes: _i, ...summary }) => summary,
      );
      return summaries;
    },
    keyOf: ({ id, target }) => `${id}/${target}`,
    order: 'descending',
  });

  api.get('/v1/backups/:backup', {
    id: 'getBackup',
    needs: ['read', 'stack'],
    summary: 'Get an off-site backup',
    params: Type.Object({ backup: OperationIdSchema }),
    returns: Backup,
    async handle(request) {
      const { backup: id } = request.params;
      const [backup] = visibleTo(request, { id });
      if (backup === undefined) throw new ShoalError('not-found', msg('offsite.no-backup', { id }));
      return backup;
    },
  });
});
