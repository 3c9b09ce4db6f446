import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { appResource } from '../../foundation/catalog/core/permission.ts';
import { appRecords, groupRecords, runRecords } from '../../workloads/apps/records.ts';
import { stopRun } from './core/run-writes.ts';

export const jobCommands = [
  defineCommand('job.stop', {
    action: 'job.stop',
    resource: appResource,
    stewardKey: ({ group, app }) => appRecords.key(group, app),
    references: ({ group, app, run }) => [
      groupRecords.key(group),
      appRecords.key(group, app),
      runRecords.key(group, app, run),
    ],
    decide: stopRun,
    event: ({ group, app, run }) => ({
      kind: 'run.stop',
      message: msg('jobs.event-stop', { id: run, app: `${group}/${app}` }),
      group,
      app,
    }),
  }),
];
