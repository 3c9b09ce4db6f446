import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { appResource } from '../../foundation/catalog/core/permission.ts';
import { appRecords, runRecords, stackRecords } from '../../workloads/apps/records.ts';
import { stopRun } from './core/run-writes.ts';

export const jobCommands = [
  defineCommand('job.stop', {
    resource: appResource,
    stewardKey: ({ stack, app }) => appRecords.key(stack, app),
    references: ({ stack, app, run }) => [
      stackRecords.key(stack),
      appRecords.key(stack, app),
      runRecords.key(stack, app, run),
    ],
    decide: stopRun,
    event: ({ stack, app, run }) => ({
      kind: 'run.stop',
      message: msg('jobs.event-stop', { id: run, app: `${stack}/${app}` }),
      stack,
      app,
    }),
  }),
];
