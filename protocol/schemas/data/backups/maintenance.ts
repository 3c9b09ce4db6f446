import Type from 'typebox';
import { Name, Timestamp } from '../../foundation/common.ts';
import { detailOf } from '../../foundation/message.ts';
import { command, requestBody } from '../../foundation/request.ts';
import { RepositoryAddress } from '../backup-target.ts';
import { BACKUP_DETAIL_MAX } from './backup.ts';
import { BackupId, PlaceName } from './stored-data.ts';

const Count = Type.Integer({ minimum: 0 });
const Detail = detailOf(BACKUP_DETAIL_MAX);

/** How the last prune or check has ended. */
export const BackupOutcome = Type.Object({
  at: Timestamp,
  /** The failures in a row. */
  failures: Count,
  problem: Type.Optional(Type.Object({ code: Type.String({ maxLength: 64 }), ...Detail.properties })),
});
export type BackupOutcome = Type.Static<typeof BackupOutcome>;

export const BackupTargetState = Type.Object({
  prune: Type.Optional(BackupOutcome),
  check: Type.Optional(BackupOutcome),
  /** Says which part of the data is read next. */
  passedChecks: Type.Optional(Count),
});
export type BackupTargetState = Type.Static<typeof BackupTargetState>;

/** A backup that was deleted from a place, which may still have its data. */
export const BackupDeletion = Type.Object({ place: PlaceName, id: BackupId });

const TargetWork = Type.Enum(['prune', 'check']);
export type TargetWork = Type.Static<typeof TargetWork>;

export const BackupMaintenanceRequest = requestBody('BackupMaintenanceRequest', { kind: TargetWork });

export const BackupProbeRequest = requestBody('BackupProbeRequest', {
  address: Type.Optional(
    Type.String({ ...RepositoryAddress, description: 'Only read the host key of this SFTP server.' }),
  ),
  target: Type.Optional(Type.String({ ...Name, description: 'Every host tests it, which can take a few minutes.' })),
});
export type BackupProbeRequest = Type.Static<typeof BackupProbeRequest>;

export const BackupProbe = Type.Object(
  {
    hostKey: Type.Optional(Type.String()),
    fingerprint: Type.Optional(Type.String({ description: 'Compare it with the real one before you pin the key.' })),
    unreachable: Type.Array(Type.Object({ hostName: Name, ...Detail.properties }), {
      description: 'The hosts that cannot use the target, and why. Backups of their volumes would fail.',
    }),
  },
  { $id: 'BackupProbe' },
);
export type BackupProbe = Type.Static<typeof BackupProbe>;

export const backupMaintenanceCommands = [
  command('backup-target.maintain', { target: Name, work: TargetWork, isScheduled: Type.Optional(Type.Boolean()) }),
] as const;
