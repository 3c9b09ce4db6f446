/** Messages about seeds, the places of backups, and the files in them. */
export const archives = {
  'archives.seed-not-found': 'The uploaded directory {id} does not exist in stack "{stack}". Deploy the stack again.',
  'archives.seed-conflict':
    'nothing was copied to volume {volume}, because the app has changed: {names}. To replace them with your files, name the directory in shoal stack deploy --overwrite',
  'archives.last-backups': 'Backups of {names}. {advice}',
  'archives.last-mesh-backups': 'Backups of the mesh: {names}. {advice}',
  'archives.last-log': 'Archived log files of {names}. {advice}',
  'archives.last-seeds': 'Uploaded directories of {names}. {advice}',
  'archives.seed-in-use': 'The uploaded directory {id} is being copied. Wait for the deploy or cancel it.',
  'archives.too-many-seeds': 'A stack can have at most {max} uploaded directories. Unused ones expire after a day.',
  'archives.stack-not-empty': 'Stack "{stack}" still has {count} uploaded {count|directory|directories}.',
  'archives.event-seed-added': 'Directory for volume {volume} uploaded',
  'archives.event-seed-copy': 'Copy of a directory to volume {volume} requested',
  'archives.event-seed-deleted': 'Uploaded directory {id} deleted',
  'archives.too-large': 'The mesh can store at most {max} in one archive.',
  'archives.no-space':
    'Not enough hosts have space for the data. Delete backups, or see what uses the disks with: shoal host df',
  'archives.no-host': 'No member that this stack may use is up, so the mesh cannot store its data. Check the hosts.',
  'archives.not-replicated':
    'Could not copy the data to a second host. Check the hosts and try again. Last error: {reason}',
  'archives.over-budget':
    'The backup does not fit in the disk budget of default backups on {host}, where {left} is left for this stack. Delete old backups, give the stack its own schedule, or ask a mesh admin to raise the budget.',
  'archives.disk-low':
    'The data would leave too little disk space on {host}, where {left} is left for backups. Free some space there, or delete old backups.',
  'archives.needs': 'The backup needs about {size}, so it was not started. {reason}',
  'archives.corrupt': 'The stored data is corrupt.',
  'archives.unavailable':
    'No reachable host has an intact copy of the data. Start the hosts that are down, or use another backup.',
  'archives.base-lost':
    'Data that this backup shares with the previous one is no longer on a reachable host. Take the backup again, which stores that data again.',
  'archives.invalid-file': 'The file is damaged, incomplete or not a .tar.gz archive. Nothing was imported.',
  'archives.disconnected': 'The client disconnected.',
  'archives.not-in-place': 'The backup does not have this data in that place. List its places with "shoal backup ls".',
  'archives.disk-too-small':
    '{host} has {free} of free disk space, but the data needs {needed}. Free some space, or use another host.',
  'archives.during-prune':
    'The restore ran during a prune, so the backup may be intact. Wait with "shoal op watch {id}", then try again. The error was: {reason}',
  'archives.too-sparse': 'The files of the volume are far larger than the disk space that they use.',
  'archives.no-volume': 'The backup has no volume "{volume}". It has: {names}.',
  'archives.bad-path': 'The path must not contain "..". Give it from the root of the volume.',
  'archives.no-file': '"{path}" does not exist in this backup of the volume. Links are not followed.',
  'archives.not-a-file': '"{path}" is a link or a special file. Download its folder instead.',
  'archives.bad-name': 'The name of "{path}" is not valid UTF-8. Download the whole volume, with the path "/".',
  'archives.no-index':
    'These files of the backup cannot be read separately. {reason} Download the whole volume, with the path "/".',
  'archives.unknown-format': 'Their format is unknown.',
  'archives.index-too-large':
    'The index of the volume is larger than the limit of {max}, or about half a million files.',
  'archives.too-many-links': 'The list of their hard links is larger than the limit of {max}.',
} as const;
