/** English templates for the messages about off-site backups. */
export const offsite = {
  'offsite.no-target': 'Backup target "{name}" does not exist. List them with "shoal backup target ls".',
  'offsite.other-format': 'Cannot use a backup in {address}. {reason} For new backups, use another path.',
  'offsite.address-fixed':
    'Backup target "{name}" has another address, which cannot change. Add a target with another name.',
  'offsite.same-repository': 'Backup target "{name}" already uses this repository.',
  'offsite.target-in-use': 'A schedule uses backup target "{name}". Give it another place first.',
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
  'offsite.reserved-name': 'The name "mesh" stands for the backups within the mesh. Choose another name.',
  'offsite.restore-running':
    'Nothing is deleted during a restore. Find it with "shoal op ls", and try again when it has ended.',
  'offsite.no-majority':
    'Old backups are deleted only while most hosts are reachable. Check them with "shoal host ls".',
  'offsite.append-only': 'Backup target "{name}" is append-only, so Shoal deletes nothing there.',
  'offsite.prune-damaged':
    'Backup target "{name}" is damaged, so nothing is deleted. Repair it, then run "shoal backup target check {name}".',
  'offsite.host-lost': '{host} did not respond. Check it with "shoal doctor", then run "shoal backup create".',
  'offsite.too-slow': 'The backup did not finish within 24 hours. Check the bandwidth to the target.',
  'offsite.blobs-missing':
    'No host provides {count} {count|blob|blobs} of the deployed images. Check them with "shoal image verify".',
  'offsite.ask-admin': 'This part of the backup failed. A mesh admin can see why.',
  'offsite.partial': 'Backup {id} is partial: {count} {count|item|items} failed, such as {names}. {reason}',
  'offsite.prune-failed': 'Old backups in {target} could not be deleted. {reason}',
  'offsite.check-failed': 'Backup target {target} could not be checked. {reason}',
  'offsite.unreachable': 'Backup target {target} is unavailable. {reason}',
  'offsite.event-requested': 'Requested: {operation}',
} as const;
