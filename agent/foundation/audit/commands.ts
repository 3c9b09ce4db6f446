import { msg } from '../../../protocol/messages/message.ts';
import { defineCommand } from '../catalog/core/command.ts';
import { meshResource } from '../catalog/core/permission.ts';
import { auditSettingsRecord } from './records.ts';

const key = auditSettingsRecord.key();

export const auditCommands = [
  defineCommand('audit.set', {
    resource: meshResource,
    stewardKey: () => key,
    references: () => [key],
    decide: ({ retentionDays }) => ({
      ok: true,
      writes: [{ key, value: { retentionDays } }],
      body: { retentionDays },
      primaryKey: key,
    }),
    event: ({ retentionDays: days }) => ({ kind: 'audit.set', message: msg('audit.retention-set', { days }) }),
  }),
];
