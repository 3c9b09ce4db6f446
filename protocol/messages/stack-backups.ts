/** Messages of restores of one stack from an off-site backup. */
export const stackBackups = {
  'stack-backups.not-found':
    'There is no such off-site backup of stack "{stack}". List the backups with: shoal backup ls {stack}',
  'stack-backups.too-large':
    'The definition of stack "{stack}" in this backup is larger than {max}. Restore its volumes one by one with shoal volume restore.',
  'stack-backups.lacks':
    'The backup lacks the data of: {names}. Choose another backup, or go on without that data with --allow-missing.',
  'stack-backups.left-out': 'The backup lacks the data of these, so it is not restored: {names}.',
  'stack-backups.empty': 'These volumes are empty in the backup: {names}.',
  'stack-backups.separate': 'These volumes were not copied at the same instant as the others: {names}.',
  'stack-backups.other-owner': 'The stack belonged to another team when this backup was made.',
  'stack-backups.only-for-forks': '--secret applies only with --as. A restore in place keeps all secrets.',
  'stack-backups.not-for-forks':
    '--include-database and --skip-database do not apply with --as. A fork has its own databases.',
  'stack-backups.was-copy': 'Stack "{stack}" was a fork or a preview. Restore it under a new name with --as.',
  'stack-backups.secrets-kept': 'These secrets have changed since the backup, and keep their current values: {names}.',
  'stack-backups.manual-failover':
    'These volumes no longer fail over automatically, because the mesh has fewer than three members: {names}.',
  'stack-backups.git-left-out': 'The stack was deployed from a git repository. Connect it again after the restore.',
  'stack-backups.image-missing':
    'Neither the mesh nor the backup has all layers of {image}. Push the image again, or choose another backup.',
  'stack-backups.event-restore': 'Restore of the removed stack {stack} from an off-site backup requested',
  'stack-backups.event-image': 'Image of {repository} restored from an off-site backup',
} as const;
