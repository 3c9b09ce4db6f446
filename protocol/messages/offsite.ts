/** English templates for the messages about off-site backups. */
export const offsite = {
  'offsite.no-target': 'Backup target "{name}" does not exist. List them with "shoal backup target ls".',
  'offsite.no-targets': 'There is no backup target. Add one with "shoal backup target set".',
  'offsite.choose-target': 'There are several backup targets and no schedule. Name the target.',
  'offsite.other-format': 'Cannot use a backup in {address}. {reason} For new backups, use another path.',
  'offsite.address-fixed':
    'Backup target "{name}" has another address, which cannot change. Add a target with another name.',
  'offsite.same-repository': 'Backup target "{name}" already uses this repository.',
  'offsite.target-in-use': 'The schedule uses backup target "{name}". Give it another target, or remove it, first.',
  'offsite.store-passphrase':
    'Give a passphrase, and confirm that it is stored outside the mesh. Without it, no backup can be restored.',
  'offsite.short-passphrase': 'The passphrase of a new repository must have at least {min} characters.',
  'offsite.probe-differs': '{address} returned other data than was written. Check the server.',
  'offsite.cannot-delete': 'The keys cannot delete old backups. Allow that, or make the target append-only. {reason}',
  'offsite.repository-replaced':
    'Backup target "{name}" has another repository than when it was added. If that is intended, run "shoal backup target set {name}".',
  'offsite.no-host': 'Host "{host}" is not a member. Remove its host paths from the schedule.',
  'offsite.no-backup': 'Backup {id} does not exist. List them with "shoal backup ls".',
  'offsite.busy': 'Operation {id} is running. Wait for it with "shoal op watch {id}".',
  'offsite.during-prune':
    'The restore ran during a prune, so the backup may be intact. Wait with "shoal op watch {id}", then try again. The error was: {reason}',
  'offsite.no-majority':
    'Old backups are deleted only while most hosts are reachable. Check them with "shoal host ls".',
  'offsite.append-only': 'Backup target "{name}" is append-only, so Shoal deletes nothing there.',
  'offsite.no-retention': 'Backup target "{name}" has no retention, because no schedule uses it.',
  'offsite.prune-damaged':
    'Backup target "{name}" is damaged, so nothing is deleted. Repair it, then run "shoal backup check".',
  'offsite.host-lost': '{host} did not respond. Check it with "shoal doctor", then run "shoal backup run".',
  'offsite.interrupted': 'The agent of {host} was interrupted three times. Check its log.',
  'offsite.too-slow': 'The backup did not finish within 24 hours. Check the bandwidth to the target.',
  'offsite.use-stop-or-live':
    '{reason} Or let backups stop the app, with shoal volume set --schedule EXPRESSION --stop. To read the files while the app writes, use shoal volume set --schedule EXPRESSION --live.',
  'offsite.too-sparse':
    'The files of the volume are far larger than the disk space that they use. Remove its sparse files, or leave it out of backups.',
  'offsite.command-failed': 'The volume was backed up without the command of its snapshot schedule. {reason}',
  'offsite.blobs-missing':
    'No host provides {count} {count|blob|blobs} of the deployed images. Check them with "shoal image verify".',
  'offsite.ask-admin': 'This backup of the volume failed. A mesh admin can see why.',
  'offsite.partial': 'Backup {id} is partial: {count} {count|item|items} failed, such as {names}. {reason}',
  'offsite.failed': 'The last backup to {target} failed. {reason}',
  'offsite.missed':
    'The backup to {target} that was due at {at} has not started. Look for a running one with "shoal op ls".',
  'offsite.prune-failed': 'Old backups in {target} could not be deleted. {reason}',
  'offsite.check-failed': 'Backup target {target} could not be checked. {reason}',
  'offsite.title-run': 'back up to {target}',
  'offsite.title-prune': 'prune {target}',
  'offsite.title-check': 'check {target}',
  'offsite.step-open': 'Open the repository',
  'offsite.step-volumes': 'Back up the volumes',
  'offsite.step-catalog': 'Back up the catalog and the images',
  'offsite.step-prune': 'Delete old backups',
  'offsite.step-check': 'Read the data',
  'offsite.waiting-for-lock': 'waiting for the lock of another restic',
  'offsite.operation-run': 'backup',
  'offsite.operation-prune': 'deletion of old backups',
  'offsite.operation-check': 'check of the backups',
  'offsite.event-requested': 'Requested: {operation}',
} as const;
