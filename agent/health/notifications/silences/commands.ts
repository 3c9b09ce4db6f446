import { msg } from '../../../../protocol/messages/message.ts';
import { writeDuration } from '../../../../protocol/units.ts';
import { ownerRecords, teamRecords } from '../../../foundation/access/records.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import type { Resource } from '../../../foundation/catalog/core/permission.ts';
import { appRecords, groupRecords } from '../../../workloads/apps/records.ts';
import { STEWARD_KEY } from '../records.ts';
import { createSilence, deleteSilence } from './core/silences.ts';
import { silenceRecords } from './records.ts';

/** Returns the resource whose permissions apply to a silence. */
export const ownerResource = ({ team }: { readonly team?: string }): Resource =>
  team === undefined ? { type: 'mesh' } : { type: 'team', team };

const onSilence = { resource: ownerResource, stewardKey: () => STEWARD_KEY };

export const silenceCommands = [
  defineCommand('silence.create', {
    ...onSilence,
    action: 'silence.create',
    references: ({ team, group, app }) => [
      ...(team ? [teamRecords.key(team)] : []),
      ...(group ? [groupRecords.key(group), ownerRecords.key('group', group)] : []),
      ...(group && app ? [appRecords.key(group, app)] : []),
    ],
    decide: createSilence,
    event: ({ group, app, durationMs, reason }) => ({
      kind: 'silence.created',
      message: msg('silences.created', { duration: writeDuration(durationMs), reason }),
      ...(group && { group }),
      ...(app && { app }),
    }),
  }),
  defineCommand('silence.delete', {
    ...onSilence,
    action: 'silence.delete',
    references: ({ silence }) => [silenceRecords.key(silence)],
    decide: deleteSilence,
    event: ({ silence: id }) => ({ kind: 'silence.deleted', message: msg('silences.deleted', { id }) }),
  }),
];
