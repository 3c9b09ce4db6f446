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
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { OperationsPlatform } from '../../../foundation/operations/api.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { OffsiteApi } from './api.ts';

const tags = ['backups'];
const params = Type.Object({ target: Name });
const CHECK_MS = 5 * 60_000;
const limited = (request: FastifyRequest) => AbortSignal.any([request.signal, deadlineAfter(CHECK_MS)]);

export const targetRoutes: Routes<OffsiteApi & OperationsPlatform> = (app, { platform }) => {
  const forAdmins = requires('backup-target.put', 'mesh');
  app.get(
    '/v1/backup-targets',
    {
      config: forAdmins,
      schema: {
        operationId: 'listBackupTargets',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(BackupTarget) }),
      },
    },
    async (request) => pageOfItems(platform.offsite.targets(), ({ name }) => name, request.query),
  );

  app.put(
    '/v1/backup-targets/:target',
    {
      config: forAdmins,
      schema: {
        operationId: 'putBackupTarget',
        summary: 'Add a backup target, or change its keys',
        description:
          'Opens or creates the restic repository, and tests it from every host. That can take a few minutes.',
        tags,
        params,
        body: ref(BackupTargetRequest),
        response: responses({ 200: ref(CheckedBackupTarget), 201: ref(CheckedBackupTarget) }),
      },
    },
    async (request, reply) => {
      const { target: name } = request.params;
      const signal = limited(request);
      const { command, isNewRepository } = await platform.offsite.prepareTarget(name, request.body, signal);
      const { isNew } = await run(platform, request, reply, command);
      const { unreachable } = await platform.offsite.checkHosts(name, signal);
      const target = platform.offsite.targets().find((each) => each.name === name);
      if (target === undefined) throw new ShoalError('not-found', msg('offsite.no-target', { name }));
      return reply.code(isNew ? 201 : 200).send({ ...target, isNewRepository, unreachable });
    },
  );

  app.delete(
    '/v1/backup-targets/:target',
    {
      config: requires('backup-target.delete', 'mesh'),
      schema: {
        operationId: 'deleteBackupTarget',
        description: 'The mesh forgets the keys and the passphrase. The repository is not changed.',
        tags,
        params,
        response: responses({ 204: Type.Null() }),
      },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'backup-target.delete', name: request.params.target });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.post(
    '/v1/backup-host-key',
    {
      config: forAdmins,
      schema: {
        operationId: 'scanBackupHostKey',
        summary: 'Read the host key of an SFTP server',
        description: 'Nothing has verified this key. Compare its fingerprint with the real one before you pin it.',
        tags,
        body: ref(HostKeyRequest),
        response: responses({ 200: ref(ScannedHostKey) }),
      },
    },
    async (request) => {
      const hostKey = await platform.offsite.scanHostKey(request.body.address, limited(request));
      const hash = createHash('sha256')
        .update(hostKey.split(' ')[1] ?? '', 'base64')
        .digest('base64');
      return { hostKey, fingerprint: `SHA256:${hash.replace(/=+$/, '')}` };
    },
  );

  app.get(
    '/v1/backup-hosts',
    {
      config: forAdmins,
      schema: {
        operationId: 'checkBackupHosts',
        summary: 'List the hosts that lack restic',
        tags,
        response: responses({ 200: ref(BackupHostCheck) }),
      },
    },
    (request) => platform.offsite.checkHosts(undefined, AbortSignal.any([request.signal, deadlineAfter(10_000)])),
  );
};

export const scheduleRoutes: Routes<OffsiteApi & OperationsPlatform> = (app, { platform }) => {
  const response = responses({ 200: ref(BackupStatus) });
  app.get(
    '/v1/backup-schedule',
    {
      config: requires('backup.schedule', 'mesh'),
      schema: {
        operationId: 'getBackupSchedule',
        description: 'Also lists the data that backups leave out, and their problems.',
        tags,
        response,
      },
    },
    async () => platform.offsite.status(),
  );

  app.put(
    '/v1/backup-schedule',
    {
      config: requires('backup.schedule', 'mesh'),
      schema: { operationId: 'putBackupSchedule', tags, body: ref(BackupScheduleRequest), response },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'backup.schedule', ...request.body });
      return platform.offsite.status();
    },
  );

  app.delete(
    '/v1/backup-schedule',
    {
      config: requires('backup.unschedule', 'mesh'),
      schema: { operationId: 'deleteBackupSchedule', tags, response: responses({ 204: Type.Null() }) },
    },
    async (request, reply) => {
      await run(platform, request, reply, { kind: 'backup.unschedule' });
      return reply.code(204).removeHeader('etag').send();
    },
  );

  app.post(
    '/v1/backup-operations',
    {
      config: requires('backup.start', 'mesh'),
      schema: {
        operationId: 'startBackupOperation',
        summary: 'Back up, prune or check now',
        tags,
        body: ref(BackupOperationRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    (request, reply) => {
      const { kind: operation, target } = request.body;
      return runOperation(platform, request, reply, { kind: 'backup.start', operation, ...(target && { target }) });
    },
  );
};

export const backupListRoutes: Routes<OffsiteApi> = (app, { platform }) => {
  const visibleTo = (request: FastifyRequest, filter: { readonly id?: string }) =>
    platform.offsite.backups(
      filter,
      request.may('backup.start', { type: 'mesh' })
        ? undefined
        : (stack) => request.may('read', { type: 'stack', stack }),
    );
  app.get(
    '/v1/backups',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listBackups',
        summary: 'List off-site backups',
        tags,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(BackupSummary) }),
      },
    },
    async (request) => {
      const summaries = visibleTo(request, {}).map(
        ({ stacks: _s, volumes: _v, hostPaths: _h, leftOut: _l, failed: _f, imageBytes: _i, ...summary }) => summary,
      );
      return pageOfItems(summaries, ({ id, target }) => `${id}/${target}`, request.query, 'descending');
    },
  );

  app.get(
    '/v1/backups/:backup',
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'getBackup',
        summary: 'Get an off-site backup',
        tags,
        params: Type.Object({ backup: OperationIdSchema }),
        response: responses({ 200: ref(Backup) }),
      },
    },
    async (request) => {
      const { backup: id } = request.params;
      const [backup] = visibleTo(request, { id });
      if (backup === undefined) throw new ShoalError('not-found', msg('offsite.no-backup', { id }));
      return backup;
    },
  );
};
