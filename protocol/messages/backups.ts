/** English templates for the messages about backing up and restoring the mesh. */
export const backups = {
  'backups.wrong-passphrase': 'The passphrase is wrong. Nothing was changed.',
  'backups.damaged': 'The file is truncated, damaged or not a Shoal backup. Nothing was changed. Try another copy.',
  'backups.older-format':
    'Shoal 0.3.0 or earlier wrote this backup, and this version cannot read it. Nothing was changed. Restore it with the version that wrote it.',
  'backups.newer-format': 'A newer version of Shoal wrote this backup. Install that version to restore it.',
  'backups.waiting':
    'The restored mesh is waiting for its old hosts. Rejoin them, or stop waiting with "shoal backup restore resume".',
  'backups.not-restored': 'This mesh was not restored from a backup.',
  'backups.unrelated-mesh':
    "The token's mesh was not restored from a backup of this host's mesh. This host is unchanged. Remove {name} from the token's mesh.",
  'backups.rejoin-interrupted': 'Rejoining was interrupted. Run the same command again.',
  'backups.event-finished': 'The restore is finished, and scheduling has resumed',
  'backups.event-adopted': '{host} rejoined. Containers adopted: {adopted}. Unmatched and kept: {unmatched}',
} as const;
