/*
 * Which files of a volume an online backup has. The rules are those of "Making a Base Backup Using the Low Level API" in PostgreSQL's manual.
 * Paths are relative to the root of the volume, and `folder` is the data directory in it: empty, or such as `18/docker/`.
 */
import { msg } from '../../../../../protocol/messages/message.ts';
import type { Message } from '../../../../../protocol/messages/template.ts';

/** The server empties these folders when it starts. A restored slot would keep log for a reader that never comes. */
const IN_EMPTIED_FOLDER = /^pg_(dynshmem|notify|replslot|serial|snapshots|stat_tmp|subtrans)\/./;
const OF_RUNNING_SERVER = /^(postmaster\.(pid|opts)|backup_label|tablespace_map)$/;
const TEMPORARY = /(^|\/)(pgsql_tmp|pg_internal\.init)/;
/** Standbys need the history files. The segments are added later. */
const KEPT_OF_LOG = /^pg_wal\/(\w+\/|[0-9A-F]{8}\.history)?$/;

/** @param path ends with a slash if it is a folder */
export function isInBase(path: string, folder: string): boolean {
  if (!path.startsWith(folder)) return true;
  const name = path.slice(folder.length);
  if (name.startsWith('pg_wal/')) return KEPT_OF_LOG.test(name);
  return ![IN_EMPTIED_FOLDER, OF_RUNNING_SERVER, TEMPORARY].some((pattern) => pattern.test(name));
}

/** Returns a shell pattern for the segments of the log, which can be gigabytes that need not even be read. */
export const segmentsPatternOf = (folder: string): string =>
  `./${folder.replace(/[\\*?[]/g, '\\$&')}pg_wal/${'[0-9A-F]'.repeat(24)}`;

/** Returns the LSN at which the log of a base starts, from its `backup_label`. */
export function startOfLabel(label: string): number | undefined {
  const [, high, low] = /^START WAL LOCATION: ([0-9A-F]{1,8})\/([0-9A-F]{1,8}) /.exec(label) ?? [];
  return high && low ? Number.parseInt(high, 16) * 2 ** 32 + Number.parseInt(low, 16) : undefined;
}

const obstacles = new Map([
  ['standby', msg('wal.base-standby')],
  ['wal-level', msg('wal.base-wal-level')],
  ['slots', msg('wal.base-slots')],
  ['layout', msg('wal.base-layout')],
]);

/** Reads the output of `probe-base.sh`: the data directory, or why the server cannot be backed up online. */
export function parseBaseProbe(output: string, volumePath: string): { folder: string } | { reason: Message } {
  const [directory, obstacle = ''] = output.split('\n');
  if (obstacle !== 'none') return { reason: obstacles.get(obstacle) ?? msg('wal.bad-response') };
  if (!`${directory}/`.startsWith(`${volumePath}/`)) return { reason: msg('wal.base-layout') };
  return { folder: `${directory}/`.slice(volumePath.length + 1) };
}
