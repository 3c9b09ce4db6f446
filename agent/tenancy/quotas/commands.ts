import { msg } from '../../../protocol/messages/message.ts';
import { teamRecords } from '../../foundation/access/records.ts';
import { defineCommand } from '../../foundation/catalog/core/command.ts';
import { meshResource } from '../../foundation/catalog/core/permission.ts';
import { quotaRecords } from '../../workloads/apps/records.ts';
import { setPrices, setQuota } from './core/settings.ts';
import { pricesRecord } from './records.ts';

export const quotaCommands = [
  defineCommand('quota.set', {
    resource: meshResource,
    stewardKey: ({ team }) => teamRecords.key(team),
    references: ({ team }) => [teamRecords.key(team), quotaRecords.key(team)],
    decide: setQuota,
    event: ({ team }) => ({ kind: 'quota.set', message: msg('quotas.event-set', { team }) }),
  }),
  defineCommand('prices.set', {
    resource: meshResource,
    stewardKey: () => pricesRecord.key(),
    references: () => [pricesRecord.key()],
    decide: setPrices,
    event: () => ({ kind: 'prices.set', message: msg('quotas.event-prices-set') }),
  }),
];
