import { msg } from '../../../../protocol/messages/message.ts';
import { writeDuration } from '../../../../protocol/units.ts';
import { ownerRecords, teamRecords } from '../../../foundation/access/records.ts';
import { defineCommand } from '../../../foundation/catalog/core/command.ts';
import type { Resource } from '../../../foundation/catalog/core/permission.ts';
import { appRecords, stackRecords } from '../../../workloads/apps/records.ts';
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
    references: ({ team, stack, app }) => [
      ...(team ? [teamRecords.key(team)] : []),
      ...(stack ? [stackRecords.key(stack), ownerRecords.key('stack', stack)] : []),
      ...(stack && app ? [appRecords.key(stack, app)] : []),
    ],
    decide: createSilence,
    event: ({ stack, app, durationMs, reason }) => ({
      kind: 'silence.created',
      message: msg('silences.created', { duration: writeDuration(durationMs), reason }),
      ...(stack && { stack }),
      ...(app && { app }),
    }),
  }),
  defineCommand('silence.delete', {
    ...onSilence,
    references: ({ silence }) => [silenceRecords.key(silence)],
    decide: deleteSilence,
    event: ({ silence: id }) => ({ kind: 'silence.deleted', message: msg('silences.deleted', { id }) }),
  }),
];
