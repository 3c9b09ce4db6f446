import type { FastifyRequest } from 'fastify';
import Type from 'typebox';
import { StackBackup, StackBackupPlan, StackBackupRequest } from '../../../../protocol/schemas/data/stack-backup.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { Operation } from '../../../../protocol/schemas/foundation/operation.ts';
import { actorOf } from '../../../foundation/http/command.ts';
import { pageOfItems } from '../../../foundation/http/pages.ts';
import { requires } from '../../../foundation/http/permission.ts';
import type { Routes } from '../../../foundation/http/route-context.ts';
import { pageOf, pageQuery, query, ref, responses } from '../../../foundation/http/schemas.ts';
import type { OperationsPlatform } from '../../../foundation/operations/api.ts';
import { runOperation } from '../../../foundation/operations/run-operation.ts';
import type { StackBackupsApi } from './api.ts';

const tags = ['backups'];
const path = '/v1/stacks/:stack/backups';
const params = Type.Object({ stack: Name });
const contextOf = (request: FastifyRequest) => ({ actor: actorOf(request), signal: request.signal });

export const stackBackupRoutes: Routes<StackBackupsApi & OperationsPlatform> = (app, { platform }) => {
  app.get(
    path,
    {
      config: requires('read', 'stack'),
      schema: {
        operationId: 'listStackBackups',
        description: 'Lists the off-site backups that have a stack, newest first, also after the stack was removed.',
        tags,
        params,
        querystring: query(pageQuery),
        response: responses({ 200: pageOf(StackBackup) }),
      },
    },
    (request) => {
      const backups = platform.stackBackups.list(request.params.stack, actorOf(request));
      return pageOfItems(backups, ({ id, target }) => `${id}/${target}`, request.query, 'descending');
    },
  );

  app.post(
    `${path}/restore/plan`,
    {
      config: { ...requires('snapshot.restore', 'stack'), isNoCommand: true },
      schema: {
        operationId: 'planStackBackupRestore',
        description: 'Says what a restore from an off-site backup would do, and changes nothing.',
        tags,
        params,
        body: ref(StackBackupRequest),
        response: responses({ 200: ref(StackBackupPlan) }),
      },
    },
    (request) => platform.stackBackups.plan(request.params.stack, request.body, contextOf(request)),
  );

  app.post(
    `${path}/restore`,
    {
      config: requires('snapshot.restore', 'stack'),
      schema: {
        operationId: 'restoreStackBackup',
        description: 'Replaces the data of a stack, brings back a removed stack, or makes a fork of it.',
        tags,
        params,
        body: ref(StackBackupRequest),
        response: responses({ 202: ref(Operation) }),
      },
    },
    async (request, reply) => {
      const command = await platform.stackBackups.command(request.params.stack, request.body, contextOf(request));
      return runOperation(platform, request, reply, command);
    },
  );
};
