/** Messages of the snapshots module. */
export const snapshots = {
  'snapshots.not-found': 'Snapshot {id} does not exist in stack "{stack}".',
  'snapshots.seed-conflict':
    'nothing was copied to volume {volume}, because the app has changed: {names}. To replace them with your files, name the directory in shoal stack deploy --overwrite',
  'snapshots.too-many-files':
    'the directory has more than {max} files and folders. Mount a smaller one, or add its files to the image',
  'snapshots.none': 'Volume "{volume}" has no snapshots. Name a snapshot of another volume, or import one.',
  'snapshots.latest-lacks-data':
    'Volume "{volume}" was reset or lost most of its data after snapshot {earlier}. Name the snapshot to restore: {earlier}, or the latest, {latest}.',
  'snapshots.stop-and-live': 'A snapshot cannot both stop the app and be live. Choose one of the two options.',
  'snapshots.status-replicating': 'replicating the snapshot',
  'snapshots.paused-for': 'paused for {seconds} s',
  'snapshots.stopped-for': 'stopped for {seconds} s',
  'snapshots.use-stop-or-live':
    '{reason} Or stop the app instead, with shoal volume snapshot create --stop. To read the files while the app writes, use shoal volume snapshot create --live. A schedule has the same options.',
  'snapshots.no-data': 'Volume "{volume}" has no data on any host, so there is nothing to snapshot.',
  'snapshots.no-schedule': 'Volume "{volume}" has no snapshot schedule of its own.',
  'snapshots.host-down': 'The volume is on {host}, which is unreachable. Try again when the host is back.',
  'snapshots.too-many': 'A stack can have at most {max} snapshots. Delete some first.',
  'snapshots.too-many-schedules': 'A stack can have at most {max} snapshot schedules. Delete some first.',
  'snapshots.too-many-volumes': 'A stack can have at most {max} volumes. Restore into an existing volume.',
  'snapshots.too-large': 'A snapshot can hold at most {max}.',
  'snapshots.being-restored': 'Snapshot {id} is being restored. Wait for the restore or cancel it.',
  'snapshots.no-space':
    'Not enough hosts have space for the snapshot. Raise SHOAL_IMAGES_QUOTA, or delete snapshots or images.',
  'snapshots.not-replicated': 'Could not copy the snapshot to a second host. Check the hosts and try again.',
  'snapshots.corrupt': 'The snapshot is corrupt. Nothing was changed. Use another snapshot.',
  'snapshots.unavailable':
    'No reachable host has an intact copy of snapshot {id}. Nothing was changed. Start the hosts that are down, or use another snapshot.',
  'snapshots.invalid-file': 'The file is damaged, incomplete or not a .tar.gz archive. Nothing was imported.',
  'snapshots.disconnected': 'The client disconnected.',
  'snapshots.exec-no-container':
    'No running container mounts the volume, so the command cannot run. Start the app, or take the snapshot without a command.',
  'snapshots.exec-timeout': 'The command did not finish within {minutes} minutes, so no snapshot was taken.',
  'snapshots.exec-failed': 'The command exited with code {exitCode} in {container}, so no snapshot was taken. {output}',
  'snapshots.stack-not-empty': 'Stack "{stack}" still has {count} {count|snapshot|snapshots}.',
  'snapshots.event-requested': 'Snapshot of volume {volume} requested',
  'snapshots.event-added': 'Snapshot {id} of volume {volume} stored',
  'snapshots.event-restore': 'Restore of volume {volume} on {host} requested',
  'snapshots.event-deleted': 'Snapshot {id} deleted',
  'snapshots.event-exported': 'Snapshot {id} exported',
  'snapshots.event-scheduled': 'Snapshot schedule of volume {volume} set',
  'snapshots.event-unscheduled': 'Snapshot schedule of volume {volume} deleted',
} as const;
