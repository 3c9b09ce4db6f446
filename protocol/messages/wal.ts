/** Messages of the archive of PostgreSQL's write-ahead log. */
export const wal = {
  'wal.off-copy': 'Forks and previews have no log archive.',
  'wal.off-version': 'The log archive needs PostgreSQL 13 or later, which can limit the log that waits on its disk.',
  'wal.off-backups': 'The log is not archived, because scheduled backups are off or leave out this database.',
  'wal.bad-response': 'The server sent an unexpected response instead of its write-ahead log.',
  'wal.clock-off': "The server's clock is more than a day off. Correct the time on its host.",
  'wal.no-response': 'The server did not send its write-ahead log within {seconds} s.',
  'wal.behind': 'The server writes its log faster than it is archived.',
  'wal.failing-log': 'The latest commits of {database} are not archived, and would be lost with its host',
  'wal.failing-upload': 'The latest commits of {database} do not reach the backup target',
  'wal.failing-base': 'The log archive of {database} lacks a base backup',
  'wal.base-standby': 'The server is a standby. Promote it with `SELECT pg_promote()`.',
  'wal.base-wal-level': 'The server has wal_level=minimal. Set it to replica.',
  'wal.base-slots': 'The server has no free replication slot. Raise max_replication_slots.',
  'wal.base-layout':
    'Keep the data directory and all tablespaces in the volume of the database, and pg_wal in the data directory.',
  'wal.base-other-volume':
    'The server can also write to {volume}. Mount that volume read-only, or leave it out of backups.',
  'wal.base-not-ready': 'The server is not healthy.',
  'wal.base-log-lost': 'The server has deleted log that the backup needs.',
  'wal.base-cut-short':
    'The online backup of PostgreSQL was cut short. If the server did not restart, check its free disk space and max_slot_wal_keep_size. {reason}',
  'wal.gap':
    'The log archive of {database} has a gap before {at}, because the server deleted log that was not archived in time',
  'wal.event-trimmed':
    'To stay within the disk budget of default backups, the log archive of {database} now starts at {at}',
  'wal.out-of-range':
    'The log archive of {database} does not have {at}. It has: {ranges}. Choose one of those times, or a backup from "shoal backup ls {stack}".',
  'wal.no-log': '{database} has no log archive for that time, so it gets the data of the backup from {at}.',
  'wal.other-version':
    '{database} was upgraded or imported between the backup and that time. Restore it alone with "shoal restore {stack} --only {name} --at {at}".',
  'wal.replays': '{database} gets all commits up to {at} from its log archive.',
  'wal.later-commits':
    'The log archive of {stack}/{name} reaches at least to {at}. This restore leaves out its commits since the backup.',
  'wal.lost-commits':
    'This restore loses the commits of {stack}/{name} since the backup, although its log archive has them up to {at}. To keep them, run: shoal restore {stack} --only {name} --at latest',
  'wal.incomplete':
    'A part of the log archive of {database} is missing. Choose another time, or restore a backup by its id.',
  'wal.replay-failed': 'PostgreSQL could not replay the log of {database}: {reason}',
  'wal.note-newer':
    '{database} was created, restored or replaced after this backup. To get its newer data, run "shoal restore {stack} --only {name} --at {at}".',
} as const;
