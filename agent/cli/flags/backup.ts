import { type Command, Option } from 'commander';
import type { BackupRequest } from '../../../protocol/schemas/data/backups/backup.ts';
import { parseBackupCommand, parseBackupId, parsePastTime } from '../parse/backup.ts';
import { option } from './option.ts';

const lastBackupOption = () =>
  option('--at <time>', "Use the last backup before a time, such as '2 hours ago' or '2027-01-31 12:00'", (text) =>
    parsePastTime(text),
  );

export interface BackupChoiceFlags {
  readonly backup?: string;
  /** A timestamp. */
  readonly at?: string;
  readonly from?: string;
}

/** Adds the flags that choose a backup, and the place from which it is read. */
export const withBackupChoiceFlags = (command: Command, at = lastBackupOption()): Command =>
  command
    .addOption(option('--backup <id>', 'Use this backup (default: the latest)', parseBackupId).conflicts('at'))
    .addOption(at)
    .option('--from <place>', "Read only from this place: 'mesh' or a backup target");

export interface PreparationFlags {
  readonly stop?: boolean;
  readonly live?: boolean;
  readonly exec?: string[];
}

/** Adds the flags that say how one backup makes the data consistent. */
export const withPreparationFlags = (command: Command): Command =>
  command
    .addOption(new Option('--stop', 'Stop the containers for the last pass, instead of pausing them').conflicts('live'))
    .option('--live', 'Read the files without a pause or a temporary copy; a database may be unusable')
    .addOption(
      option('--exec <command>', 'First run this in a container of each volume; it must succeed', parseBackupCommand),
    );

export const preparationOf = ({ stop, live, exec }: PreparationFlags): Pick<BackupRequest, 'mode' | 'command'> => ({
  ...((stop || live) && { mode: stop ? 'stop' : 'live' }),
  ...(exec && { command: exec }),
});
