import { msg } from '../../../protocol/messages/message.ts';
import { Quota, QuotaChange } from '../../../protocol/schemas/tenancy/quota.ts';
import { teamRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { quotaRecords } from '../../workloads/apps/records.ts';
import { setQuota } from './core/settings.ts';

export const quotaCommands = [
  defineCommand('quota.set', {
    route: {
      id: 'putQuota',
      at: 'PUT /v1/teams/:team/quota',
      on: 'mesh',
      tag: 'quotas',
      description: "Changes a team's quotas. A quota below the current use stops nothing, but prevents growth.",
      body: QuotaChange,
      example: { memoryBytes: 16 * 1024 ** 3, containers: 50 },
      returns: Quota,
    },
    resource: meshResource,
    stewardKey: ({ team }) => teamRecords.key(team),
    references: ({ team }) => [teamRecords.key(team), quotaRecords.key(team)],
    decide: setQuota,
    event: ({ team }) => ({ kind: 'quota.set', message: msg('quotas.event-set', { team }) }),
  }),
];
